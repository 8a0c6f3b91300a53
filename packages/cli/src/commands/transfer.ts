/** `quorate transfer`: moves the leadership of group 0 to a member, or that of all groups away from one. */
import type { Command } from 'commander';
import { counted, wrapped } from '../layout.ts';
import { print } from '../output.ts';
import { type ClientFlags, clientCommand, withCluster } from './client-command.ts';

const help = `
Needs the full secret. Without --away, other groups keep their leaders.

--away spreads the groups over the members that keep up, and fails if <node>
still leads one. The member keeps its vote, and may win a later election.

Examples:
  quorate transfer b
  quorate transfer --away c`;

export function addTransfer(program: Command): void {
  clientCommand(program, 'transfer')
    .description('Move leadership to a member, or away from it.')
    .argument('<node>', 'the member that is to lead the default group')
    .option('--away', 'move the leaders of all groups off <node> instead')
    .addHelpText('after', help)
    .action(async (node: string, flags: ClientFlags & { readonly away?: boolean }) => {
      if (flags.away) return transferAway(node, flags);
      await withCluster(flags, (cluster, limits) => cluster.transferLeadership(node, limits));
      print(flags, { leader: node }, wrapped(`${node} is the leader.`));
    });
}

async function transferAway(node: string, flags: ClientFlags): Promise<void> {
  const { observerOf } = await import('@quorate/cluster/monitoring/observer');
  const moved = await withCluster(flags, (cluster, limits) => observerOf(cluster).transferAway(node, limits));
  const shares = Array.from(moved, ([to, groups]) => `${counted(groups, 'group')} to ${to}`);
  const done = shares.length === 0 ? '' : `Moved ${shares.join(', ')}. `;
  print(flags, { away: node, moved: Object.fromEntries(moved) }, wrapped(`${done}${node} leads no group.`));
}
