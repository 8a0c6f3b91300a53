/** `quorate-bench keys`: what expiring keys, increments and pages cost. */

import { measureEach } from '../../conditions/algorithm-names.ts';
import { comparedAlgorithmsOption } from '../../conditions/variants/spare-followers.ts';
import { singleRunNoise } from '../../output/compare/noise.ts';
import { algorithmColumn } from '../../output/terminal/run-tables.ts';
import { showCount, showMs } from '../../platform/numbers.ts';
import { count, option, time } from '../../platform/options.ts';
import { type Column, figure, renderTable } from '../../platform/table.ts';
import { clientCount } from '../../workloads/load-options.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { fewKeys, type KeysFigures, measureKeys, pageSize } from './measure-keys.ts';

interface KeysFlags {
  readonly algorithm: string[];
  readonly clients: number;
  readonly duration: number;
  readonly keys: number;
}

const notes = `
On a three-node cluster, puts with ttlMs and increments of one key are compared
with plain puts. A page of ${pageSize} is listed among ${showCount(fewKeys)} keys and among --keys.
Then all those keys expire at once, while puts and gets are timed.

${diskAndExitNotes()}

Example:
  quorate-bench keys --algorithm raft`;

const rateColumns: readonly Column<KeysFigures>[] = [
  figure('puts/s', (row) => showCount(row.puts)),
  figure('ttl puts/s', (row) => showCount(row.ttlPuts)),
  figure('ttl/put', (row) => row.ttlRatio.toFixed(2)),
  figure('increments/s', (row) => showCount(row.increments)),
  figure('increment/put', (row) => row.incrementRatio.toFixed(2)),
];
const pageColumns: readonly Column<KeysFigures>[] = [
  figure('page ms, small store', (row) => showMs(row.smallPageMs)),
  figure('page ms, large store', (row) => showMs(row.largePageMs)),
  figure('large/small', (row) => (row.largePageMs / row.smallPageMs).toFixed(2)),
];
const expiryColumns: readonly Column<KeysFigures>[] = [
  figure('all keys removed in ms', (row) => showMs(row.removalMs)),
  figure('longest call meanwhile ms', (row) => showMs(row.longestWaitMs)),
];

export const keysCommand = defineMeasurement({
  name: 'keys',
  description: 'Measure expiring keys, increments and pages of a list.',
  notes,
  options: [
    comparedAlgorithmsOption(),
    option('--clients <count>', 'writes in flight', clientCount, '1024'),
    option('--duration <time>', 'duration of each kind of write', time(100, 600_000), '3s'),
    option('--keys <count>', 'keys in the large store', count(fewKeys, 10_000_000), '1000000'),
  ],
  measure: async ({ algorithm: sources, clients, duration, keys }: KeysFlags, onProgress) => ({
    keys,
    rows: await measureEach(sources, onProgress, (algorithm, onStep) =>
      measureKeys({ algorithm, clients, durationMs: duration, keys, onStep }),
    ),
  }),
  expectedMs: ({ algorithm, duration, keys }) => algorithm.length * (4 * duration + keys / 30),
  tables: ({ rows }, { algorithm }) => [
    ...[rateColumns, pageColumns, expiryColumns].map((columns) =>
      renderTable([algorithmColumn], columns, rows),
    ),
    ...singleRunNoise(algorithm),
  ],
});
