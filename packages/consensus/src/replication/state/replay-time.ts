/** When a snapshot is due because a start would take long to apply the entries since the last one. */
import type { SnapshotTrials } from './snapshot-trials.ts';

export const slowReplayMs = 2_000;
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
  const burstMs = hasPaused && trials.needsComparison ? burstMsMax : 0;
  // Further snapshots would compact the log before the comparison could show what they omit.
  const dueMs = trials.isComparing ? slowTrialMs : slowReplayMs + burstMs;
  return unsavedMs > Math.max(dueMs, worthMs) && trials.failure === undefined;
}
