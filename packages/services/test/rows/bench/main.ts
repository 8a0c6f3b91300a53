/** The benchmarks of actors in rows, and their checks at scale. They need a build and Linux, and start their own servers. */
import { resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { Site } from '../site.ts';
import { backlog } from './backlog.ts';
import { actorsIn10Gb, largeDatabase } from './large-database.ts';
import { cold, standby } from './rates.ts';
import { start, twenty } from './starts.ts';
import { steady } from './steady.ts';

function positive(text: string): number {
  if (!(Number(text) > 0)) throw new InvalidArgumentError('It must be a positive number.');
  return Number(text);
}

await using site = new Site();
const program = new Command('npx tsx packages/services/test/rows/bench/main.ts').description(
  'Each command prints its figures, and exits with 1 if one misses its goal.',
);
program
  .command('fill <folder>')
  .description('Create a large database. It needs 15 GB, which you have to remove.')
  .option('--actors <count>', 'their number', positive, actorsIn10Gb)
  .action(async (folder, { actors }) => void (await largeDatabase(site, resolve(folder), { count: actors })));
for (const [run, description] of [
  [start, 'Compare a start on it with one on an empty prefix.'],
  [twenty, 'Start twenty instances on it.'],
  [cold, 'Compare calls with transactions on it, with a slow disk. It needs a C compiler.'],
] as const)
  program
    .command(`${run.name} <folder>`)
    .description(description)
    .action((folder) => run(site, resolve(folder)));
program
  .command('standby')
  .description('Compare six instances with one, with a standby 40 ms away.')
  .action(() => standby(site));
program
  .command('backlog')
  .description('Work off due timers and expired keys while calls continue.')
  .option('--actors <count>', 'each has one timer and one key', positive, 1_000_000)
  .action(({ actors }) => backlog(site, actors));
program
  .command('steady')
  .description("Check that the tables and the database's work for a call level off.")
  .option('--minutes <count>', 'duration', positive, 20)
  .action(({ minutes }) => steady(site, minutes));
await program.parseAsync();
if (process.exitCode === 1) console.log('FAILED.');
