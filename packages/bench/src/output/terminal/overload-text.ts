/** The table of `run --overload`, and what makes such a run fail. */

import type { OverloadResult, RunResult } from '../../measurement/result.ts';
import { showCount } from '../../platform/numbers.ts';
import { figure, label, renderTable } from '../../platform/table.ts';
import { showRunName } from '../figures.ts';

const recoveryMsMax = 5_000;

type Row = OverloadResult & { readonly name: string };

const seconds = (ms: number | null): string => (ms === null ? 'never' : `${(ms / 1_000).toFixed(1)} s`);
const rate = (perSecond: number, row: Row): string =>
  `${showCount(perSecond)} (${(perSecond / row.capacityPerSecond).toFixed(2)})`;

export function overloadLines(runs: readonly RunResult[]): string[] {
  const rows = runs.flatMap((run) => (run.overload ? { ...run.overload, name: showRunName(run) } : []));
  if (rows.length === 0) return [];
  const columns = [
    figure<Row>('offered/s', (row) => rate(row.offeredPerSecond, row)),
    figure<Row>('ok/s', (row) => rate(row.successfulPerSecond, row)),
    figure<Row>('elections', (row) => showCount(row.elections)),
    figure<Row>('MB before', (row) => showCount(row.memoryBytes.before / 1e6)),
    figure<Row>('MB peak', (row) => showCount(row.memoryBytes.peak / 1e6)),
    figure<Row>('recovered', (row) => seconds(row.recoveredAfterMs)),
    figure<Row>('drained', (row) => seconds(row.drainedAfterMs)),
  ];
  return [
    'the burst, with multiples of the throughput above in parentheses:',
    renderTable([label<Row>('run', (row) => row.name)], columns, rows),
    'recovered: every call that started this long after the burst succeeded',
    'drained: by then every call of the burst had ended',
  ];
}

export function overloadFault({ elections, recoveredAfterMs }: OverloadResult): string | undefined {
  if (elections > 0) return 'a leader was elected during or after the burst';
  if (recoveredAfterMs !== null && recoveredAfterMs <= recoveryMsMax) return undefined;
  return `calls still failed ${seconds(recoveryMsMax)} after the burst`;
}
