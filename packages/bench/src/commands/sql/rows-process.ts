/** Three nodes and their client in a process of their own, so that its CPU time is theirs alone. */
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { answerRequests } from '../../platform/called-process.ts';
import { quietLog } from '../../platform/quiet-log.ts';
import type machine from './rows-in-map.ts';
import { bodyOf } from './rows-in-map.ts';

const patient = { timeoutMs: 600_000 };
const modules = {
  map: new URL('./rows-in-map.js', import.meta.url),
  sql: new URL('./rows-in-sql.js', import.meta.url),
};
const nodes = ['a', 'b', 'c'];
const rowsPerFill = 1_000;
/** Too few to cause the first snapshot of a `SortedMap`. */
const warmUpWrites = 2_000;
/** The steady writes are due in rounds. */
const roundMs = 10;
const idle = { shareMax: 0.1, sampleMs: 500, samplesMax: 240 };

let cluster: Cluster<typeof machine>;
let directory: string;
let rows: number;

const anyRow = (): number => Math.floor(Math.random() * rows);
const calls = {
  write: () => cluster.propose([anyRow(), bodyOf(anyRow())], patient),
  read: () => cluster.query(anyRow(), patient),
};

/** Resolves when all replicas have applied the calls. */
async function callMany(
  count: number,
  inFlight: number,
  call: (at: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const callInTurn = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: inFlight }, callInTurn));
  for (const node of nodes) await cluster.query(0, { ...patient, node });
}

/** A snapshot that the last phase has begun would otherwise count towards the next. */
async function untilIdle(): Promise<void> {
  for (let samples = 0; samples < idle.samplesMax; samples++) {
    const before = process.cpuUsage();
    await sleep(idle.sampleMs);
    const { user, system } = process.cpuUsage(before);
    if ((user + system) / 1_000 < idle.shareMax * idle.sampleMs) return;
  }
}

const requests = {
  /** The commands are small, so that the first snapshot of a `SortedMap` comes later and holds all rows. */
  async fill(kind: keyof typeof modules, folder: string, count: number): Promise<void> {
    [directory, rows] = [folder, count];
    const stateMachine = modules[kind];
    cluster = await Cluster.start({ nodes, stateMachine, storage: { directory }, log: quietLog });
    await callMany(rows / rowsPerFill, 2, (at) => cluster.propose([at * rowsPerFill, rowsPerFill], patient));
    await callMany(warmUpWrites, 1, calls.write);
    await untilIdle();
  },
  /** Continues until every node has a snapshot. A write counts from when it was due, even if it was sent late. */
  async writeSteadily(perSecond: number, durationMsMin: number) {
    const hasSnapshot = (node: string): boolean =>
      readdirSync(`${directory}/${node}/snapshots`).some((name) => name.endsWith('.qsnap'));
    const [beganMs, writes] = [performance.now(), [] as Promise<number>[]];
    const elapsedMs = (): number => performance.now() - beganMs;
    let rounds = 0;
    while (elapsedMs() < durationMsMin || !nodes.every(hasSnapshot)) {
      const dueMs = roundMs * ++rounds;
      if (dueMs > elapsedMs()) await sleep(dueMs - elapsedMs());
      while (writes.length < (perSecond * dueMs) / 1_000)
        writes.push(calls.write().then(() => elapsedMs() - dueMs));
    }
    const steadyMs = elapsedMs();
    return {
      steadyMs,
      longestWriteMs: (await Promise.all(writes)).reduce((one, other) => Math.max(one, other)),
    };
  },
  /** The first half of the calls only warms up. */
  async cpuMicroseconds(kind: keyof typeof calls, count: number, callsInFlight: number): Promise<number> {
    await untilIdle();
    await callMany(count, callsInFlight, calls[kind]);
    const before = process.cpuUsage();
    await callMany(count, callsInFlight, calls[kind]);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / count;
  },
};

export type RowsRequests = typeof requests;

answerRequests(requests);
