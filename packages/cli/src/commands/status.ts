/** `quorate status`: the members of a running cluster, and its health. */
import type { ClusterHealth, ClusterStatus } from '@quorate/consensus';
import type { Command } from 'commander';
import { field, table } from '../layout.ts';
import { print } from '../output.ts';
import { type ClientFlags, clientCommand, withCluster } from './client-command.ts';

const help = `
Finds the cluster by the addresses in the file, or else by its directory. The
client secret is enough; QUORATE_SECRET takes precedence over the file.

Exit code:
  0  the health is ok
  1  the cluster is degraded or unavailable, or cannot be reached
  2  the usage or the file is invalid

Examples:
  quorate status
  quorate status --config /etc/quorate/quorate.json --json`;

/** Longer than an election with the default timeouts. A healthy cluster answers at once. */
const healthMsMax = 3_000;
/** Connecting to a cluster without a quorum may use up `--timeout`, and then no node would have time to answer. */
const healthMsMin = 500;

export function addStatus(program: Command): void {
  clientCommand(program, 'status')
    .description('Show the members of a running cluster, and its health.')
    .addHelpText('after', help)
    .action(async (flags: ClientFlags) => {
      const report = await withCluster(flags, async (cluster, { timeoutMs = healthMsMax, signal }) => {
        const withinMs = Math.max(healthMsMin, Math.min(timeoutMs, healthMsMax));
        const health = await cluster.health({ timeoutMs: withinMs, signal });
        return { health, ...cluster.status() };
      });
      print(flags, report, statusLines(report));
      if (report.health.status !== 'ok') process.exitCode = 1;
    });
}

export function statusLines(report: ClusterStatus & { readonly health: ClusterHealth }): string[] {
  const { health, leader, epoch, algorithm, members, nodes } = report;
  const rows = Object.entries(nodes).map(([node, { address, role, term, commitIndex, appliedIndex }]) => {
    const isKnown = !['unreachable', 'down', 'starting'].includes(role);
    const numbers = [term, commitIndex, appliedIndex].map((number) => (isKnown ? number : '-'));
    return [address === undefined ? node : `${node} at ${address}`, role, ...numbers];
  });
  return [
    ...field('Health', health.status),
    ...field('Leader', leader ?? 'none'),
    ...field('Epoch', `${epoch}: ${algorithm} on ${members.join(', ')}`),
    '',
    ...table([['node', 'role', 'term', 'committed', 'applied'], ...rows]),
    ...(health.problems.length === 0 ? [] : ['']),
    ...health.problems.flatMap((problem) => field('Problem', problem)),
  ];
}
