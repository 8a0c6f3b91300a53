/** `quorate-bench link`: what a slow network between the members does to writes and to a catch-up. */

import { measureEach } from '../../conditions/algorithm-names.ts';
import { singleRunNoise } from '../../output/compare/noise.ts';
import { algorithmColumn } from '../../output/terminal/run-tables.ts';
import { showCount, showMs } from '../../platform/numbers.ts';
import { algorithmsOption, option, sizeBytes, time } from '../../platform/options.ts';
import { type Column, figure, renderTable } from '../../platform/table.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { type LinkResult, measureLink } from './measure-link.ts';

interface LinkFlags {
  readonly algorithm: string[];
  readonly delay: number;
  readonly bandwidth?: number;
  readonly size: number;
}

const notes = `
Three members run as processes, with relays on loopback between them. The
client reaches them directly. First it makes small writes, one at a time. Then
a follower is killed, misses --size of writes, and is started again, while the
small writes continue. Round trip, sync and write are medians.

The members need about four times --size of memory together.

${diskAndExitNotes()}

Example:
  quorate-bench link --algorithm raft --delay 20ms --size 1GiB`;

const size = (name: string, text: string) => sizeBytes(name, text, { min: 2 ** 20, max: 2 ** 34 });
const bandwidth = (name: string, text: string) => sizeBytes(name, text, { min: 2 ** 19, max: 2 ** 34 });

const writeColumns: readonly Column<LinkResult>[] = [
  figure('round trip ms', (row) => showMs(row.roundTripMs)),
  figure('sync ms', (row) => showMs(row.syncMs)),
  figure('write ms', (row) => showMs(row.writeMs)),
];
const catchUpColumns: readonly Column<LinkResult>[] = [
  figure('catch-up ms', (row) => showMs(row.catchUpMs)),
  figure('elections', (row) => showCount(row.elections)),
  figure('longest write ms', (row) => showMs(row.longestWriteMs)),
];

export const linkCommand = defineMeasurement({
  name: 'link',
  description: 'Time writes and a catch-up with a slow network between the members.',
  notes,
  options: [
    algorithmsOption(),
    option('--delay <time>', 'delay in each direction', time(0, 200), '20ms'),
    option('--bandwidth <size>', 'bytes a second in each direction; default: no limit', bandwidth),
    option('--size <size>', 'how much the follower has to catch up', size, '128MiB'),
  ],
  async measure(flags: LinkFlags, onProgress) {
    const shape = { delayMs: flags.delay, bytesPerSecond: flags.bandwidth, sizeBytes: flags.size };
    const rows = await measureEach(flags.algorithm, onProgress, (algorithm, onOwn) =>
      measureLink({ ...shape, algorithm, onStep: (done) => onOwn(done, 'catch-up') }),
    );
    return { ...shape, rows };
  },
  tables: ({ rows }, { algorithm }) => [
    ...[writeColumns, catchUpColumns].map((columns) => renderTable([algorithmColumn], columns, rows)),
    ...singleRunNoise(algorithm),
  ],
});
