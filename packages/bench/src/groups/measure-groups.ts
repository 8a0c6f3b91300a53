/**
 * Measures what a number of groups costs, on a new cluster in a process of its own: the memory of an earlier
 * measurement would count otherwise.
 */
import { fork } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster } from '@quorate/consensus';
import { CodedError, errorToData, systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { undoOnInterrupt, withStarted, withTemporaryDirectory } from '../cleanup.ts';
import { distinctTexts } from '../load/register-command.ts';
import type registers from '../load/register-machine.ts';
import { killIfLeft } from '../watchdog.ts';
import type { GroupsLoad, GroupsRow } from './result.ts';
import { writeMsMax, writeToAll } from './write-to-all.ts';

interface GroupsOptions {
  readonly algorithm: string;
  readonly groups: number;
  /** How long the cluster is watched without requests. */
  readonly idleMs: number;
  /** For each load, how many writes are outstanding in all groups together. */
  readonly clients: readonly number[];
  readonly durationMs: number;
}

/** What the child process sends, once. */
type Report = { readonly row: GroupsRow } | { readonly error: ReturnType<typeof errorToData> };

/** After this time without requests every group is quiesced. */
const calmMs = 3_000;

/** How long a measurement takes beside its start. */
export function plannedMs({ idleMs, clients, durationMs }: GroupsOptions): number {
  return calmMs + idleMs + clients.length * 2 * durationMs;
}

/** @throws CodedError whatever keeps the cluster from starting, or a group from answering */
export async function measureGroups(options: GroupsOptions): Promise<GroupsRow> {
  const child = fork(fileURLToPath(import.meta.url), [JSON.stringify(options)]);
  killIfLeft(child);
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const release = undoOnInterrupt(() => {
    child.kill();
    return exited;
  });
  try {
    const report = await new Promise<Report>((resolve, reject) => {
      child.once('message', (message) => resolve(message as Report));
      child.once('error', reject);
      child.once('exit', (code) =>
        reject(new CodedError('ERR_STOPPED', `the measuring process exited with ${code}`, {})),
      );
    });
    if ('row' in report) return report.row;
    throw new CodedError('ERR_NO_QUORUM', report.error.message, { code: report.error.code });
  } finally {
    release();
  }
}

/** Measures in this process. */
async function measureHere({
  algorithm,
  groups,
  idleMs,
  clients,
  durationMs,
}: GroupsOptions): Promise<GroupsRow> {
  return withTemporaryDirectory('groups', (directory) => {
    const stateMachine = new URL('../load/register-machine.js', import.meta.url);
    const storage = { directory: join(directory, 'cluster') };
    const begun = { ms: systemClock.nowMs(), cpuMs: cpuMs() };
    return withStarted(
      Cluster.start<typeof registers>({ algorithm, groups, nodes: 3, storage, stateMachine }),
      (cluster) => cluster.stop(),
      async (cluster) => {
        const startMs = systemClock.nowMs() - begun.ms;
        const firstWritesMs = await writeToEach(cluster, groups);
        const startCpuMs = cpuMs() - begun.cpuMs;
        const writesMs = await writeToEach(cluster, groups);
        await pause(systemClock, calmMs);
        const idle = await watchIdle(cluster, idleMs);
        const residentBytes = process.memoryUsage().rss;
        const loads: GroupsLoad[] = [];
        for (const count of clients)
          loads.push(await writeToAll(cluster, { groups, clients: count, durationMs }));
        return {
          algorithm,
          groups,
          startMs,
          firstWritesMs,
          cpuMs: startCpuMs,
          writesMs,
          ...idle,
          residentBytes,
          loads,
        };
      },
    );
  });
}

/** @returns how long it took until the last of them was acknowledged */
async function writeToEach(cluster: Cluster<typeof registers>, groups: number): Promise<number> {
  const write = distinctTexts(16)(0, 0);
  const sinceMs = systemClock.nowMs();
  await Promise.all(
    Array.from({ length: groups }, (_, group) =>
      cluster.group(group).propose(write, { timeoutMs: writeMsMax }),
    ),
  );
  return systemClock.nowMs() - sinceMs;
}

async function watchIdle(
  cluster: Cluster<typeof registers>,
  idleMs: number,
): Promise<Pick<GroupsRow, 'idleMessagesPerSecond' | 'idleCpuShare'>> {
  const before = { ms: systemClock.nowMs(), cpuMs: cpuMs(), messages: await messagesBetweenNodes(cluster) };
  await pause(systemClock, idleMs);
  const passedMs = systemClock.nowMs() - before.ms;
  const idleCpuShare = (cpuMs() - before.cpuMs) / passedMs;
  const messages = (await messagesBetweenNodes(cluster)) - before.messages;
  return { idleCpuShare, idleMessagesPerSecond: (messages * 1_000) / passedMs };
}

async function messagesBetweenNodes(cluster: Cluster<typeof registers>): Promise<number> {
  const nodes = Object.keys(cluster.status().nodes);
  const inspections = await Promise.all(nodes.map((node) => cluster.inspect(node)));
  const links = inspections.flatMap(({ peers }) => peers).filter(({ peer }) => nodes.includes(peer));
  return links.reduce((sum, { messagesSent }) => sum + messagesSent, 0);
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

const [, entry, argument] = process.argv;
if (process.send !== undefined && argument !== undefined && entry === fileURLToPath(import.meta.url)) {
  const report: Report = await measureHere(JSON.parse(argument) as GroupsOptions).then(
    (row) => ({ row }),
    (error: unknown) => ({ error: errorToData(error) }),
  );
  process.send(report, () => process.disconnect());
}
