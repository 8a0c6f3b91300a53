/** `quorate-bench sql-size`: memory, start and catch-up with a large SQL database. */
import { withTemporaryDirectory } from '../cleanup.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { count, option } from '../options.ts';
import { showCount } from '../report/figures.ts';
import { type Column, figure, label, renderTable } from '../terminal/table.ts';
import { cutOffMs, type SizeFigures, SizeMeasurement, smallBytes, starts } from './measure-size.ts';

const notes = `
A client fills one member with rows of 4 kB. At --catch-up, a second one joins
under random writes. It is killed after a tenth of the transfer, and cut off for
${cutOffMs / 1_000} s after half of it. At --megabytes, the median of ${starts} starts after kill -9 is
compared with that of a small database. The defaults need 12 GB of disk space.

${diskAndExitNotes('an acknowledged write was lost')}

Example:
  quorate-bench sql-size --megabytes 500 --catch-up 300`;

const megabytes = count(smallBytes / 1e6, 10_000_000);
const sizeColumn = (bytes: number) => label<SizeFigures>('MB', () => showCount(bytes / 1e6));
const startColumns: readonly Column<SizeFigures>[] = [
  figure('peak MiB', (row) => showCount(row.peakBytes / 2 ** 20)),
  figure('start ms', (row) => showCount(row.largeStartMs)),
  figure(`start ms, ${smallBytes / 1e6} MB`, (row) => showCount(row.smallStartMs)),
  figure('large/small', (row) => (row.largeStartMs / row.smallStartMs).toFixed(2)),
];
const catchUpColumns: readonly Column<SizeFigures>[] = [
  figure('peak MiB', (row) => showCount(row.catchUpPeakBytes / 2 ** 20)),
  figure('catch-up s', (row) => showCount(row.catchUpMs / 1_000)),
  figure('writes meanwhile', (row) => showCount(row.catchUpWrites)),
  figure('longest ms', (row) => showCount(row.longestWriteMs)),
];

export const sqlSizeCommand = defineMeasurement({
  name: 'sql-size',
  description: 'Measure memory, start and catch-up of a large database.',
  notes,
  options: [
    option('--megabytes <count>', 'final size of the database', megabytes, '10000'),
    option('--catch-up <count>', 'megabytes at which a member is added', megabytes, '3000'),
  ],
  measure: (flags: { readonly megabytes: number; readonly catchUp: number }, onProgress) =>
    withTemporaryDirectory('sql-size', (folder) =>
      new SizeMeasurement(folder, onProgress).run({
        sizeBytes: 1e6 * flags.megabytes,
        catchUpBytes: 1e6 * Math.min(flags.catchUp, flags.megabytes),
      }),
    ),
  tables: (figures) => [
    renderTable([sizeColumn(figures.sizeBytes)], startColumns, [figures]),
    renderTable([sizeColumn(figures.catchUpBytes)], catchUpColumns, [figures]),
  ],
  failures: ({ lostWrites }) => (lostWrites > 0 ? [`${lostWrites} acknowledged writes were lost`] : []),
});
