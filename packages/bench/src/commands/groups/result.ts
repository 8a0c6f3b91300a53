/** The result of `groups`: its shape in `--json` (fields are added, never renamed), and its table. */

import type { ResultContext } from '../../measurement/result.ts';
import { algorithmColumn } from '../../output/terminal/run-tables.ts';
import { absent, showBytes, showCount, showMs, showShare } from '../../platform/numbers.ts';
import { type Column, figure, renderTable } from '../../platform/table.ts';

/** After this time without requests every group is quiesced, and the idle figures are taken. */
export const calmMs = 3_000;

/** What a number of groups costs on three nodes. CPU time is that of the whole process: nodes, disks and client. */
export interface GroupsRow {
  readonly algorithm: string;
  readonly groups: number;
  /** From the start of the cluster until every node had opened every group. */
  readonly startMs: number;
  /** From then on, until each group had elected its leader and acknowledged a first write. */
  readonly firstWritesMs: number;
  /** CPU time of the start and the first writes. */
  readonly cpuMs: number;
  /** How long one more write of each group took, all at once. */
  readonly writesMs: number;
  /** Between the nodes, while there were no requests. */
  readonly idleMessagesPerSecond: number;
  /** CPU time without requests, as a share of one core. */
  readonly idleCpuShare: number;
  readonly residentBytes: number;
  readonly loads: readonly GroupsLoad[];
}

/** Of all groups together. */
export interface GroupsLoad {
  readonly clients: number;
  readonly writesPerSecond: number;
}

export interface GroupsResult extends ResultContext {
  readonly idleMs: number;
  readonly rows: readonly GroupsRow[];
}

const nameColumns: readonly Column<GroupsRow>[] = [
  algorithmColumn,
  figure('groups', ({ groups }) => showCount(groups)),
];

/** A table of what it takes to start and to write, and one of what idle groups cost. */
export function groupsTable(rows: readonly GroupsRow[]): string {
  const busy: readonly Column<GroupsRow>[] = [
    figure('start ms', ({ startMs }) => showMs(startMs)),
    figure('first writes ms', ({ firstWritesMs }) => showMs(firstWritesMs)),
    figure('CPU ms', ({ cpuMs }) => showMs(cpuMs)),
    figure('a write each ms', ({ writesMs }) => showMs(writesMs)),
  ];
  const idle: readonly Column<GroupsRow>[] = [
    figure('idle messages/s', (row) => showCount(row.idleMessagesPerSecond)),
    figure('idle CPU', ({ idleCpuShare }) => showShare(idleCpuShare)),
    figure('memory', ({ residentBytes }) => showBytes(residentBytes)),
    figure('a group', (row) => memoryOfOne(row, rows)),
  ];
  return [busy, idle].map((columns) => renderTable(nameColumns, columns, rows)).join('\n');
}

export function loadsTable(rows: readonly GroupsRow[]): string {
  const lines = rows.flatMap((row) => {
    const fewest = ratesOf(fewestLike(row, rows));
    return ratesOf(row).map((rate, at) => ({ ...row, ...rate, fewest: fewest[at] ?? rate }));
  });
  type Line = (typeof lines)[number];
  const clients: Column<Line> = figure('clients', (line) => line.clients);
  const columns: readonly Column<Line>[] = [
    figure('writes/s', ({ writesPerSecond }) => showCount(writesPerSecond)),
    figure('of the fewest groups', (line) => showShare(line.writesPerSecond / line.fewest.writesPerSecond)),
  ];
  return renderTable([...nameColumns, clients], columns, lines);
}

/** Of each load, and of the best of several: few groups and many are at their fastest under different loads. */
function ratesOf({ loads }: GroupsRow): { clients: string; writesPerSecond: number }[] {
  const rates = loads.map(({ clients, writesPerSecond }) => ({
    clients: showCount(clients),
    writesPerSecond,
  }));
  const writesPerSecond = Math.max(...loads.map((load) => load.writesPerSecond));
  return loads.length > 1 ? [...rates, { clients: 'best', writesPerSecond }] : rates;
}

function fewestLike(row: GroupsRow, rows: readonly GroupsRow[]): GroupsRow {
  return rows.reduce(
    (least, one) => (one.algorithm === row.algorithm && one.groups < least.groups ? one : least),
    row,
  );
}

/** The memory that each group added, compared with the fewest groups of the same algorithm. */
function memoryOfOne(row: GroupsRow, rows: readonly GroupsRow[]): string {
  const least = fewestLike(row, rows);
  if (row.groups === least.groups) return absent;
  const bytes = (row.residentBytes - least.residentBytes) / (row.groups - least.groups);
  return showBytes(Math.max(0, Math.round(bytes / 1_024) * 1_024));
}
