/**
 * A pool passes each message to one of its members, which are actors of the same name on other nodes.
 *
 * The pool is an actor itself, and its mailbox is the one shared queue. It takes a message only when a member has a free
 * slot, so limits, dead letters and stops work as for any other actor.
 */
import type { NodeId } from '../brand.ts';
import type { Timer } from '../clock.ts';
import { CodedError, errorToData, hasCode } from '../coded-error.ts';
import type { Cell, Dispatcher } from './actor-cell.ts';
import type { Letter } from './actor-context.ts';
import { addressOf } from './address.ts';
import type { BusyMember } from './ask-table.ts';
import type { SpawnOptions } from './behavior.ts';
import type { DeadLetter } from './dead-letter.ts';
import type { NodeRuntime } from './node-runtime.ts';
import type { Work } from './work-in-progress.ts';

/** The options of {@link ActorSystem.pool}. `mailbox` bounds the shared queue, and the others apply to each member. */
export interface PoolOptions extends SpawnOptions {
  /** The nodes that run one member each. Default: all nodes that the system has at this time, except the app's. */
  readonly nodes?: readonly string[];
  /** How many messages one member may have in progress; at least 1. Default: 1. */
  readonly concurrency?: number;
}

/** The incarnation of the node on which a member runs; or whether it will be started again. */
export type MemberState = number | 'returning' | 'gone';

interface Member {
  readonly node: NodeId;
  state: MemberState;
  /** The incarnation in which it was found missing. Its state follows later, because that takes another way. */
  missingIn: number | undefined;
  /** Set while the actor is restarting. */
  pause: Timer | undefined;
  /** Whether its restart waits for its other messages, so that the pause ends with the last of them. */
  isFinishing: boolean;
  /** When it was given each message, the oldest first. */
  readonly inProgress: Map<Letter, number>;
}

const reasonsByCode: Readonly<Record<string, DeadLetter['reason']>> = {
  ERR_DEAD_LETTER: 'no-actor',
  ERR_STOPPED: 'interrupted',
  ERR_OVERLOADED: 'overloaded',
};

/** How often a member is tried whose restart is due, but whose factory has not finished. */
const pauseMsMin = 10;

export class Pool implements Dispatcher {
  readonly #runtime: NodeRuntime;
  readonly #cell: Cell;
  readonly #members: Member[];
  readonly #concurrency: number;
  readonly #stateOf: (node: NodeId) => MemberState;
  /** Where the search for a member begins, so that idle members take turns. */
  #first = 0;

  constructor(
    runtime: NodeRuntime,
    cell: Cell,
    { nodes, concurrency }: { readonly nodes: readonly NodeId[]; readonly concurrency: number },
    stateOf: (node: NodeId) => MemberState,
  ) {
    this.#runtime = runtime;
    this.#cell = cell;
    this.#members = nodes.map((node) => ({
      node,
      state: 'returning',
      missingIn: undefined,
      pause: undefined,
      isFinishing: false,
      inProgress: new Map(),
    }));
    this.#concurrency = concurrency;
    this.#stateOf = stateOf;
    cell.dispatcher = this;
    void cell.ended.then(() => {
      for (const { pause } of this.#members) pause?.cancel();
    });
  }

  /** Must be called whenever the state of a member may have changed. */
  refresh(): void {
    for (const member of this.#members) member.state = this.#stateOf(member.node);
    this.#cell.wake();
  }

  /** Also true if no member can return, because the messages are then rejected. */
  get hasRoom(): boolean {
    return this.#freest() !== undefined || this.#members.every(({ state }) => state === 'gone');
  }

  dispatch(letter: Letter, work: Work): void {
    const member = this.#freest();
    if (member === undefined) {
      const address = addressOf(this.#runtime.node, this.#cell.name);
      const line = `pool ${address} has no member left: each one has stopped, has failed, or is on a node that is down`;
      this.#fail(letter, work, new CodedError('ERR_DEAD_LETTER', line, { address }));
      return;
    }
    this.#first = (this.#members.indexOf(member) + 1) % this.#members.length;
    const incarnation = member.state as number;
    member.inProgress.set(letter, this.#runtime.clock.nowMs());
    this.#runtime.forward(
      letter,
      { node: member.node, name: this.#cell.name },
      (value) => {
        this.#free(member, letter);
        if (this.#cell.finish(work) && letter.ask !== 0) this.#runtime.answer(letter, this.#cell.name, value);
      },
      (error) => {
        this.#free(member, letter);
        if (!hasCode(error, 'ERR_DEAD_LETTER')) return this.#fail(letter, work, error);
        // Only the runtime gives this code, so no handler has begun, and another member can take the message.
        const { backInMs, isFinishing } = (error as CodedError).details;
        if (typeof backInMs === 'number') this.#pause(member, backInMs, isFinishing === true);
        else member.missingIn = incarnation;
        if (!this.#runtime.isAwaited(letter) || !this.#cell.putBack(work)) this.#fail(letter, work, error);
      },
    );
  }

  memberHoldingUp(letter: Letter): BusyMember | undefined {
    const nowMs = this.#runtime.clock.nowMs();
    let oldest: BusyMember | undefined;
    for (const { node, inProgress } of this.#members) {
      const sinceMs = inProgress.get(letter) ?? inProgress.values().next().value;
      if (sinceMs === undefined) continue;
      const busy = { member: addressOf(node, this.#cell.name), node, ageMs: Math.round(nowMs - sinceMs) };
      if (inProgress.has(letter)) return busy;
      if (oldest === undefined || busy.ageMs > oldest.ageMs) oldest = busy;
    }
    return oldest;
  }

  #free(member: Member, letter: Letter): void {
    member.inProgress.delete(letter);
    if (member.isFinishing && member.inProgress.size === 0) this.#pause(member, 0, false);
  }

  #pause(member: Member, backInMs: number, isFinishing: boolean): void {
    // The member may be finishing messages that it got directly, of whose end the pool does not learn.
    if (isFinishing && member.inProgress.size === 0) return this.#pause(member, 0, false);
    member.isFinishing = isFinishing;
    member.pause?.cancel();
    if (this.#cell.state === 'stopped') return;
    member.pause = this.#runtime.clock.after(Math.max(pauseMsMin, backInMs), () => {
      member.pause = undefined;
      member.isFinishing = false;
      this.#cell.wake();
    });
  }

  #fail(letter: Letter, work: Work, error: unknown): void {
    const wasOpen = this.#cell.finish(work);
    const data = errorToData(error);
    if (letter.ask === 0) this.#runtime.lost(letter, this.#cell.name, reasonsByCode[data.code] ?? 'invalid');
    else if (wasOpen) this.#runtime.refuse(letter, this.#cell.name, data);
  }

  /** The member with the fewest messages in progress, if it has a free slot. */
  #freest(): Member | undefined {
    const members = this.#members;
    let freest: Member | undefined;
    for (let step = 0; step < members.length; step++) {
      const member = members[(this.#first + step) % members.length] as Member;
      const isUp =
        typeof member.state === 'number' && member.state !== member.missingIn && member.pause === undefined;
      if (isUp && member.inProgress.size < (freest?.inProgress.size ?? this.#concurrency)) freest = member;
    }
    return freest;
  }
}
