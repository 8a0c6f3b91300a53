/**
 * Measures what a number of groups costs, on a new cluster in a process of its own: the memory of an earlier
 * measurement would count otherwise.
 */

import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { distinctTexts } from '../../measurement/load/register-command.ts';
import type registers from '../../measurement/load/register-machine.ts';
import { answerRequests } from '../../platform/called-process.ts';
import { calmMs, type GroupsLoad, type GroupsRow } from './result.ts';
import { writeMsMax, writeToAll } from './write-to-all.ts';

interface GroupsOptions {
  readonly algorithm: string;
  readonly directory: string;
  readonly groups: number;
  /** How long the cluster is watched without requests. */
  readonly idleMs: number;
  /** For each load, how many writes are outstanding in all groups together. */
  readonly clients: readonly number[];
  readonly durationMs: number;
}

/**
 * The parent kills this process afterwards, which also ends the cluster.
 * @throws CodedError whatever keeps the cluster from starting, or a group from answering
 */
async function measure(options: GroupsOptions): Promise<Omit<GroupsRow, 'algorithm'>> {
  const { algorithm, directory, groups, idleMs, clients, durationMs } = options;
  const stateMachine = new URL('../../measurement/load/register-machine.js', import.meta.url);
  const storage = { directory: join(directory, 'cluster') };
  const begun = { ms: systemClock.nowMs(), cpuMs: cpuMs() };
  const cluster = await Cluster.start<typeof registers>({
    algorithm,
    groups,
    nodes: 3,
    storage,
    stateMachine,
  });
  const startMs = systemClock.nowMs() - begun.ms;
  const firstWritesMs = await writeToEach(cluster, groups);
  const startCpuMs = cpuMs() - begun.cpuMs;
  const writesMs = await writeToEach(cluster, groups);
  await pause(systemClock, calmMs);
  const idle = await watchIdle(cluster, idleMs);
  const residentBytes = process.memoryUsage().rss;
  const loads: GroupsLoad[] = [];
  for (const count of clients) loads.push(await writeToAll(cluster, { groups, clients: count, durationMs }));
  return { groups, startMs, firstWritesMs, cpuMs: startCpuMs, writesMs, ...idle, residentBytes, loads };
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

export type Requests = { readonly measure: typeof measure };

answerRequests({ measure });
