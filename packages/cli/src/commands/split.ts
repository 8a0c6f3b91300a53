/** `quorate split`. */

import type { Command } from 'commander';
import { field } from '../layout.ts';
import { print } from '../output.ts';
import { directoryAndOut, type StoredFlags, storedCommand } from './stored-target.ts';

const help = `
The cluster has to be stopped. Its data is moved, so OUT has to be on the same
file system, and DIRECTORY can never be started again. If the command is
interrupted, run it again with the same arguments.

Move each directory OUT/NAME to its machine, and start it with "quorate serve"
and addresses in "nodes".

Example:
  quorate split ./data ./out`;

export function addSplit(program: Command): void {
  storedCommand(program, 'split')
    .description('Turn the directory of a cluster into one for each member.')
    .usage('[options] [directory] <out>')
    .argument('[directory]', 'the directory of a cluster without addresses')
    .argument('[out]', 'a folder that is empty or does not exist')
    .addHelpText('after', help)
    .action(async (first: string | undefined, second: string | undefined, flags: StoredFlags) => {
      const [directory, out] = await directoryAndOut(first, second, flags);
      const { Cluster } = await import('@quorate/cluster');
      const summary = await Cluster.split(directory, out);
      print(flags, summary, [
        ...field('Cluster', summary.clusterId),
        ...Object.entries(summary.directories).flatMap(([name, path]) => field('Member', `${name}: ${path}`)),
      ]);
    });
}
