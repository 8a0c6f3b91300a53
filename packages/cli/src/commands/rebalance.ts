/** `quorate rebalance`: spreads the shards of the key-value store evenly over the members. */
import { CodedError } from '@quorate/core';
import type { Command } from 'commander';
import { hasKeyStore } from '../data/data-command.ts';
import { counted, field } from '../layout.ts';
import { print } from '../output.ts';
import { ProgressLine } from '../progress.ts';
import { type ClientFlags, clientCommand, withCluster } from './client-command.ts';

const help = `
Run it after you have added members, or after a lost member has come back. The
store keeps serving. If the command is interrupted, repeat it to continue. Files
are spread automatically. Needs the full secret.

Example:
  quorate members a,b,c,d,e
  quorate rebalance`;

export function addRebalance(program: Command): void {
  clientCommand(program, 'rebalance')
    .description('Spread the shards evenly over the members.')
    .addHelpText('after', help)
    .action(async (flags: ClientFlags) => {
      const result = await withCluster(flags, async (cluster, limits) => {
        const { Kv } = await import('@quorate/services');
        const members = (await cluster.members(limits)).map(({ name }) => name);
        let moved = 0;
        let holders: readonly string[] = [];
        // Opening a store that the app has not opened yet would fix its layout.
        if (await hasKeyStore(cluster, limits)) {
          await using kv = await Kv.open(cluster, limits);
          using line = new ProgressLine();
          const onProgress = (progress: { moved: number; total: number }): void => {
            moved = progress.moved;
            line.show('Moving shards', moved, progress.total);
          };
          await kv.rebalance({ ...limits, onProgress }).catch(reword);
          holders = (await kv.shards(limits)).flatMap((shard) => shard.members);
        }
        const counts = members.map((name) => [name, holders.filter((one) => one === name).length] as const);
        return { moved, replicas: Object.fromEntries(counts) };
      });
      const replicas = Object.entries(result.replicas).map(([name, count]) => `${count} on ${name}`);
      print(flags, result, [
        ...field('Moved', counted(result.moved, 'shard')),
        ...field('Replicas', replicas.join(', ')),
      ]);
    });
}

function reword(error: unknown): never {
  if (!(error instanceof CodedError)) throw error;
  throw new CodedError(error.code, error.message.replace('call rebalance()', 'run this'), error.details);
}
