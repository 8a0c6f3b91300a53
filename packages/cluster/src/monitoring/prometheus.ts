/** The metrics of a cluster in Prometheus's text format, whose units are seconds and bytes. */

import type { Traffic } from '@quorate/consensus/client/traffic';
import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { NodeMetrics, OperationMetrics } from '@quorate/consensus/format/node-message';
import type { App } from '../app/app.ts';
import { environmentOf } from '../groups/environment.ts';
import type { MetricFamily } from '../groups/metric-family.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import { actorMetrics, actorTotalsOf, shownNameOf } from './actor-groups.ts';
import type { ClusterMetrics, Verdicts } from './cluster-monitor.ts';
import { observerOf } from './observer.ts';
import { runMetrics } from './troubled-runs.ts';

type Labels = Readonly<Record<string, string>>;
type Sample = MetricFamily['samples'][number];

/** The metrics of the libraries. Most need a quorum, and are left out without one. */
export async function librariesText(
  cluster: ActorSource,
  { registry, connection, traffic, measures: ofProcess }: App,
  options: CallOptions & { readonly timeoutMs: number },
): Promise<string> {
  const measures = registry.all('metrics');
  // It is read first, because its quantiles cover only the last seconds.
  const calls = actorCallsText(traffic, cluster.clock.nowMs());
  if (measures.size === 0) return calls;
  const deadlineMs = cluster.clock.nowMs() + options.timeoutMs;
  const own = Array.from(ofProcess, (measure) => measure(options).catch(() => []));
  const existing = await connection.named.refresh(options).catch(() => []);
  const rest = { ...options, timeoutMs: Math.max(1, deadlineMs - cluster.clock.nowMs()) };
  const ofApp = existing.filter(({ key }) => !registry.all('stateMachine').has(key));
  const { rowCatalog } = environmentOf(cluster);
  const measured = await Promise.allSettled([
    ...own,
    ...existing.map(({ name }) => measures.get(name)?.(cluster, rest)),
    Promise.all([
      actorTotalsOf(ofApp, observerOf(cluster), rest.timeoutMs),
      rowCatalog?.totals(rest).catch(() => []) ?? [],
      rowCatalog?.troubledRuns(rest).catch(() => []) ?? [],
    ]).then(([ofLog, ofRows, runsInRows]) => [
      ...actorMetrics(
        new Map([...ofLog, ...ofRows.map(([listed, totals]) => [shownNameOf(listed), totals] as const)]),
      ),
      ...runMetrics([
        ...[...ofLog.values()].flatMap(({ troubledRuns }) => troubledRuns ?? []),
        ...runsInRows,
      ]),
    ]),
  ]);
  return measured
    .flatMap((result) => (result.status === 'fulfilled' ? (result.value ?? []) : []))
    .map(({ name, type, help, samples }) => family(name, type, help, samples))
    .concat(calls)
    .join('');
}

/** The verdicts and the free space, which the shipped alerts need. */
export function healthText({ health, isReady, disk }: Verdicts): string {
  const { status, failuresTolerated, missingCopies = 0, entriesBehind = {}, clockSkewMs = {} } = health;
  const gauge = (name: string, help: string, value: number | boolean | undefined): string =>
    value === undefined ? '' : family(name, 'gauge', help, [[{}, Number(value)]]);
  const behind = Object.entries(entriesBehind).map(([node, count]): Sample => [{ node }, count]);
  const skews = Object.entries(clockSkewMs).map(([node, ms]): Sample => [{ node }, ms / 1_000]);
  return [
    gauge('available', 'Whether every group can commit, as this process sees it.', status !== 'unavailable'),
    gauge('healthy', 'Whether the health is ok, as this process sees it.', status === 'ok'),
    gauge('failures_tolerated', 'Members that may still fail.', failuresTolerated),
    gauge('missing_copies', 'Missing replicas of groups and copies of blocks.', missingCopies),
    family('entries_behind', 'gauge', 'Entries that a lagging member has yet to apply.', behind),
    family('clock_skew_seconds', 'gauge', 'How far a wrong clock is ahead.', skews),
    gauge('ready', 'Whether the nodes of this process have caught up and vote.', isReady),
    gauge('disk_size_bytes', 'Size of the file system with the data.', disk?.totalBytes),
    gauge('disk_free_bytes', 'Free space on it.', disk?.freeBytes),
  ].join('');
}

function actorCallsText({ actorCalls }: Traffic, nowMs: number): string {
  const samples = [...actorCalls].flatMap(([definition, byMethod]) =>
    [...byMethod].flatMap(([method, meter]) => {
      const calls = meter.read(nowMs);
      return calls.total === 0 ? [] : summary({ definition, method }, calls);
    }),
  );
  const help = 'Calls of durable actors by this process, including their waits.';
  return samples.length === 0 ? '' : family('actor_call_duration_seconds', 'summary', help, samples);
}

/**
 * Formats the result of `Cluster.metrics` for Prometheus. Serve it with the content type `text/plain; version=0.0.4`.
 *
 * @example
 * ```ts
 * const text = prometheusText(await cluster.metrics());
 * ```
 */
export function prometheusText(metrics: ClusterMetrics): string {
  const nodes = Object.entries(metrics.nodes);
  const one = (value: number): Sample[] => [[{}, value]];
  const byNode = (pick: (node: NodeMetrics) => number | undefined): Sample[] =>
    nodes.flatMap(([node, numbers]): Sample[] => {
      const value = pick(numbers);
      return value === undefined ? [] : [[{ node }, value]];
    });
  const expiry = byNode(({ certificateExpiresAtMs: atMs }) => atMs && atMs / 1_000);
  const roundTrips = byNode(({ quorumRoundTripMs: ms }) => ms && ms / 1_000);
  const up = Object.entries(metrics.up).map(([node, value]): Sample => [{ node }, value]);
  const syncs = nodes.flatMap(([node, { syncs }]) => summary({ node }, syncs));
  const denied = byNode((node) => node.deniedRequests);
  const gauges: readonly (readonly [name: string, help: string, samples: Sample[]])[] = [
    ['commands_queued', 'Commands that were not sent yet.', one(metrics.commandsQueued)],
    ['commands_in_flight', 'Commands that were not answered yet.', one(metrics.commandsInFlight)],
    ['node_up', 'Whether the node has answered.', up],
    ['node_replicas', 'Replicas on the node.', byNode((node) => node.replicas)],
    ['node_leaders', 'Groups that the node leads.', byNode((node) => node.leaders)],
    ['node_failed_replicas', 'Replicas that have stopped.', byNode((node) => node.failedReplicas)],
    ['node_applied_commands', 'Commands in the states of the node.', byNode((node) => node.appliedCommands)],
    ['node_mailbox_messages', 'Messages that wait for replicas.', byNode((node) => node.mailboxDepth)],
    ['node_unapplied_bytes', 'Committed and not applied.', byNode((node) => node.unappliedBytes)],
    ['node_unsynced_bytes', 'Appended and not durable.', byNode((node) => node.unsyncedBytes)],
    ['node_syncing_seconds', 'Age of the write in progress.', byNode((node) => node.syncingForMs / 1_000)],
    ['node_database_bytes', 'Pages of SQL and actors.', byNode((node) => node.databaseBytes)],
    ['node_database_unsaved_bytes', 'Changed pages in memory.', byNode((node) => node.databaseUnsavedBytes)],
    ['node_unheard_members', 'Members that the node does not hear.', byNode((node) => node.unheardMembers)],
    ['quorum_round_trip_seconds', 'The time in which the node reaches a majority.', roundTrips],
    ['node_certificate_expiry_timestamp_seconds', 'When the certificate chain expires.', expiry],
    ['node_certificate_expiring', 'Whether renewal is overdue.', byNode((node) => node.certificateExpiring)],
  ];
  return [
    family('commands_total', 'counter', 'Commands that were answered.', one(metrics.commands.total)),
    family('reads_total', 'counter', 'Reads that were answered.', one(metrics.reads.total)),
    family('elections_total', 'counter', 'New leaders of groups.', one(metrics.elections)),
    family('node_starts_total', 'counter', 'Nodes that were restarted or added.', one(metrics.nodeStarts)),
    family('command_duration_seconds', 'summary', 'Latency of commands.', summary({}, metrics.commands)),
    family('read_duration_seconds', 'summary', 'Latency of reads.', summary({}, metrics.reads)),
    family('node_sync_duration_seconds', 'summary', 'Writes to the log, with their sync.', syncs),
    denied.length > 0 ? family('node_denied_requests_total', 'counter', 'Denied to clients.', denied) : '',
    ...gauges.map(([name, help, samples]) => family(name, 'gauge', help, samples)),
  ].join('');
}

function summary(labels: Labels, { total, totalMs, perSecond, latencyMs }: OperationMetrics): Sample[] {
  // By convention a quantile of no observations is NaN.
  const seconds = (ms: number): number => (perSecond === 0 ? Number.NaN : ms / 1_000);
  return [
    [{ ...labels, quantile: '0.5' }, seconds(latencyMs.p50)],
    [{ ...labels, quantile: '0.99' }, seconds(latencyMs.p99)],
    [{ ...labels, quantile: '1' }, seconds(latencyMs.max)],
    [labels, totalMs / 1_000, '_sum'],
    [labels, total, '_count'],
  ];
}

function family(name: string, type: string, help: string, samples: readonly Sample[]): string {
  const lines = samples.map(([labels, value, suffix = '']) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
    return `quorate_${name}${suffix}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}\n`;
  });
  return `# HELP quorate_${name} ${help}\n# TYPE quorate_${name} ${type}\n${lines.join('')}`;
}

function escaped(label: string): string {
  return label.replaceAll(/["\\\n]/g, (char) => (char === '\n' ? '\\n' : `\\${char}`));
}
