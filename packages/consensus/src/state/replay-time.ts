/** When a snapshot is due because a start would take long to apply the entries since the last one. */
import type { SnapshotTrials } from './snapshot-trials.ts';

export const slowReplayMs = 2_000;
/**
 * A start replays all groups of a node in one thread, so a state that is cheap to save does not wait for `slowReplayMs`.
 * `quorate-bench cost` makes the code about ten times slower, and its counts must not depend on time.
 */
export const shortReplayMs: number = Symbol.for('quorate.countsCost') in globalThis ? slowReplayMs : 200;
/** A snapshot on a disk has to save several times as long as it takes to write. */
export const replayMsPerByte = 200 / 2 ** 20;
/** How long slow commands are compared on a restored copy, counting the time of both instances. */
export const slowTrialMs = 20_000;
/** A comparison halves the capacity, so it waits for a burst of commands for as long as their default deadline. */
const burstMsMax = 5_000;

/** @param worthMs how much replay a snapshot has to save to be worth its size */
export function isDueByTime(
  {
    unsavedMs,
    hasPaused,
    trials,
  }: { readonly unsavedMs: number; readonly hasPaused: boolean; readonly trials: SnapshotTrials },
  worthMs: number,
): boolean {
  const usualMs = trials.needsComparison ? slowReplayMs + (hasPaused ? burstMsMax : 0) : shortReplayMs;
  // Further snapshots would compact the log before the comparison could show what they omit.
  const dueMs = trials.isComparing ? slowTrialMs : usualMs;
  return unsavedMs > Math.max(dueMs, worthMs) && trials.failure === undefined;
}
