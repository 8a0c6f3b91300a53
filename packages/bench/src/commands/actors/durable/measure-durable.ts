/** Measures durable actors: against a hand-written state machine, many against few, and while they are idle. */
import { setTimeout } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { readCounters } from '../../../measurement/cost.ts';
import { measureTurn, type Turn } from '../../../measurement/turn.ts';
import { withStarted, withTemporaryDirectory } from '../../../platform/cleanup.ts';
import { showCount } from '../../../platform/numbers.ts';
import type { OnProgress } from '../../../platform/progress.ts';
import auctionActor from './auction-actor.ts';
import type auctionMachine from './auction-machine.ts';
import { type DurableFigures, type DurableRow, rowsOf } from './result.ts';

export interface DurableConditions {
  readonly actors: number;
  readonly clients: number;
  readonly rounds: number;
  readonly durationMs: number;
}

interface Auctions {
  readonly name: string;
  readonly count: number;
  open(id: string, closesAtMs: number): Promise<unknown>;
  bid(id: string): Promise<unknown>;
}

export const fewActors = 1_000;
export const warmUpRounds = 3;
/** Replicas write a mark of their state shortly after the last command. */
const settleMs = 2_000;
const idleMs = 5_000;
const weekMs = 7 * 86_400_000;
export const unhurried = { timeoutMs: 120_000 };
const stateMachines = {
  actors: new URL('./auction-actor.js', import.meta.url),
  machine: new URL('./auction-machine.js', import.meta.url),
};

const idAt = (at: number): string => `auction/${10 ** 8 + at}`;

export function measureDurable(
  conditions: DurableConditions,
  onProgress: OnProgress,
): Promise<DurableFigures> {
  const quarter =
    (at: number): OnProgress =>
    (done, note) =>
      onProgress((at + done) / 4, note);
  return withCluster(async (cluster) => {
    const [machine, few] = [await handWritten(cluster), await durable(cluster, fewActors)];
    for (const auctions of [machine, few]) await openAll(auctions, () => undefined);
    onProgress(0, 'idle');
    const idleSyncs = await countIdleSyncs(cluster);
    const overhead = await alternate(machine, few, conditions, quarter(1));
    // In the same threads, the large heap would also slow down the few actors.
    const scale = await withCluster(async (second) => {
      const many = await durable(second, conditions.actors);
      await openAll(many, quarter(2));
      return alternate(few, many, conditions, quarter(3));
    });
    return { overhead, scale, idleMs, idleSyncs };
  });
}

function withCluster<T>(work: (cluster: Cluster) => Promise<T>): Promise<T> {
  return withTemporaryDirectory('actors', (directory) =>
    withStarted(
      Cluster.start({ algorithm: 'raft', nodes: 3, stateMachines, storage: { directory } }),
      (cluster) => cluster.stop(),
      work,
    ),
  );
}

async function handWritten(cluster: Cluster): Promise<Auctions> {
  const group = await cluster.openGroup<typeof auctionMachine>('machine', {
    ...unhurried,
    stateMachine: 'machine',
  });
  return {
    name: 'hand-written',
    count: fewActors,
    open: (id, closesAtMs) => group.propose({ type: 'open', id, closesAtMs }, unhurried),
    bid: (id) => group.propose({ type: 'bid', id, bidder: 'ann', raise: 1 }, unhurried),
  };
}

async function durable(cluster: Cluster, count: number): Promise<Auctions> {
  const actors = await DurableActors.open(cluster, 'actors', auctionActor, unhurried);
  return {
    name: `${showCount(count)} actors`,
    count,
    open: (id, closesAtMs) => actors.at(id, unhurried).open(closesAtMs),
    bid: (id) => actors.at(id, unhurried).bid('ann', 1),
  };
}

async function openAll({ name, count, open }: Auctions, onProgress: OnProgress): Promise<void> {
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < count) {
      if (next % 10_000 === 0) onProgress(next / count, `creating ${name}`);
      await open(idAt(next++), Date.now() + weekMs);
    }
  };
  await Promise.all(Array.from({ length: 1_024 }, loop));
}

async function countIdleSyncs(cluster: Cluster): Promise<number> {
  const { members } = cluster.status();
  const syncsAfter = async (ms: number): Promise<number> => {
    await setTimeout(ms);
    return (await readCounters(cluster, members, members)).reduce((sum, { syncs }) => sum + syncs, 0);
  };
  const before = await syncsAfter(settleMs);
  return (await syncsAfter(idleMs)) - before;
}

async function alternate(
  baseline: Auctions,
  other: Auctions,
  conditions: DurableConditions,
  onProgress: OnProgress,
): Promise<DurableRow[]> {
  const { rounds, durationMs } = conditions;
  const loads = [...new Set([conditions.clients, 1])];
  const rows: DurableRow[] = [];
  let bids = 0;
  for (const [at, clients] of loads.entries()) {
    const sides = [baseline, other].map((auctions) => ({ ...auctions, turns: [] as Turn[] }));
    for (let round = -warmUpRounds; round < rounds; round++) {
      onProgress((at + Math.max(round, 0) / rounds) / loads.length, `${other.name}, ${clients} in flight`);
      for (const { bid, count, turns } of round % 2 === 0 ? sides : sides.toReversed()) {
        // A prime stride scatters the calls over all auctions, so that no small part of them stays in a cache.
        const turn = await measureTurn(() => bid(idAt((bids++ * 7_919) % count)), clients, durationMs);
        if (round >= 0) turns.push(turn);
      }
    }
    rows.push(...rowsOf(sides, clients));
  }
  return rows;
}
