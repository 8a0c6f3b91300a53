/** The loop of all the work that the services do in the background. */
import { type Clock, hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';

const growingPauseMs = { first: 500, max: 5_000 };
/** A failover can cause a failure or two, which needs no attention. */
const failuresBeforeReport = 4;

export interface Retrying {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Receives an error that has no code, and therefore is a bug rather than an outage. */
  readonly warn: (message: string) => void;
  /** Called once for a series of failures. */
  readonly report?: (error: unknown) => void;
  /**
   * Called at once for each failure whose message differs from the one before it in the series. It is for steps that
   * outwait a failover and can run for days, so that each failure matters and a series may never end.
   */
  readonly reportCause?: (error: unknown) => void;
  /** The pause after a failure, or 0 if the step begins with its own. By default it grows with the series. */
  readonly retryAfterMs?: number;
  /** By default `ERR_NOT_FOUND` ends the work, because it means that the group has been removed. */
  readonly retriesNotFound?: boolean;
}

/** Runs a step until it returns `'done'`, the signal aborts, or its group is removed. It never rejects. */
export async function repeat(
  { clock, signal, warn, report, reportCause, retryAfterMs, retriesNotFound = false }: Retrying,
  step: () => Promise<unknown>,
): Promise<void> {
  let hasWarned = false;
  let lastCause = '';
  for (let failures = 0; !signal.aborted; ) {
    try {
      if ((await step()) === 'done') return;
      failures = 0;
    } catch (error) {
      if (signal.aborted || (!retriesNotFound && hasCode(error, 'ERR_NOT_FOUND'))) return;
      const { code, stack } = Object(error) as { code?: unknown; stack?: string };
      if (code === undefined && !hasWarned) {
        hasWarned = true;
        warn(`background work has failed unexpectedly, and is retried: ${stack ?? messageOf(error)}`);
      } else if (failures === 0 || messageOf(error) !== lastCause) reportCause?.(error);
      lastCause = messageOf(error);
      if (++failures === failuresBeforeReport) report?.(error);
      const pauseMs =
        retryAfterMs ?? Math.min(growingPauseMs.first * Math.ceil(failures / 10), growingPauseMs.max);
      if (pauseMs > 0) await pause(clock, pauseMs, signal);
    }
  }
}
