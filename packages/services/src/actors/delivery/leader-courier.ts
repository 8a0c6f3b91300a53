/** The courier of one outbox on the node that leads its group. It also tells that group which receivers are full. */
import { isDeepStrictEqual } from 'node:util';
import type { BackgroundHost } from '@quorate/consensus/state/background-work';
import { pause } from '@quorate/core/internal';
import { repeat } from '../../client/repeat.ts';
import { type ActorGroup, type Backlog, actorCommandKind as kind, type OutgoingPage } from '../message.ts';
import type { GroupState } from '../replicated/group-state.ts';
import type { Outgoing } from '../replicated/mail.ts';
import { noLoad } from '../replicated/message-queue.ts';
import { identify, keepCarrying, unlessRemoved } from './courier.ts';
import { Duty } from './duty.ts';

const copyHoldsEveryMs = 500;
const noBacklog: Backlog = { isFull: false, stuck: noLoad, holds: [] };

export class LeaderCourier {
  readonly #host: BackgroundHost<GroupState>;
  readonly #source: ActorGroup;
  readonly #to: string;
  readonly #duty: Duty;
  #target: ActorGroup | undefined;
  #backlog = noBacklog;
  #wasRejected = false;
  #isCopyingHolds = false;
  /** Whether `copyHolds` was called since the holds were last read. */
  #hasNews = false;

  constructor(host: BackgroundHost<GroupState>, source: ActorGroup, to: string) {
    this.#host = host;
    this.#source = source;
    this.#to = to;
    // Leaders that succeed each other share a name, so a new one acts at once.
    this.#duty = new Duty(host.clock, host.isOneOfMany ? host.nonce() : '');
  }

  run(): Promise<void> {
    const { clock, signal, name, warn } = this.#host;
    this.copyHolds();
    return keepCarrying({
      clock,
      signal,
      warn,
      from: name,
      to: this.#to,
      source: this.#source,
      by: this.#duty.name,
      pageAfter: (delivered) => this.#pageAfter(delivered),
      deliver: (page) => this.#deliver(page),
    });
  }

  /** Keeps the holds of the outbox up to date while messages move or there are holds. */
  copyHolds(): void {
    this.#hasNews = true;
    if (this.#isCopyingHolds) return;
    this.#isCopyingHolds = true;
    const { clock, signal } = this.#host;
    void repeat(this.#host, async () => {
      await pause(clock, copyHoldsEveryMs, signal);
      if (signal.aborted) return 'done';
      this.#hasNews = false;
      const { holds } = await this.#readBacklog();
      if (!isDeepStrictEqual(holds, this.#outbox?.holds ?? holds))
        await this.#source.propose([kind.hold, this.#to, holds], { signal });
      this.#isCopyingHolds = this.#hasNews || holds.length > 0;
      return this.#isCopyingHolds || 'done';
    });
  }

  get #outbox(): Outgoing | undefined {
    return this.#host.state().mail.outboxes.get(this.#to);
  }

  /** The node's own state could still hold messages that were dropped or confirmed long ago, so this is a query. */
  async #pageAfter(delivered: number): Promise<OutgoingPage> {
    const { signal } = this.#host;
    for (;;) {
      const page = (await this.#source.query(['outgoing', this.#to, delivered], {
        wait: true,
        signal,
      })) as OutgoingPage;
      const outbox = this.#outbox;
      if (!(await this.#duty.standsBy(outbox?.mover, outbox?.firstNumber, signal))) return page;
    }
  }

  async #deliver(page: OutgoingPage): Promise<boolean> {
    const { name, signal } = this.#host;
    if (this.#wasRejected && (await this.#readBacklog()).isFull) return false;
    // The page cannot carry them, because it is spread into this command.
    const traces = this.#host.state().mail.traces.fieldFor(page[1]);
    const command = [kind.accept, name, ...page, this.#backlog.stuck, ...traces];
    const isAccepted = await this.#callTarget((target) => target.propose(command, { signal }));
    if (isAccepted === undefined) await this.#host.createActors(this.#to);
    this.#wasRejected = isAccepted === false;
    this.copyHolds();
    return isAccepted === true;
  }

  async #readBacklog(): Promise<Backlog> {
    const { name, signal } = this.#host;
    const backlog = await this.#callTarget((target) => target.query(['backlog', name], { signal }));
    this.#backlog = (backlog as Backlog | undefined) ?? noBacklog;
    return this.#backlog;
  }

  /** @returns undefined if the receiving group does not exist */
  async #callTarget(call: (target: ActorGroup) => Promise<unknown>): Promise<unknown> {
    const host = this.#host;
    try {
      const target = this.#target ?? (await host.findActors(this.#to));
      if (target === undefined) return undefined;
      if (target !== this.#target) await identify(host, this.#to, target, { signal: host.signal });
      this.#target = target;
      return await call(target);
    } catch (error) {
      this.#target = undefined;
      return unlessRemoved(error);
    }
  }
}
