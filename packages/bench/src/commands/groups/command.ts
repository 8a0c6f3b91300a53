/** `quorate-bench groups`: what it costs to have many groups on the same nodes. */

import { algorithmName } from '../../conditions/algorithm-names.ts';
import { comparedAlgorithmsOption } from '../../conditions/variants/spare-followers.ts';
import { singleRunNoise } from '../../output/compare/noise.ts';
import { type CalledProcess, withProcess } from '../../platform/called-process.ts';
import { withTemporaryDirectory } from '../../platform/cleanup.ts';
import { count, list, option, time } from '../../platform/options.ts';
import { clientCount } from '../../workloads/load-options.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { calmMs, type GroupsRow, groupsTable, loadsTable } from './result.ts';
import type { Requests } from './worker.ts';

interface GroupsFlags {
  readonly algorithm: string[];
  readonly groups: number[];
  readonly idle: number;
  readonly clients?: number[];
  readonly duration: number;
}

const groupCount = count(1, 4_096);

const notes = `
For each group count, a new three-node cluster starts in a separate process, on
real threads and a real disk. The command measures:

  - the time to start, and until every group has acknowledged its first write
  - the time for one more write to all groups concurrently
  - messages between nodes, CPU time and process memory while idle

Memory per group is the increase over the smallest cluster.

${diskAndExitNotes()}

Example:
  quorate-bench groups --groups 1,100`;

const worker = new URL('./worker.js', import.meta.url);

export const groupsCommand = defineMeasurement({
  name: 'groups',
  description: 'Measure the startup time, idle CPU time and memory of many groups.',
  notes,
  options: [
    comparedAlgorithmsOption(),
    option('--groups <list>', 'group counts to measure, each 1 to 4096', list(groupCount), '1,64,256,1000'),
    option('--idle <time>', 'how long to measure each idle cluster', time(100, 600_000), '5s'),
    option(
      '--clients <list>',
      'also measure throughput, with this many writes in flight across all groups',
      list(clientCount),
    ),
    option(
      '--duration <time>',
      'duration of each throughput run, and of its warm-up',
      time(100, 600_000),
      '4s',
    ),
  ],
  async measure(flags: GroupsFlags, onProgress) {
    const { idle: idleMs, clients = [], duration: durationMs } = flags;
    const plans = flags.algorithm.flatMap((algorithm) =>
      flags.groups.map((groups) => ({ algorithm, groups })),
    );
    const rows: GroupsRow[] = [];
    for (const plan of plans) {
      const algorithm = algorithmName(plan.algorithm);
      onProgress(rows.length / plans.length, `${algorithm}, ${plan.groups} groups`);
      const figures = await withTemporaryDirectory('groups', (directory) =>
        withProcess(worker, (child: CalledProcess<Requests>) =>
          child.ask('measure', { ...plan, idleMs, clients, durationMs, directory }),
        ),
      );
      rows.push({ algorithm, ...figures });
    }
    return { idleMs, rows };
  },
  expectedMs: ({ algorithm, groups, idle, clients = [], duration }) =>
    algorithm.length * groups.length * (calmMs + idle + clients.length * 2 * duration),
  tables: ({ rows }, { algorithm, clients }) => [
    groupsTable(rows),
    ...(clients === undefined ? [] : [loadsTable(rows)]),
    ...singleRunNoise(algorithm),
  ],
});
