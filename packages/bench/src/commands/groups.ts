/** `quorate-bench groups`: what it costs to have many groups on the same nodes. */

import { Command } from 'commander';
import { algorithmName, loadAlgorithmNames } from '../algorithm-names.ts';
import { measureGroups, plannedMs } from '../groups/measure-groups.ts';
import { type GroupsResult, type GroupsRow, groupsTable, loadsTable } from '../groups/result.ts';
import { describeContext } from '../machine.ts';
import { algorithmsOption, count, durationMs, listOf, option } from '../options.ts';
import { withProgress } from '../progress.ts';
import { showMachine } from '../report/figures.ts';
import { requireWritable, writeJsonFile } from '../result-file.ts';
import { print } from '../terminal/lines.ts';

interface GroupsFlags {
  readonly algorithm: string[];
  readonly groups: number[];
  readonly idle: number;
  readonly clients?: number[];
  readonly duration: number;
  readonly json?: string;
}

const groupCount = count(1, 4_096);

const notes = `
Each number of groups is measured on a fresh cluster of three nodes on disk, in
a process of its own: how long it takes to start, and until every group has a
leader and has acknowledged a first write; then one more write of each group,
all at once; and then, while nobody asks for anything, the messages between the
nodes, the CPU time, and the memory of the whole process. What a group costs in
memory is what it adds to the smallest cluster.

The disk is that of the temporary directory; TMPDIR names another place.

Exit code: 0 all is well; 2 wrong usage, or an error such as a full disk.`;

export function groupsCommand(): Command {
  return new Command('groups')
    .description(
      'Starts clusters of few and of many groups, on real threads and a real disk, and shows what they cost.',
    )
    .addOption(algorithmsOption())
    .addOption(
      option(
        '--groups <list>',
        'on each of three nodes, 1 to 4096',
        (name, text) => listOf(name, text, groupCount),
        '1,64,256,1000',
      ),
    )
    .addOption(
      option(
        '--idle <time>',
        'how long each is watched while it has nothing to do',
        (name, text) => durationMs(name, text, { min: 100, max: 600_000 }),
        '5s',
      ),
    )
    .addOption(
      option(
        '--clients <list>',
        'also measure the throughput, with so many writes outstanding in all groups together',
        (name, text) => listOf(name, text, count(1, 100_000)),
      ),
    )
    .addOption(
      option(
        '--duration <time>',
        'of each load, after a warm-up as long',
        (name, text) => durationMs(name, text, { min: 100, max: 600_000 }),
        '4s',
      ),
    )
    .option('--json <file>', 'write the whole result there')
    .addHelpText('after', notes)
    .action(run);
}

async function run(flags: GroupsFlags): Promise<void> {
  if (flags.json !== undefined) requireWritable('--json', flags.json);
  await loadAlgorithmNames(flags.algorithm);
  const context = describeContext(process.argv.slice(2));
  const plans = flags.algorithm.flatMap((algorithm) =>
    flags.groups.map((groups) => ({
      algorithm,
      groups,
      idleMs: flags.idle,
      clients: flags.clients ?? [],
      durationMs: flags.duration,
    })),
  );
  const rows: GroupsRow[] = [];
  const expectedMs = plans.reduce((sum, plan) => sum + plannedMs(plan), 0);
  await withProgress(
    async ({ update }) => {
      for (const plan of plans) {
        const algorithm = algorithmName(plan.algorithm);
        update(rows.length / plans.length, `${algorithm}, ${plan.groups} groups`);
        rows.push({ ...(await measureGroups(plan)), algorithm });
      }
    },
    { expectedMs },
  );
  const result: GroupsResult = { ...context, idleMs: flags.idle, rows };
  if (flags.json !== undefined) writeJsonFile(flags.json, result);
  print(showMachine(result.machine));
  print(groupsTable(rows));
  if (flags.clients !== undefined) print(loadsTable(rows));
}
