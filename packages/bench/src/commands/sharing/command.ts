/** `quorate-bench shared`: what it costs when several processes share a directory. */

import { measureEach } from '../../conditions/algorithm-names.ts';
import { comparedAlgorithmsOption } from '../../conditions/variants/spare-followers.ts';
import { singleRunNoise } from '../../output/compare/noise.ts';
import { algorithmColumn } from '../../output/terminal/run-tables.ts';
import { showCount, showMs } from '../../platform/numbers.ts';
import { count, list, option, time } from '../../platform/options.ts';
import { type Column, figure, renderTable } from '../../platform/table.ts';
import { clientCount } from '../../workloads/load-options.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { type GuestLoad, measureGuest, measureTakeovers, type Takeovers } from './measure-sharing.ts';

interface SharedFlags {
  readonly algorithm: string[];
  readonly clients: number[];
  readonly duration: number;
  readonly repeat: number;
}

const notes = `
Two processes share the directory of a three-node cluster. The owner and the
guest take turns to write. Then, on a small state, the owner is killed while
the guest holds a lock, and the takeover is compared with a start. Both times
end with the first acknowledged write. All figures are medians.

${diskAndExitNotes()}

Example:
  quorate-bench shared --algorithm raft --repeat 5`;

const loadColumns: readonly Column<GuestLoad>[] = [
  figure('clients', (row) => showCount(row.clients)),
  figure('owner writes/s', (row) => showCount(row.owner)),
  figure('guest writes/s', (row) => showCount(row.guest)),
  figure('guest/owner', (row) => row.ratio.toFixed(2)),
];
const takeoverColumns: readonly Column<Takeovers>[] = [
  figure('start ms', (row) => showMs(row.startMs)),
  figure('takeover ms', (row) => showMs(row.takeoverMs)),
  figure('locks kept', (row) => `${row.locksKept} of ${row.trials}`),
];

export const sharedCommand = defineMeasurement({
  name: 'shared',
  description: 'Compare a guest of a shared directory with its owner, and time a takeover.',
  notes,
  options: [
    comparedAlgorithmsOption(),
    option('--clients <list>', 'numbers of writes in flight', list(clientCount), '64,1024'),
    option('--duration <time>', 'duration of each load, and of its warm-up', time(100, 600_000), '2s'),
    option('--repeat <count>', 'runs of each load, and takeovers', count(1, 100), '3'),
  ],
  async measure({ algorithm: sources, clients, duration, repeat }: SharedFlags, onProgress) {
    const steps = repeat * (clients.length + 1);
    const rows = await measureEach(sources, onProgress, async (algorithm, onOwn) => {
      let done = 0;
      const onStep = (): void => onOwn(++done / steps, `${done} of ${steps} runs`);
      const options = { algorithm, clients, durationMs: duration, repeat, onStep };
      return { loads: await measureGuest(options), takeovers: await measureTakeovers(options) };
    });
    return {
      loads: rows.flatMap(({ algorithm, loads }) => loads.map((load) => ({ algorithm, ...load }))),
      takeovers: rows.map(({ algorithm, takeovers }) => ({ algorithm, ...takeovers })),
    };
  },
  expectedMs: ({ algorithm, repeat, clients, duration }) =>
    algorithm.length * repeat * (clients.length + 1) * 4 * duration,
  tables: ({ loads, takeovers }, { algorithm }) => [
    renderTable([algorithmColumn], loadColumns, loads),
    renderTable([algorithmColumn], takeoverColumns, takeovers),
    ...singleRunNoise(algorithm),
  ],
});
