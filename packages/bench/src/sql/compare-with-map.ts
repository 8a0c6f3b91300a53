/** The CPU time of calls and the longest write, with the same rows in a `SortedMap` and in SQLite. */
import { type CalledProcess, withProcess } from '../called-process.ts';
import { withTemporaryDirectory } from '../cleanup.ts';
import type { OnProgress } from '../progress.ts';
import { rowBytes } from './rows-in-map.ts';
import type { RowsRequests } from './rows-process.ts';

export interface ComparisonPlan {
  readonly sizeBytes: number;
  readonly ratePerSecond: number;
  readonly durationMs: number;
  readonly calls: number;
}

export type StateFigures = Readonly<
  Record<'steadyMs' | 'longestWriteMs' | 'writeCpuUs' | 'readCpuUs', number>
>;

export async function compareWithMap(plan: ComparisonPlan, onProgress: OnProgress) {
  const measure = (kind: 'map' | 'sql', durationMs: number): Promise<StateFigures> =>
    withTemporaryDirectory('sql', (folder) =>
      withProcess(
        new URL('./rows-process.js', import.meta.url),
        async (child: CalledProcess<RowsRequests>) => {
          await child.ask('fill', kind, folder, plan.sizeBytes / rowBytes);
          return {
            ...(await child.ask('writeSteadily', plan.ratePerSecond, durationMs)),
            writeCpuUs: await child.ask('cpuMicroseconds', 'write', plan.calls),
            readCpuUs: await child.ask('cpuMicroseconds', 'read', 2 * plan.calls),
          };
        },
      ),
    );
  onProgress(0, 'SortedMap');
  const sortedMap = await measure('map', plan.durationMs);
  onProgress(0.5, 'SQL');
  return { ...plan, sortedMap, sql: await measure('sql', sortedMap.steadyMs) };
}
