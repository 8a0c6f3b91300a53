/** The CPU time of calls and the longest write, with the same rows in a `SortedMap` and in SQLite. */
import { type CalledProcess, withProcess } from '../../platform/called-process.ts';
import { withTemporaryDirectory } from '../../platform/cleanup.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { rowBytes } from './rows-in-map.ts';
import type { RowsRequests } from './rows-process.ts';

export const callsInFlight = 256;
const baselineBytes = 1e6;

export interface ComparisonPlan {
  readonly sizeBytes: number;
  readonly ratePerSecond: number;
  readonly durationMs: number;
  readonly calls: number;
}

export type StateFigures = Readonly<
  Record<'steadyMs' | 'longestWriteMs' | 'writeCpuUs' | 'readCpuUs' | 'singleReadCpuUs', number>
>;

export async function compareWithMap(plan: ComparisonPlan, onProgress: OnProgress) {
  const measure = (
    kind: 'map' | 'sql',
    durationMs: number,
    sizeBytes = plan.sizeBytes,
  ): Promise<StateFigures> =>
    withTemporaryDirectory('sql', (folder) =>
      withProcess(
        new URL('./rows-process.js', import.meta.url),
        async (child: CalledProcess<RowsRequests>) => {
          await child.ask('fill', kind, folder, sizeBytes / rowBytes);
          return {
            ...(await child.ask('writeSteadily', plan.ratePerSecond, durationMs)),
            writeCpuUs: await child.ask('cpuMicroseconds', 'write', plan.calls, callsInFlight),
            readCpuUs: await child.ask('cpuMicroseconds', 'read', 2 * plan.calls, callsInFlight),
            singleReadCpuUs: await child.ask('cpuMicroseconds', 'read', Math.ceil(plan.calls / 4), 1),
          };
        },
      ),
    );
  onProgress(0, 'SortedMap');
  const sortedMap = await measure('map', plan.durationMs);
  onProgress(0.4, 'SQL');
  const sql = await measure('sql', sortedMap.steadyMs);
  onProgress(0.8, 'baseline');
  return { ...plan, sortedMap, sql, baseline: await measure('map', sortedMap.steadyMs, baselineBytes) };
}
