/** Asks the leader of a group for its next epoch, and reports the progress of the nodes that have to catch up first. */

import type { EpochChange } from '@quorate/consensus/format/message';
import { type Clock, CodedError, hasCode, messageOf, type NodeId, type Timer } from '@quorate/core';
import { onAbort } from '@quorate/core/internal';
import { type ChangedGroup, confirmedEpoch, isForOtherEpoch } from './confirmed-epoch.ts';
import { droppedCopy, nodeWithoutRoom, RoomReservations } from './room-reservations.ts';

const lookEveryMs = 250;

/** @returns the number of the new epoch once it serves; undefined if the group has changed since `change` was planned */
export async function changeEpoch(change: EpochChange, parts: ChangedGroup): Promise<number | undefined> {
  const { client, operation } = parts;
  const epoch = await requestEpoch(change, parts);
  if (epoch === undefined) return undefined;
  // The nodes that leave are needed until a majority of the new members has entered the epoch.
  await afterDecision(epoch, async () => {
    await operation.wait(() => client.establishedIn(epoch, operation.deadlineMs, operation.signal));
    await operation.wait(() => client.barrier(operation.untilGivenUp()));
  });
  operation.advanced();
  return epoch;
}

/** Runs what follows a committed change. @throws CodedError ERR_OUTCOME_UNKNOWN if that fails */
export async function afterDecision(epoch: number, task: () => Promise<void>): Promise<void> {
  try {
    await task();
  } catch (error) {
    if (hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
    const line = `epoch ${epoch} was decided, but a later step failed: ${messageOf(error)}`;
    throw new CodedError('ERR_OUTCOME_UNKNOWN', line, { epoch }, { cause: error });
  }
}

async function requestEpoch(change: EpochChange, parts: ChangedGroup): Promise<number | undefined> {
  const { client, operation } = parts;
  const joiners = change.members.filter(
    (node) => change.renewed.includes(node) || !client.epoch?.members.includes(node),
  );
  using room = new RoomReservations();
  const ofNewMember = parts.isPlaced ? 'move' : parts.group === 0 ? 'join' : 'fill';
  for (const node of joiners)
    await room.reserve(parts, node, change.renewed.includes(node) ? 'fill' : ofNewMember);
  using watch = new JoinerWatch(joiners, parts, operation.clock);
  let uncertain: unknown;
  for (;;) {
    const { deadlineMs } = operation;
    operation.asking();
    try {
      const epoch = await (parts.isPlaced && joiners.length > 0
        ? requestMove(change, joiners, parts)
        : client.reconfigure(change, operation.callOptions()));
      watch.finish();
      return epoch;
    } catch (error) {
      if (isForOtherEpoch(error)) return undefined;
      if (nodeWithoutRoom(error) !== undefined) throw error;
      // The leader waits only until the deadline that it was told, and progress may have extended that since.
      const hasMoreTime = operation.deadlineMs > deadlineMs && !operation.signal.aborted;
      // A change names its epoch, so it is safe to repeat. But no later error may claim that nothing was changed.
      if (hasCode(error, 'ERR_OUTCOME_UNKNOWN')) uncertain = error;
      const isLate =
        error === uncertain || hasCode(error, 'ERR_NO_QUORUM') || hasCode(error, 'ERR_OVERLOADED');
      if (!isLate || !hasMoreTime) throw uncertain ?? error;
    }
  }
}

/** @throws CodedError ERR_OVERLOADED if a joiner has dropped its copy, once the leader has confirmed that nothing changed */
async function requestMove(
  change: EpochChange,
  joiners: readonly NodeId[],
  parts: ChangedGroup,
): Promise<number | undefined> {
  const options = parts.operation.callOptions();
  const ended = new AbortController();
  const { signal: given } = options;
  const unwatch = given && onAbort(given, () => ended.abort(given.reason));
  let dropped: CodedError | undefined;
  void droppedCopy(parts, joiners, ended.signal).then((error) => {
    dropped = error;
    ended.abort();
  });
  try {
    return await parts.client.reconfigure(change, { ...options, signal: ended.signal });
  } catch (error) {
    if (dropped === undefined) throw error;
    // Another request of the same client cancels the change at the leader.
    if ((await confirmedEpoch(parts)).epoch === change.fromEpoch) throw dropped;
    return undefined;
  } finally {
    unwatch?.();
    ended.abort();
  }
}

/** The best that a joiner has reported so far. Only a new best is progress, so one that never catches up times out. */
interface Best {
  lag: number;
  snapshotBytes: number;
  restarts: number;
}

/** So many times, a transfer that restarts counts as progress, because a large one takes long to get as far again. */
const restartsMax = 3;

class JoinerWatch implements Disposable {
  readonly #parts: ChangedGroup;
  readonly #clock: Clock;
  readonly #best: ReadonlyMap<NodeId, Best>;
  #timer: Timer | undefined;

  constructor(joiners: readonly NodeId[], parts: ChangedGroup, clock: Clock) {
    this.#parts = parts;
    this.#clock = clock;
    this.#best = new Map(
      joiners.map((node) => [node, { lag: this.#lagOf(node), snapshotBytes: 0, restarts: 0 }]),
    );
    if (joiners.length > 0) this.#lookLater();
  }

  finish(): void {
    if (this.#best.size === 0) this.#parts.operation.advanced();
    else this.#report(0);
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
  }

  get #committed(): number {
    return Math.max(0, ...Array.from(this.#parts.client.statuses.values(), (status) => status.commitIndex));
  }

  #lagOf(node: NodeId): number {
    return this.#committed - (this.#parts.client.statuses.get(node)?.appliedIndex ?? 0);
  }

  #lookLater(): void {
    this.#timer = this.#clock.after(lookEveryMs, () => {
      this.#look();
      this.#lookLater();
    });
  }

  #look(): void {
    let hasAdvanced = false;
    for (const [node, best] of this.#best) {
      const lag = this.#lagOf(node);
      const snapshotBytes = this.#parts.client.statuses.get(node)?.snapshotBytes ?? 0;
      if (snapshotBytes > 0 && snapshotBytes < best.snapshotBytes && best.restarts++ < restartsMax)
        best.snapshotBytes = 0;
      hasAdvanced ||= lag < best.lag || snapshotBytes > best.snapshotBytes;
      best.lag = Math.min(best.lag, lag);
      best.snapshotBytes = Math.max(best.snapshotBytes, snapshotBytes);
    }
    if (hasAdvanced) this.#report(Math.max(...Array.from(this.#best.keys(), (node) => this.#lagOf(node))));
  }

  #report(lag: number): void {
    const { operation, name } = this.#parts;
    const total = this.#committed;
    operation.advanced({ phase: 'catch-up', name, done: Math.max(0, total - lag), total });
  }
}
