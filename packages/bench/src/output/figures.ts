/** The names, conditions and findings of runs, in the same words for the terminal and the HTML report. */

import { slowKindOf } from '../conditions/faults/slow-faults.ts';
import { nodeNames } from '../conditions/latency/link-options.ts';
import type { Account } from '../measurement/account.ts';
import { failedMs, latencyOf } from '../measurement/latencies.ts';
import { textBytesMin } from '../measurement/load/register-command.ts';
import { blindSpotMs, isOfDisk, longestOutageMs, outagesOf } from '../measurement/outages.ts';
import type {
  ConflictCounts,
  FaultRecord,
  LatencyByKind,
  Machine,
  MigrationRecord,
  RunResult,
  Variant,
  WriteAudit,
} from '../measurement/result.ts';
import { groupedBy } from '../measurement/samples.ts';
import {
  showElection,
  showLayout,
  showLinks,
  showStorage,
  showWarmUp,
} from '../measurement/settings-text.ts';
import { showBytes, showCount, showMs, showShare } from '../platform/numbers.ts';
import { showSwept } from '../runner/run/sweep.ts';
import { workloadDefault, workloadNamed } from '../workloads/kinds.ts';

type Load = Pick<RunResult, 'clients' | 'ratePerSecond'>;

export function showVerdict(verified: boolean | null): string {
  if (verified === null) return 'not checked';
  return verified ? 'yes' : 'NO';
}

/** What the verdicts of these runs say, such as `linearizable`; `verified` if that differs among them. */
export function showProperty(runs: readonly Pick<RunResult, 'workload'>[]): string {
  const [property, other] = new Set(runs.map(({ workload }) => workloadNamed(workload).property));
  return property !== undefined && other === undefined ? property : 'verified';
}

/** `raft`, or `multi-paxos, accept quorum 2`. */
export function showAlgorithm({
  algorithm,
  acceptQuorum,
}: Pick<RunResult, 'algorithm' | 'acceptQuorum'>): string {
  return acceptQuorum && !algorithm.includes(':accept-quorum=')
    ? `${algorithm}, accept quorum ${acceptQuorum}`
    : algorithm;
}

/** `raft`, with another workload than the default `raft kv`, and with shards `raft bank, 8 shards, span 2`. */
export function showRunName(run: RunResult): string {
  const { algorithm, acceptQuorum, workload = workloadDefault, shards, span, repeat } = run;
  const name = workload === workloadDefault ? algorithm : `${algorithm} ${workload}`;
  const which = repeat === undefined ? [] : [`repeat ${repeat}`];
  return [
    showAlgorithm({ algorithm: name, acceptQuorum }),
    ...showLayout({ shards, span }),
    ...showSwept(run),
    ...which,
  ].join(', ');
}

/** How to read a table of repeated runs; nothing without repeats. */
export function showRepeats(runs: readonly Variant[]): string[] {
  const repeats = runs.at(-1)?.repeat;
  if (repeats === undefined) return [];
  return [
    `medians of ${repeats} repeats; ± is the standard deviation of the throughput; counts of operations are sums, and a verdict is the worst`,
  ];
}

export function showAudit({ acknowledged, lost, doubled }: WriteAudit): string {
  return `${showCount(acknowledged)} writes acknowledged: ${lost} lost, ${doubled} doubled`;
}

/** The name of the row that each table of faults begins with. */
export const beforeFaultsName = 'before the first fault';

/** What the outages of a run were judged against. */
export function showUsualPause(usualPauseMs: number): string {
  return `usual pause ${showMs(usualPauseMs)} ms`;
}

/** `leader-kill b at 4.0 s: 287 ms`. */
export function showFault(fault: FaultRecord): string {
  return `${fault.kind} ${fault.target} at ${showMoment(fault.atMs)}: ${showOutages(fault)}`;
}

/** The outage that began with a fault, and a later one if that was the longest: `31.0 ms, then 208 ms from 2.6 s`. */
function showOutages(fault: FaultRecord): string {
  if (fault.firstAckAfterMs === null) return 'no acknowledgement after it';
  const outages = outagesOf(fault);
  const longestMs = longestOutageMs([fault]);
  const first = outages.find(({ atMs }) => atMs === fault.atMs);
  const longest = outages.find(({ durationMs }) => durationMs === longestMs);
  if (longest === undefined || longest === first) return showLongestOutage([fault]);
  const later = `${longestMs === null ? 'no acknowledgement' : showLongestOutage([fault])} from ${showMoment(longest.atMs)}`;
  return first === undefined ? later : `${showOutage(first.durationMs)}, then ${later}`;
}

/** `287 ms`, or `287 ms (disk)` if that outage was a pause of the disk. */
export function showLongestOutage(faults: readonly FaultRecord[]): string {
  const longestMs = longestOutageMs(faults);
  const isDisk = faults.flatMap(outagesOf).some((one) => one.durationMs === longestMs && isOfDisk(one));
  return `${showOutage(longestMs)}${isDisk ? ' (disk)' : ''}`;
}

export function showOutage(durationMs: number | null): string {
  if (durationMs === null) return 'never ended';
  return durationMs === 0 ? 'no gap' : `${showMs(durationMs)} ms`;
}

function showMoment(atMs: number): string {
  return `${(atMs / 1_000).toFixed(1)} s`;
}

/** `AMD EPYC, 2 cores, 7.6 GiB, linux x64, Node v20.20.2`. */
export function showMachine({ cpu, cores, memoryBytes, platform, node }: Machine): string {
  return `${cpu}, ${cores} ${cores === 1 ? 'core' : 'cores'}, ${showBytes(memoryBytes)}, ${platform}, Node ${node}`;
}

/** The conditions of a run in one line: `3 nodes · disk · 64 outstanding · 16 B values · ...`. */
export function showConditions(run: RunResult, load = showLoad(run)): string {
  const { workload = workloadDefault, replicas, preload } = run;
  return [
    ...(workload === workloadDefault ? [] : [workload]),
    `${run.nodes} ${run.nodes === 1 ? 'node' : 'nodes'}`,
    ...(run.processes === undefined ? [] : [`${run.processes} processes`]),
    ...showLayout({ replicas, preload }),
    ...(run.runningCluster ? ['running cluster'] : showStorage(run)),
    ...showLinks(run),
    ...(run.timeouts === undefined ? [] : [showElection(run.timeouts)]),
    load,
    ...(run.clientsAt ? [`from each of ${run.clientsAt.map(({ at }) => at).join(', ')}`] : []),
    showOperations(run),
    ...(run.leaseReads ? ['lease reads allowed'] : []),
    ...(run.spareFollowers ? ['spare followers'] : []),
    ...showHandOver(run),
    ...(run.spread && run.reads > 0 ? ['reads spread'] : []),
    ...(run.warmUpSeconds === undefined ? [] : [showWarmUp(run.warmUpSeconds)]),
    `${run.durationSeconds.toFixed(1)} s`,
    ...(workloadNamed(workload).hasHistory
      ? [run.recorded ? 'history recorded' : 'history not recorded']
      : []),
  ].join(' · ');
}

/** That it is off is said only where a member can be slower than the others. */
function showHandOver({ handOverWhenSlow, linkDelayMs, faults }: RunResult): string[] {
  if (handOverWhenSlow) return ['hand-over on'];
  const matters = linkDelayMs !== undefined || faults.some(({ kind }) => slowKindOf(kind) !== undefined);
  return handOverWhenSlow === false && matters ? ['hand-over off'] : [];
}

/** `16 B values · 1,000 keys · writes only`, or what the workload says of itself. */
export function showOperations(
  run: Pick<RunResult, 'workload' | 'payloadBytes' | 'keys' | 'zipf' | 'reads' | 'consistency'>,
): string {
  const choice = run.zipf === undefined ? '' : `, Zipfian ${run.zipf}`;
  const keys = `${showCount(run.keys)} ${run.keys === 1 ? 'key' : 'keys'}${choice}`;
  const reads =
    run.reads === 0 ? 'writes only' : `${+(run.reads * 100).toFixed(1)} % reads, ${run.consistency}`;
  return (
    workloadNamed(run.workload).describe?.(run) ?? [showPayload(run.payloadBytes), keys, reads].join(' · ')
  );
}

export type SplitLatency = Pick<RunResult, 'readLatencyMs' | 'writeLatencyMs'>;

/** Reads and writes take different paths, so the median of their mix describes neither. */
export function isMixed({ readLatencyMs, writeLatencyMs }: SplitLatency): boolean {
  return latencyOf(readLatencyMs, 'p50') !== null && latencyOf(writeLatencyMs, 'p50') !== null;
}

/** The slices of results up to 0.8.0 have only the mix. */
export function isSplitOverTime(run: RunResult): boolean {
  return isMixed(run) && run.slices.some(({ writes }) => writes);
}

export const kinds = ['write', 'read'] as const;
export type Kind = (typeof kinds)[number];

/** The figures that are shown for a mixed load, such as `write p50`. */
export const splitLatencies = kinds.flatMap((kind) =>
  (['p50', 'p99'] as const).map((percentile) => ({
    name: `${kind} ${percentile}`,
    of: (row: SplitLatency) => latencyOf(row[`${kind}LatencyMs`], percentile),
  })),
);

/** The same figures for a part of a run, such as a fault. */
export const splitPartLatencies = kinds.flatMap((kind) =>
  (['p50', 'p99'] as const).map((percentile) => ({
    name: `${kind} ${percentile}`,
    of: (part: LatencyByKind | undefined) => latencyOf(part?.[`${kind}s`], `${percentile}Ms`),
  })),
);

/** What a run adds to its figures, a line for each. */
export function findingsOf(run: RunResult): string[] {
  const { falseElections } = run;
  const { registerRatio, baseline, conflicts, migration, audit, faults, runningCluster, shards = 1 } = run;
  return [
    ...(registerRatio === undefined
      ? []
      : [`${showShare(registerRatio)} of the rate of the bare register machine`]),
    ...(baseline === undefined
      ? []
      : [`${showShare(baseline.ratio)} of the rate with ${showLayout(baseline).join(', ')}`]),
    ...(runningCluster && faults.length === 0 ? ['no outage was seen after the warm-up'] : []),
    ...(runningCluster?.keysRemoved ? [`the keys under ${runningCluster.prefix} were removed`] : []),
    ...leaderLines(run),
    ...(falseElections ? [`${falseElections} false ${falseElections === 1 ? 'election' : 'elections'}`] : []),
    ...conflictLines(conflicts),
    ...migrationLines(migration),
    ...(audit === undefined ? [] : [showAudit(audit)]),
    ...(shards > 1 && (faults.length > 0 || runningCluster)
      ? ['an acknowledgement of any shard ends a gap; one may have stalled for longer']
      : []),
  ];
}

/** It matters which node leads with a matrix of delays, and when the followers are not equally fit to lead. */
function leaderLines(run: RunResult): string[] {
  const { linkDelayMs, faults, runningCluster, clientsAt, leaders = [] } = run;
  const kinds = ['lagging-kill', 'quorum-loss', 'constrained-election', 'chained'];
  const matters =
    runningCluster !== undefined ||
    clientsAt !== undefined ||
    typeof linkDelayMs === 'object' ||
    faults.some(({ kind }) => kinds.includes(kind) || slowKindOf(kind) !== undefined);
  return matters && leaders.length > 0
    ? [`led by ${leaders.map((node) => showPlace(node, run.regions)).join(', then ')}`]
    : [];
}

export function showPlace(node: string, regions: RunResult['regions']): string {
  const region = regions?.[nodeNames.indexOf(node)];
  return region === undefined ? node : `${node} in ${region}`;
}

/** Puts the rows of different algorithms next to each other. @param partOf tells apart the rows of one run */
export function sideBySide<Row>(
  rows: readonly Row[],
  runOf: (row: Row) => RunResult,
  partOf: (row: Row) => string = () => '',
): Row[] {
  return groupedBy(rows, (row) => JSON.stringify([settingsOf(runOf(row)), partOf(row)])).flat();
}

/** Algorithms can be compared only in runs that agree in all of these. */
export function settingsOf(run: RunResult): string[] {
  return [run.workload ?? workloadDefault, ...showLayout(run), ...showSwept(run), showLoad(run)];
}

function conflictLines(conflicts: ConflictCounts | undefined): string[] {
  if (conflicts === undefined || conflicts.transactions === 0) return [];
  const { transactions, reruns } = conflicts;
  const each = (reruns / transactions).toFixed(2);
  return [`conflicts: ${showCount(reruns)} re-runs in ${showCount(transactions)} transactions, ${each} each`];
}

function migrationLines(migration: MigrationRecord | undefined): string[] {
  if (migration === undefined) return [];
  const { total, toNewNode, toOtherNodes } = migration.copies;
  const [calm, moving] = [
    latencyOf(migration.calmLatencyMs, 'p99'),
    latencyOf(migration.movingLatencyMs, 'p99'),
  ];
  const ratio =
    calm && moving && Number.isFinite(calm + moving) ? `: ${(moving / calm).toFixed(2)} times` : '';
  const shown = (ms: number | null): string => (ms === failedMs ? showMs(ms) : `${showMs(ms)} ms`);
  return [
    `the new node took ${toNewNode} of ${total} copies (${showShare(toNewNode / total)}) in ${showMs(migration.tookMs)} ms`,
    toOtherNodes === 0 ? 'no other copy moved' : `${toOtherNodes} moved to other nodes`,
    `p99 ${shown(calm)} before, ${shown(moving)} during the move${ratio}`,
  ];
}

/** What there is to say of the load of `failover` or `swap` beyond its table, indented. */
export function accountLines(account: Account): string[] {
  const { conflicts, migrations = [] } = account;
  const lines = [...conflictLines(conflicts), ...migrations.flatMap(migrationLines), ...notesOf(account)];
  return lines.map((line) => `  ${line}`);
}

/** `16 B values`, and of small ones how many bytes are really sent. */
export function showPayload(payloadBytes: number): string {
  const values = `${showBytes(payloadBytes)} values`;
  return payloadBytes < textBytesMin ? `${values}, sent as ${showBytes(textBytesMin)}` : values;
}

/** What there is to say of a run beyond its figures, a line for each. */
export function notesOf(
  run: Pick<
    RunResult,
    'verdictNote' | 'limitNote' | 'errors' | 'rejections' | 'queryRejections' | 'warnings'
  >,
): string[] {
  const { verdictNote, limitNote, errors, rejections = {}, queryRejections = {}, warnings } = run;
  const countsNote = (title: string, counts: RunResult['errors']): string[] => {
    const codes = Object.entries(counts).map(([code, count]) => `${showCount(count)} × ${code}`);
    return codes.length === 0 ? [] : [`${title}: ${codes.join(', ')}`];
  };
  return [
    ...(verdictNote === undefined ? [] : [verdictNote]),
    ...countsNote('operations that did not end well', errors),
    ...countsNote('of these, the state machine rejected', rejections),
    ...countsNote('queries to which the state machine had no answer', queryRejections),
    ...(limitNote === undefined ? [] : [limitNote]),
    ...warnings,
  ];
}

export function notesOfRun(run: RunResult): string[] {
  const intervalMs = blindSpotMs(run);
  const { faults, slowestSyncMs } = run;
  return [
    ...(intervalMs === undefined || faults.length === 0
      ? []
      : [`at this --rate, an outage can be missed or wrong by about ${showCount(intervalMs)} ms`]),
    ...(slowestSyncMs === undefined
      ? []
      : [`the disk paused: the slowest sync took ${showMs(slowestSyncMs)} ms`]),
    ...notesOf(run),
  ];
}

/** `64 outstanding`, or `5,000/s due, at most 64 outstanding`; of several runs `1, 64 outstanding`. */
export function showLoad({ clients, ratePerSecond }: Load, ...others: readonly Load[]): string {
  const counts = [...new Set([clients, ...others.map((load) => load.clients)])];
  const outstanding = `${counts.map(showCount).join(', ')} outstanding`;
  return ratePerSecond === null ? outstanding : `${showCount(ratePerSecond)}/s due, at most ${outstanding}`;
}
