/** Pauses that grow with each failed attempt. */
import type { Clock } from './clock.ts';
import { pause } from './concurrency.ts';

export type Backoff = readonly [firstMs: number, longestMs: number, factor?: number];

/** The pause after so many earlier ones: by default twice the one before, up to the longest. */
export function backoffMs([firstMs, longestMs, factor = 2]: Backoff, earlier: number): number {
  return Math.min(firstMs * factor ** Math.min(earlier, 60), longestMs);
}

/**
 * Repeats `attempt` for as long as it fails and `isTemporary` accepts the error.
 * @param attempt gets the pause that would follow its failure
 * @throws the last error, or the reason of a signal that ended a pause
 */
export async function retry<T>(
  { clock, backoff, signal }: { clock: Clock; backoff: Backoff; signal?: AbortSignal },
  attempt: (pauseMs: number) => Promise<T>,
  isTemporary: (error: unknown) => boolean,
): Promise<T> {
  for (let earlier = 0; ; earlier++) {
    const pauseMs = backoffMs(backoff, earlier);
    try {
      return await attempt(pauseMs);
    } catch (error) {
      if (!isTemporary(error)) throw error;
    }
    await pause(clock, pauseMs, signal);
    signal?.throwIfAborted();
  }
}
