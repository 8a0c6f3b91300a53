/** `quorate split`. */
import type { Command } from 'commander';
import { field } from '../layout.ts';
import { type OutputFlags, print } from '../output.ts';

const help = `
The cluster has to be stopped. Its data is moved, so OUT has to be on the same
file system, and DIRECTORY can never be started again. If the command is
interrupted, run it again with the same arguments.

Move each directory OUT/NAME to its machine, and start it with "quorate serve"
and addresses in "nodes".

Example:
  quorate split ./data ./out`;

export function addSplit(program: Command): void {
  program
    .command('split')
    .description('Turn the directory of a cluster into one for each member.')
    .argument('<directory>', 'the directory of a cluster without addresses')
    .argument('<out>', 'a folder that is empty or does not exist')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', help)
    .action(async (directory: string, out: string, flags: OutputFlags) => {
      const { Cluster } = await import('@quorate/consensus');
      const summary = await Cluster.split(directory, out);
      print(flags, summary, [
        ...field('Cluster', summary.clusterId),
        ...Object.entries(summary.directories).flatMap(([name, path]) => field('Member', `${name}: ${path}`)),
      ]);
    });
}
