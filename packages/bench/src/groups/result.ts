/** The result of `groups`: its shape in `--json` (fields are added, never renamed), and its table. */
import { absent, showBytes, showCount, showMs, showShare } from '../report/figures.ts';
import type { ResultContext } from '../result.ts';
import { type Column, renderTable } from '../terminal/table.ts';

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
  { head: 'algorithm', align: 'left', cell: ({ algorithm }) => algorithm },
  { head: 'groups', align: 'right', cell: ({ groups }) => showCount(groups) },
];

/** A table of what it takes to start and to write, and one of what idle groups cost. */
export function groupsTable(rows: readonly GroupsRow[]): string {
  const busy: readonly Column<GroupsRow>[] = [
    { head: 'start ms', align: 'right', cell: ({ startMs }) => showMs(startMs) },
    { head: 'first writes ms', align: 'right', cell: ({ firstWritesMs }) => showMs(firstWritesMs) },
    { head: 'CPU ms', align: 'right', cell: ({ cpuMs }) => showMs(cpuMs) },
    { head: 'a write each ms', align: 'right', cell: ({ writesMs }) => showMs(writesMs) },
  ];
  const idle: readonly Column<GroupsRow>[] = [
    { head: 'idle messages/s', align: 'right', cell: (row) => showCount(row.idleMessagesPerSecond) },
    { head: 'idle CPU', align: 'right', cell: ({ idleCpuShare }) => showShare(idleCpuShare) },
    { head: 'memory', align: 'right', cell: ({ residentBytes }) => showBytes(residentBytes) },
    { head: 'a group', align: 'right', cell: (row) => memoryOfOne(row, rows) },
  ];
  return [busy, idle].map((columns) => renderTable(nameColumns, columns, rows)).join('\n');
}

export function loadsTable(rows: readonly GroupsRow[]): string {
  const lines = rows.flatMap((row) => {
    const fewest = ratesOf(fewestLike(row, rows));
    return ratesOf(row).map((rate, at) => ({ ...row, ...rate, fewest: fewest[at] ?? rate }));
  });
  type Line = (typeof lines)[number];
  const clients: Column<Line> = { head: 'clients', align: 'right', cell: (line) => line.clients };
  const columns: readonly Column<Line>[] = [
    { head: 'writes/s', align: 'right', cell: ({ writesPerSecond }) => showCount(writesPerSecond) },
    {
      head: 'of the fewest groups',
      align: 'right',
      cell: (line) => showShare(line.writesPerSecond / line.fewest.writesPerSecond),
    },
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
