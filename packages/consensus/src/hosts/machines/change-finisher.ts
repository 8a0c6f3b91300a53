/**
 * The controller's part in a change of members whose caller has died or has lost to a rival. Group 0 records what was
 * intended, so groups that differ from it are brought along. It looks only after a replica has reported something.
 */
import { hasCode, messageOf, type NodeId, onAbort, type Timer } from '@quorate/core';
import { areSame, blankMembersOf } from '../../membership/group-follower.ts';
import { isKnownToVote } from '../../membership/replace-check.ts';
import { RemoteChange, type RemoteChangeParts } from './remote-change.ts';

const lookEveryMs = 2_000;
/** A caller that is alive changes some group within this time. */
const abandonedAfterMs = 10_000;
/** Shorter than a caller's patience, because a request that waits for a dead node holds up other changes of its group. */
const stallTimeoutMs = 10_000;

export class ChangeFinisher {
  readonly #parts: RemoteChangeParts;
  #members: readonly NodeId[];
  /** The nodes that this process has seen leave. It cannot tell whether their caller has finished the hand-over. */
  readonly #leavers = new Set<NodeId>();
  /** Since when the sum of the epochs of all groups has been the same while something was left to do. */
  #unchanged: { readonly epochs: number; readonly sinceMs: number } | undefined;
  #timer: Timer | undefined;
  #isFinishing = false;

  constructor(parts: RemoteChangeParts) {
    this.#parts = parts;
    this.#members = parts.host.identity.members;
    onAbort(parts.app.stopped, () => this.#timer?.cancel());
  }

  /** To be called when a replica of any group has reported. */
  reported(): void {
    const { members } = this.#parts.host.identity;
    if (members !== this.#members) {
      for (const node of this.#members) this.#leavers.add(node);
      for (const node of members) this.#leavers.delete(node);
      this.#members = members;
    }
    this.#lookLater();
  }

  /** For `health()`: the nodes that groups still need although they are not members. */
  problems(): readonly string[] {
    const { clients, connection } = this.#parts.app;
    const needed = new Map<NodeId, number[]>();
    for (const group of this.#otherGroups())
      for (const node of clients.of(group).epoch?.members ?? []) {
        if (this.#members.includes(node)) continue;
        if (!needed.has(node)) needed.set(node, []);
        needed.get(node)?.push(group);
      }
    return [...needed].map(([node, [group = 0, ...more]]) => {
      const where = `${connection.named.nameOf(group) ?? group}${more.length > 0 ? ` and ${more.length} more` : ''}`;
      return `node ${node} is not a member, but has a vote in group ${where}: keep it running until the change of members has finished`;
    });
  }

  get #isActive(): boolean {
    const { app } = this.#parts;
    return !app.stopped.aborted && app.network?.isController === true;
  }

  #lookLater(): void {
    if (this.#timer !== undefined || this.#isFinishing || !this.#isActive) return;
    this.#timer = this.#parts.app.clock.after(lookEveryMs, () => {
      this.#timer = undefined;
      if (!this.#isActive || !this.#look()) this.#unchanged = undefined;
      else this.#lookLater();
    });
  }

  /** @returns whether something is left to do */
  #look(): boolean {
    const { app, host } = this.#parts;
    const groups = this.#otherGroups();
    const lagging = groups.filter((group) => this.#lags(group));
    const leavers = [...this.#leavers].filter((node) => host.nodes.isOpen(node));
    if (lagging.length + leavers.length === 0) return false;
    const nowMs = app.clock.nowMs();
    const epochs = [0, ...groups].reduce((sum, group) => sum + (app.clients.of(group).epoch?.epoch ?? 0), 0);
    if (this.#unchanged?.epochs !== epochs || groups.some((group) => this.#isMovingOutside(group)))
      this.#unchanged = { epochs, sinceMs: nowMs };
    if (nowMs - this.#unchanged.sinceMs >= abandonedAfterMs) void this.#finish(lagging, leavers);
    return true;
  }

  async #finish(lagging: readonly number[], leavers: readonly NodeId[]): Promise<void> {
    const { app } = this.#parts;
    const warn = (message: string): void => app.emit('warning', { message });
    this.#isFinishing = true;
    try {
      await app.connection.named.operations.inTurn({ stallTimeoutMs }, (operation) =>
        new RemoteChange(this.#parts, operation).finish(lagging, leavers),
      );
      for (const node of leavers) this.#leavers.delete(node);
      if (lagging.length > 0) warn('a change of members was left unfinished, and has been finished');
    } catch (error) {
      if (this.#isActive && !hasCode(error, 'ERR_EPOCH_CHANGED'))
        warn(`a change of members is unfinished, and will be retried: ${messageOf(error)}`);
    }
    this.#isFinishing = false;
    this.#unchanged = undefined;
    this.#lookLater();
  }

  /** Whether the group has other members or disks than group 0, and a leader that could change that. */
  #lags(group: number): boolean {
    const { app, host } = this.#parts;
    const client = app.clients.of(group);
    const members = client.epoch?.members;
    if (members === undefined || client.leader === undefined) return false;
    const follows = this.#isPlaced(group)
      ? members.every((node) => this.#members.includes(node))
      : areSame(members, this.#members);
    const blank = blankMembersOf(client, (node) => host.nodes.isOpen(node));
    return !follows || blank.some((node) => isKnownToVote(node, app.clients.of(0)));
  }

  /** A node learns a placed group only while a caller keeps asking for it, so the change that adds this node is alive. */
  #isMovingOutside(group: number): boolean {
    const { app, host } = this.#parts;
    return (
      this.#isPlaced(group) &&
      [...app.clients.of(group).statuses.values()].some(
        ({ node, role }) => role === 'learner' && !this.#members.includes(node) && host.nodes.isOpen(node),
      )
    );
  }

  #isPlaced(group: number): boolean {
    return this.#parts.app.connection.named.placementOf(group) !== undefined;
  }

  #otherGroups(): readonly number[] {
    const { app, host } = this.#parts;
    const numbered = Array.from({ length: host.identity.groups - 1 }, (_, at) => at + 1);
    return [...numbered, ...app.connection.named.known].filter((group) => !app.clients.of(group).isRemoved);
  }
}
