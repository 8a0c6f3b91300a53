/**
 * How long a start waits for its nodes. They all open their disks concurrently, and a disk that hangs must neither stop the
 * other nodes from serving nor block the app for ever.
 */

import { isMismatch } from '@quorate/consensus/format/mismatch';
import { type Clock, CodedError, type ErrorCode, hasCode, type Timer } from '@quorate/core';
import { atDeadline } from '@quorate/core/internal';

/** A node that is opening. */
export interface Opening {
  readonly node: string;
  readonly opened: Promise<void>;
  /** Whether it counts for the majority; a learner does not. */
  readonly isMember: boolean;
}

/** In milliseconds. */
export interface StartTimeouts {
  /** For the remaining nodes, once a majority has opened. */
  readonly slowMs: number;
  /** For the majority. */
  readonly limitMs: number;
}

/** How the opening of a node ended; undefined while it is in progress. */
export type OpeningOutcome = PromiseSettledResult<void> | undefined;

/** Waits until all nodes have opened, the time is over, or fewer than `needed` members can still open. */
export function openedInTime(
  openings: readonly Opening[],
  needed: number,
  { slowMs, limitMs }: StartTimeouts,
  clock: Clock,
): Promise<readonly OpeningOutcome[]> {
  return new Promise((resolve) => {
    const outcomes: OpeningOutcome[] = openings.map(() => undefined);
    let isOver = false;
    const end = (): void => {
      isOver = true;
      limit.cancel();
      slow?.cancel();
      resolve(outcomes);
    };
    const limit = atDeadline(clock, limitMs, end);
    let slow: Timer | undefined;
    const note = (at: number, outcome: PromiseSettledResult<void>): void => {
      if (isOver) return;
      outcomes[at] = outcome;
      const areAll = outcomes.every((one) => one !== undefined);
      if (areAll || membersLeft(openings, outcomes) < needed) return end();
      if (membersOpened(openings, outcomes) < needed) return;
      limit.cancel();
      slow ??= atDeadline(clock, slowMs, end);
    };
    for (const [at, { opened }] of openings.entries()) {
      opened.then(
        (value) => note(at, { status: 'fulfilled', value }),
        (reason: unknown) => note(at, { status: 'rejected', reason }),
      );
    }
  });
}

/** Failures of the data of a single node, which a quorum can do without. Any other failure concerns all nodes. */
const ofOneDisk: readonly ErrorCode[] = [
  'ERR_LOG_CORRUPT',
  'ERR_DISK_FULL',
  'ERR_DISK_FAILED',
  'ERR_STATE_DIVERGED',
];

/**
 * Decides whether a start succeeds: enough members have opened, and the other failures concern single disks.
 * @throws CodedError the first failure; when too few have opened in time, `ERR_DISK_FAILED` with their names, or in
 *   memory `ERR_MODULE_INVALID`
 */
export function requireOpened(
  openings: readonly Opening[],
  outcomes: readonly OpeningOutcome[],
  {
    needed,
    limitMs,
    isOnDisk,
  }: { readonly needed: number; readonly limitMs: number; readonly isOnDisk: boolean },
): void {
  const reasons = outcomes.flatMap((outcome) => (outcome?.status === 'rejected' ? [outcome.reason] : []));
  const ofAll = reasons.find((reason) => !ofOneDisk.some((code) => hasCode(reason, code)));
  if (ofAll !== undefined) throw ofAll;
  if (membersOpened(openings, outcomes) >= needed) return;
  if (reasons.length > 0 && membersLeft(openings, outcomes) < needed)
    throw reasons.find(isMismatch) ?? reasons[0];
  const nodes = openings.filter(({ isMember }, at) => isMember && outcomes[at] === undefined);
  const names = nodes.map(({ node }) => node).join(', ');
  // A thread in an endless loop looks the same from here as one that waits for its disk.
  const why = isOnDisk
    ? 'disks hang, logs are long, or the import, create() or restore() of the state machine does not end'
    : 'the import or create() of the state machine does not end';
  const line = `no majority of the nodes has opened within ${limitMs} ms, since ${why}: ${names} did not answer`;
  throw new CodedError(isOnDisk ? 'ERR_DISK_FAILED' : 'ERR_MODULE_INVALID', line, { nodes: names });
}

function membersOpened(openings: readonly Opening[], outcomes: readonly OpeningOutcome[]): number {
  return openings.filter(({ isMember }, at) => isMember && outcomes[at]?.status === 'fulfilled').length;
}

/** Members that have opened or still may. */
function membersLeft(openings: readonly Opening[], outcomes: readonly OpeningOutcome[]): number {
  return openings.filter(({ isMember }, at) => isMember && outcomes[at]?.status !== 'rejected').length;
}
