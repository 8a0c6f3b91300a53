/** Results as CSV (RFC 4180), with one row for each run or compared figure. Columns are added, never renamed. */

import { printable } from '@quorate/core';
import { failedMs, latencyOf } from '../measurement/latencies.ts';
import { longestOutageMs, outagesOf } from '../measurement/outages.ts';
import type { BenchResult, RunResult } from '../measurement/result.ts';
import { simulatedNote } from '../measurement/settings-text.ts';
import { failed } from '../platform/numbers.ts';
import { workloadDefault } from '../workloads/kinds.ts';
import type { Comparison } from './compare/comparison.ts';
import { splitLatencies, splitPartLatencies } from './figures.ts';
import { runsWithTimeouts, seedOf } from './setup.ts';
import { endless } from './spread.ts';

type Cell = string | number | boolean | null | undefined;

/** @param rows all with the same keys, which become the header */
export function csvText(rows: readonly Readonly<Record<string, Cell>>[]): string {
  const header = Object.keys(rows[0] ?? {});
  const lines = [header, ...rows.map((row) => header.map((name) => row[name]))];
  return lines.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('');
}

/**
 * A spreadsheet evaluates text that begins with a sign, even in quotes, unless an apostrophe precedes it. In some locales
 * it splits a line at semicolons instead of commas, so the text after a semicolon can begin a cell too.
 */
function csvCell(cell: Cell): string {
  if (typeof cell !== 'string') return plain(cell);
  const text = printable(cell).replaceAll(/(?<=^|;)(?=[\s"]*[=+\-@])/g, "'");
  return /[",;]|^\s|\s$/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function plain(cell: Cell): string {
  return cell === failedMs ? failed : String(cell ?? '');
}

function listed(cells: readonly Cell[]): string {
  return cells.map(plain).join(' ');
}

export function runsCsv(result: BenchResult): string {
  const { seed, commit, startedAt } = result;
  return csvText(
    runsWithTimeouts(result).map((run) => ({
      ...conditionCells(run),
      ...figureCells(run),
      seed: seedOf(run, seed),
      commit,
      started_at: startedAt,
      simulated: run.simulated?.note,
      sync_ms: run.simulated?.syncMs,
      ...splitCells('', splitLatencies, (of) => of(run)),
      lease_reads: run.leaseReads,
      spare_followers: run.spareFollowers,
      ...breakdownCells(run),
      hand_over: run.handOverWhenSlow,
      ...beforeFaultsCells(run),
      election_timeout_ms: run.timeouts?.electionTimeoutMs.join('-'),
      heartbeat_ms: run.timeouts?.heartbeatMs,
      jitter_ms: run.jitterMs,
      loss: run.loss,
      regions: run.regions?.join(' '),
      zipf: run.zipf,
      false_elections: run.falseElections,
      ...outageCells(run),
      ...kindCells(run),
    })),
  );
}

function conditionCells(run: RunResult): Record<string, Cell> {
  const { linkDelayMs: delay = 0, swept = {} } = run;
  return {
    algorithm: run.algorithm,
    accept_quorum: run.acceptQuorum,
    workload: run.workload ?? workloadDefault,
    repeat: run.repeat ?? 1,
    swept: Object.entries(swept)
      .map((entry) => entry.join('='))
      .join(' '),
    nodes: run.nodes,
    processes: run.processes ?? 1,
    shards: run.shards,
    replicas: run.replicas,
    span: run.span,
    preload: run.preload,
    storage: run.storage,
    link_delay_ms: typeof delay === 'number' ? delay : delay.map((row) => row.join(' ')).join(';'),
    clients: run.clients,
    rate_per_second: run.ratePerSecond,
    payload_bytes: run.payloadBytes,
    keys: run.keys,
    reads: run.reads,
    cas: run.compareAndSets,
    consistency: run.consistency,
    spread: run.spread ?? false,
    faults: run.faults.map(({ kind }) => kind).join('+'),
    warm_up_seconds: run.warmUpSeconds,
    duration_seconds: run.durationSeconds,
  };
}

function figureCells(run: RunResult): Record<string, Cell> {
  const { latencyMs, cost, faults } = run;
  return {
    ...run.operations,
    ok_per_second: run.throughputPerSecond,
    p50_ms: latencyOf(latencyMs, 'p50'),
    p90_ms: latencyOf(latencyMs, 'p90'),
    p99_ms: latencyOf(latencyMs, 'p99'),
    p999_ms: latencyOf(latencyMs, 'p999'),
    max_ms: latencyOf(latencyMs, 'max'),
    cpu_us_per_op: run.cpuMicrosecondsPerOperation,
    messages_per_op: cost?.messages,
    bytes_per_op: cost?.bytes,
    syncs_per_op: cost?.syncs,
    longest_gap_ms: faults.length > 0 ? longestOutageMs(faults) : null,
    leaders: run.leaders?.join(' '),
    limit_ratio: run.limitRatio,
    verified: run.verified,
  };
}

/** Each cell has a value for each fault or client, separated by spaces. */
function breakdownCells({ faults, clientsAt = [] }: RunResult): Record<string, Cell> {
  return {
    during_ok_per_second: faults.map(({ during }) => during?.throughputPerSecond).join(' '),
    during_p50_ms: listed(faults.map(({ during }) => latencyOf(during, 'p50Ms'))),
    during_p99_ms: listed(faults.map(({ during }) => latencyOf(during, 'p99Ms'))),
    clients_at: clientsAt.map(({ at }) => at).join(' '),
    clients_p50_ms: listed(clientsAt.map(({ latencyMs }) => latencyOf(latencyMs, 'p50'))),
    clients_p99_ms: listed(clientsAt.map(({ latencyMs }) => latencyOf(latencyMs, 'p99'))),
  };
}

function beforeFaultsCells({ beforeFaults }: RunResult): Record<string, Cell> {
  return {
    before_ok_per_second: beforeFaults?.throughputPerSecond,
    before_p50_ms: latencyOf(beforeFaults, 'p50Ms'),
    before_p99_ms: latencyOf(beforeFaults, 'p99Ms'),
  };
}

/** Each cell has a value for each outage. A fault can cause several, or none. */
function outageCells({ faults }: RunResult): Record<string, Cell> {
  const outages = faults.flatMap((fault, at) => outagesOf(fault).map((one) => ({ ...one, fault: at + 1 })));
  return {
    outages_ms: listed(outages.map(({ durationMs }) => durationMs ?? endless)),
    outages_at_ms: listed(outages.map(({ atMs }) => atMs)),
    outages_fault: listed(outages.map(({ fault }) => fault)),
  };
}

function kindCells({ beforeFaults, faults, clientsAt = [] }: RunResult): Record<string, Cell> {
  return {
    ...splitCells('before_', splitPartLatencies, (of) => of(beforeFaults)),
    ...splitCells('during_', splitPartLatencies, (of) => listed(faults.map(({ during }) => of(during)))),
    ...splitCells('affected_', splitPartLatencies, (of) =>
      listed(faults.map(({ affected }) => of(affected))),
    ),
    affected_ok_per_second: listed(faults.map(({ affected }) => affected?.throughputPerSecond)),
    affected_longest_ms: listed(faults.map(({ affected }) => affected?.longestWaitMs)),
    affected_stalled: listed(faults.map(({ affected }) => affected?.stalled)),
    ...splitCells('clients_', splitLatencies, (of) => listed(clientsAt.map(of))),
  };
}

/** A cell such as `before_write_p50_ms` for each kind and percentile. */
function splitCells<Figure>(
  prefix: string,
  latencies: readonly { readonly name: string; readonly of: Figure }[],
  cellOf: (of: Figure) => Cell,
): Record<string, Cell> {
  return Object.fromEntries(
    latencies.map(({ name, of }) => [`${prefix}${name.replace(' ', '_')}_ms`, cellOf(of)]),
  );
}

export function comparisonCsv({ pairs, caveats }: Comparison): string {
  return csvText(
    pairs.flatMap((pair) =>
      pair.figures.map(({ figure, ratio, interval, p, change, ...sides }) => ({
        pair: pair.name,
        figure,
        runs_a: pair.a.runs,
        runs_b: pair.b.runs,
        a: latencyOf(sides, 'a'),
        b: latencyOf(sides, 'b'),
        ratio,
        ratio_low: interval?.[0],
        ratio_high: interval?.[1],
        p,
        change,
        simulated: caveats.find((caveat) => caveat === simulatedNote),
      })),
    ),
  );
}
