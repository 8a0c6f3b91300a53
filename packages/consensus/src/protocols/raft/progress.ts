/**
 * What a leader knows of one follower's log, and how much it sends without waiting for answers. [Raft §5.3],
 * [RaftThesis §10.2.1]
 *
 * - `probe`: the leader does not know yet up to where the logs are equal. It sends one append and waits for the
 * answer.
 * - `replicate`: it knows, and sends one append after the other, as many as flow control allows.
 * - `stalled`: nothing was answered in time. It asks before it sends anything again.
 * - `snapshot`: the follower needs entries that the leader has forgotten. It is sent a snapshot, and no appends.
 */
import { invariant } from '@quorate/core';
import type { CatchUpRate } from '../leadership/flow-control.ts';
import { newPeerActivity, type PeerActivity } from '../leadership/recently-active.ts';
import type { LogIndex } from '../protocol.ts';
import { InFlight } from './in-flight.ts';

export interface Progress extends PeerActivity {
  state: 'probe' | 'replicate' | 'stalled' | 'snapshot';
  /** The follower's log is durable and equal to the leader's up to here. Never lowered. */
  matchIndex: LogIndex;
  /** The next entry to send. Invariant: nextIndex > matchIndex. */
  nextIndex: LogIndex;
  readonly inFlight: InFlight;
  readonly rate: CatchUpRate;
  /** When to ask about what is under way, if nothing was answered by then. */
  retryAtMs: number;
  /** Between a `send-snapshot` effect and its answer. */
  isSnapshotUnderWay: boolean;
  /** The snapshot under way reaches at least to here. */
  snapshotIndex: LogIndex;
}

/** @param appendsMax how many appends may ever be under way */
export function newProgress(lastIndex: LogIndex, appendsMax: number, nowMs: number): Progress {
  return {
    ...newPeerActivity(nowMs),
    state: 'probe',
    matchIndex: 0 as LogIndex,
    nextIndex: (lastIndex + 1) as LogIndex,
    inFlight: new InFlight(appendsMax),
    rate: { bytes: 0, atMs: nowMs },
    retryAtMs: nowMs,
    isSnapshotUnderWay: false,
    snapshotIndex: 0 as LogIndex,
  };
}

/** Sends one append from `nextIndex` and waits for its answer. */
export function becomeProbe(progress: Progress, nextIndex: LogIndex): void {
  invariant(nextIndex > progress.matchIndex, 'what has matched is not probed again');
  progress.state = 'probe';
  progress.nextIndex = nextIndex;
  progress.inFlight.clear();
}

/** Sends everything after what has matched, also if it was sent before. */
export function becomeReplicate(progress: Progress): void {
  progress.state = 'replicate';
  progress.nextIndex = (progress.matchIndex + 1) as LogIndex;
  progress.inFlight.clear();
}

/**
 * At the beginning of an epoch all members have the same log, which ends at `base`. So the designated leader need
 * not probe.
 */
export function replicateFrom(progress: Progress, base: LogIndex): void {
  progress.matchIndex = base;
  becomeReplicate(progress);
}

/** Nothing was answered in time: what is under way may be lost, or may wait for a slow disk. */
export function becomeStalled(progress: Progress): void {
  invariant(progress.state === 'replicate', 'only a stream of appends can stall');
  progress.state = 'stalled';
}

/** The answers were late, not lost: nothing has to be sent again. */
export function resumeReplicate(progress: Progress): void {
  invariant(progress.state === 'stalled', 'only what has stalled is resumed');
  progress.state = 'replicate';
}

export function becomeSnapshot(progress: Progress): void {
  progress.state = 'snapshot';
  progress.inFlight.clear();
}

/** Takes note of an append; `last` is its last entry. A probe stays where it is until it is answered. */
export function noteSent(progress: Progress, last: LogIndex, bytes: number): void {
  progress.inFlight.add(last, bytes);
  if (progress.state === 'replicate') progress.nextIndex = (last + 1) as LogIndex;
}

/** Takes note of what the follower holds. @returns whether it holds more than was known */
export function noteMatch(progress: Progress, matchIndex: LogIndex): boolean {
  const isNews = matchIndex > progress.matchIndex;
  if (isNews) progress.matchIndex = matchIndex;
  if (progress.nextIndex <= progress.matchIndex) progress.nextIndex = (progress.matchIndex + 1) as LogIndex;
  progress.inFlight.forgetUpTo(matchIndex);
  return isNews;
}
