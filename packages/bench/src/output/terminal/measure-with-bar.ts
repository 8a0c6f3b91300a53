/** Measures a series under a progress bar, and saves what it can of one that does not reach its end. */
import { isInterrupted, undoOnInterrupt } from '../../platform/cleanup.ts';
import { withProgress } from '../../platform/progress.ts';
import { type Measured, measureSeries } from '../../runner/run/measure-runs.ts';
import type { Series } from '../../runner/run/series.ts';

/** @param onUnfinished is given the runs that had ended, if any, when an error or a signal ends the series */
export async function measureWithBar(
  series: Series,
  onUnfinished: (measured: Measured) => void,
): Promise<Measured> {
  let soFar: Measured | undefined;
  const giveUp = (): void => {
    if (soFar !== undefined) onUnfinished(soFar);
    soFar = undefined;
  };
  const release = undoOnInterrupt(giveUp);
  try {
    return await withProgress(({ update }) =>
      measureSeries(series, update, (measured) => {
        // A run whose cluster the signal has stopped is no measurement.
        if (!isInterrupted()) soFar = measured;
      }),
    );
  } catch (error) {
    giveUp();
    throw error;
  } finally {
    release();
  }
}
