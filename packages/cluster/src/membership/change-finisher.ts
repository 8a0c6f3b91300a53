/**
 * Finishes a change of members whose caller has died, given up or lost to a rival. Group 0 records what was
 * intended, so groups that differ from it are brought along. It looks only after a replica has reported something.
 */
import { type Clock, hasCode, messageOf, type NodeId, type Timer } from '@quorate/core';
import { onAbort } from '@quorate/core/internal';
import { areSame, blankMembersOf } from './group-follower.ts';
import { MemberChange, type MemberChangeParts } from './member-change.ts';
import { isKnownToVote } from './replace-check.ts';

export interface FinisherView {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  /** Whether it is this process that finishes changes. */
  readonly isController: () => boolean;
  /** Of group 0. */
  readonly members: () => readonly NodeId[];
  /** The groups to watch. */
  readonly groups: () => readonly number[];
}

const lookEveryMs = 2_000;
/** A caller that is alive changes some group within this time. */
const abandonedAfterMs = 10_000;
/** Shorter than a caller's patience, because a request that waits for a dead node holds up other changes of its group. */
const stallTimeoutMs = 10_000;

export class ChangeFinisher {
  readonly #parts: MemberChangeParts;
  readonly #view: FinisherView;
  #members: readonly NodeId[];
  /** The nodes that this process has seen leave. It cannot tell whether their caller has finished the hand-over. */
  readonly #leavers = new Set<NodeId>();
  /** Since when the sum of the epochs of all groups has been the same while something was left to do. */
  #unchanged: { readonly epochs: number; readonly sinceMs: number } | undefined;
  #timer: Timer | undefined;
  #isFinishing = false;

  constructor(parts: MemberChangeParts, view: FinisherView) {
    this.#parts = parts;
    this.#view = view;
    this.#members = parts.ownNodes?.() ?? view.members();
    onAbort(view.stopped, () => this.#timer?.cancel());
  }

  /** To be called when a replica of any group has reported. */
  reported(): void {
    const members = this.#view.members();
    if (members !== this.#members) {
      for (const node of this.#members) this.#leavers.add(node);
      for (const node of members) this.#leavers.delete(node);
      this.#members = members;
    }
    this.#lookLater();
  }

  /** For `health()`: the nodes that groups still need although they are not members. */
  problems(): readonly string[] {
    const { client, named } = this.#parts;
    const needed = new Map<NodeId, number[]>();
    for (const group of this.#otherGroups())
      for (const node of client(group).epoch?.members ?? []) {
        if (this.#members.includes(node)) continue;
        if (!needed.has(node)) needed.set(node, []);
        needed.get(node)?.push(group);
      }
    return [...needed].map(([node, [group = 0, ...more]]) => {
      const where = `${named?.nameOf(group) ?? group}${more.length > 0 ? ` and ${more.length} more` : ''}`;
      return `node ${node} is not a member, but has a vote in group ${where}: keep it running until the change of members has finished`;
    });
  }

  get #isActive(): boolean {
    return !this.#view.stopped.aborted && this.#view.isController();
  }

  #lookLater(): void {
    if (this.#timer !== undefined || this.#isFinishing || !this.#isActive) return;
    this.#timer = this.#view.clock.after(lookEveryMs, () => {
      this.#timer = undefined;
      if (!this.#isActive || !this.#look()) this.#unchanged = undefined;
      else this.#lookLater();
    });
  }

  /** @returns whether something is left to do */
  #look(): boolean {
    const { client, isOpen, operations } = this.#parts;
    const groups = this.#otherGroups();
    const lagging = groups.filter((group) => client(group).leader !== undefined && this.#differs(group));
    const leavers = [...this.#leavers].filter(isOpen);
    if (lagging.length + leavers.length === 0) return false;
    const nowMs = this.#view.clock.nowMs();
    const epochs = [0, ...groups].reduce((sum, group) => sum + (client(group).epoch?.epoch ?? 0), 0);
    const isAlive = operations.isChanging || groups.some((group) => this.#isMovingOutside(group));
    if (this.#unchanged?.epochs !== epochs || isAlive) this.#unchanged = { epochs, sinceMs: nowMs };
    if (nowMs - this.#unchanged.sinceMs >= abandonedAfterMs) void this.#finish(lagging, leavers);
    return true;
  }

  async #finish(lagging: readonly number[], leavers: readonly NodeId[]): Promise<void> {
    const { operations, warn, ownNodes } = this.#parts;
    this.#isFinishing = true;
    try {
      await operations.inTurn({ stallTimeoutMs }, (operation) =>
        new MemberChange(this.#parts, operation).finish(lagging, leavers),
      );
      for (const node of leavers) this.#leavers.delete(node);
      const needless = ownNodes?.().filter((node) => !this.#members.includes(node)) ?? [];
      const advice = needless.length > 0 ? `. Call reconfigure({}) to stop ${needless.join(', ')}` : '';
      // A group without a leader was left out, and may still need the nodes that leave.
      if (lagging.length > 0 && !this.#otherGroups().some((group) => this.#differs(group)))
        warn(`a change of members was left unfinished, and has been finished${advice}`);
    } catch (error) {
      if (this.#isActive && !hasCode(error, 'ERR_EPOCH_CHANGED'))
        warn(`a change of members is unfinished, and will be retried: ${messageOf(error)}`);
    }
    this.#isFinishing = false;
    this.#unchanged = undefined;
    this.#lookLater();
  }

  /** Whether the group has other members or disks than group 0. */
  #differs(group: number): boolean {
    const client = this.#parts.client(group);
    const members = client.epoch?.members;
    if (members === undefined) return false;
    const follows = this.#isPlaced(group)
      ? members.every((node) => this.#members.includes(node))
      : areSame(members, this.#members);
    const blank = blankMembersOf(client, this.#parts.isOpen);
    return !follows || blank.some((node) => isKnownToVote(node, this.#parts.client(0)));
  }

  /** A node learns a placed group only while a caller keeps asking for it, so the change that adds this node is alive. */
  #isMovingOutside(group: number): boolean {
    const { client, isOpen } = this.#parts;
    return (
      this.#isPlaced(group) &&
      [...client(group).statuses.values()].some(
        ({ node, role }) => role === 'learner' && !this.#members.includes(node) && isOpen(node),
      )
    );
  }

  #isPlaced(group: number): boolean {
    return this.#parts.named?.placementOf(group) !== undefined;
  }

  #otherGroups(): readonly number[] {
    return this.#view.groups().filter((group) => group !== 0 && !this.#parts.client(group).isRemoved);
  }
}
