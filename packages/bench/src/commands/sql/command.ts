/** `quorate-bench sql`: an SQL state compared with a `SortedMap`, and the memory, start and catch-up of a large one. */

import { withTemporaryDirectory } from '../../platform/cleanup.ts';
import { showCount } from '../../platform/numbers.ts';
import { count, list, oneOf, option, time } from '../../platform/options.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { callsInFlight, compareWithMap, type StateFigures } from './compare-with-map.ts';
import { cutOffMs, type SizeFigures, SizeMeasurement, starts } from './measure-size.ts';

const notes = `
compare  Three nodes hold rows of 1 kB, in a SortedMap and then in SQLite.
         Random writes arrive at --rate for --duration, and until the map's
         first snapshot has ended. Then the CPU time of random writes and reads
         is measured, for all nodes and their client together, with ${callsInFlight} calls in
         flight, and for single reads. The baseline is a SortedMap of 1 MB, and
         shows the machine's own stalls. The default needs 10 GB of memory.
size     A client fills one member with rows of 4 kB. At --catch-up, a second
         one joins under random writes. It is killed after a tenth of the
         transfer, and cut off for ${cutOffMs / 1_000} s after half of it. At --megabytes, the
         median of ${starts} starts after kill -9 is compared with that of a database
         of at most 100 MB. The defaults need 12 GB of disk space.

${diskAndExitNotes('an acknowledged write was lost')}

Example:
  quorate-bench sql --part size --megabytes 500 --catch-up 300`;

type Flags = Readonly<
  Record<'compared' | 'rate' | 'duration' | 'calls' | 'megabytes' | 'catchUp', number>
> & {
  readonly part: readonly string[];
};

const parts = ['compare', 'size'];
const megabytes = count(1, 10_000_000);
const sizeColumn = (bytes: number) => label<SizeFigures>('MB', () => showCount(bytes / 1e6));
const startColumns: readonly Column<SizeFigures>[] = [
  figure('peak MiB', (row) => showCount(row.peakBytes / 2 ** 20)),
  figure('start ms', (row) => showCount(row.largeStartMs)),
  figure('start ms, small', (row) => showCount(row.smallStartMs)),
  figure('large/small', (row) => (row.largeStartMs / row.smallStartMs).toFixed(2)),
];
const catchUpColumns: readonly Column<SizeFigures>[] = [
  figure('peak MiB', (row) => showCount(row.catchUpPeakBytes / 2 ** 20)),
  figure('catch-up s', (row) => showCount(row.catchUpMs / 1_000)),
  figure('writes meanwhile', (row) => showCount(row.catchUpWrites)),
  figure('longest ms', (row) => showCount(row.longestWriteMs)),
];

function comparisonTable({
  baseline,
  sortedMap,
  sql,
}: Readonly<Record<'baseline' | 'sortedMap' | 'sql', StateFigures>>): string {
  type Row = readonly [string, keyof StateFigures];
  return renderTable<Row>(
    [label('', ([name]) => name)],
    [
      figure('baseline', ([, key]) => showCount(baseline[key])),
      figure('SortedMap', ([, key]) => showCount(sortedMap[key])),
      figure('SQL', ([, key]) => showCount(sql[key])),
      figure('SQL/SortedMap', ([, key]) => (sql[key] / sortedMap[key]).toFixed(2)),
    ],
    [
      ['random read, CPU µs', 'readCpuUs'],
      ['single read, CPU µs', 'singleReadCpuUs'],
      ['random write, CPU µs', 'writeCpuUs'],
      ['longest steady write, ms', 'longestWriteMs'],
    ],
  );
}

async function measure(flags: Flags, onProgress: OnProgress) {
  const { part, compared, rate: ratePerSecond, duration: durationMs, calls } = flags;
  const share = part.includes('size') ? (part.includes('compare') ? 0.3 : 0) : 1;
  const comparison =
    share > 0
      ? await compareWithMap({ sizeBytes: 1e6 * compared, ratePerSecond, durationMs, calls }, (done, what) =>
          onProgress(share * done, what),
        )
      : undefined;
  const plan = {
    sizeBytes: 1e6 * flags.megabytes,
    catchUpBytes: 1e6 * Math.min(flags.catchUp, flags.megabytes),
  };
  const size =
    share < 1
      ? await withTemporaryDirectory('sql', (folder) =>
          new SizeMeasurement(folder, (done, what) => onProgress(share + (1 - share) * done, what)).run(plan),
        )
      : undefined;
  return { comparison, size };
}

export const sqlCommand = defineMeasurement({
  name: 'sql',
  description: 'Compare SQL with a SortedMap, and measure a large database.',
  notes,
  options: [
    option('--part <list>', parts.join(', '), list(oneOf(parts)), parts.join(',')),
    option('--compared <count>', 'megabytes of rows in the comparison', megabytes, '1000'),
    option('--rate <count>', 'steady writes per second', count(1, 100_000), '2000'),
    option('--duration <time>', 'minimum duration of the steady writes', time(500, 3_600_000), '30s'),
    option(
      '--calls <count>',
      'writes whose CPU time is measured; reads are twice as many',
      count(1, 10_000_000),
      '25000',
    ),
    option('--megabytes <count>', 'final size of the large database', megabytes, '10000'),
    option('--catch-up <count>', 'megabytes at which a member is added', megabytes, '3000'),
  ],
  measure,
  tables: ({ comparison, size }) => [
    ...(comparison ? [comparisonTable(comparison)] : []),
    ...(size
      ? [
          renderTable([sizeColumn(size.sizeBytes)], startColumns, [size]),
          renderTable([sizeColumn(size.catchUpBytes)], catchUpColumns, [size]),
        ]
      : []),
  ],
  failures: ({ size }) => (size?.lostWrites ? [`${size.lostWrites} acknowledged writes were lost`] : []),
});
