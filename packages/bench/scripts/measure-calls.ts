/**
 * Measures keys, transactions and locks beside a bare state machine, with 1,024 callers in bare loops:
 * `npm run build && npx tsx packages/bench/scripts/measure-calls.ts [raft | multi-paxos] [rounds] [pattern]`, where the
 * pattern is a regular expression that chooses rows by their name.
 * Each caller has keys of its own, so no transaction conflicts. With two callers for each lock, every acquire waits.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type Group } from '@quorate/consensus';
import { Kv, Locks, servicesGroupName } from '@quorate/services';
import type { Command, Query } from '../../services/src/message.ts';
import { callsIn } from '../../services/test/intercept.ts';
import { median } from '../src/measurement/samples.ts';

const [algorithm = 'raft', roundsText = '5', only = ''] = process.argv.slice(2);
const rounds = Number(roundsText);
assert(algorithm === 'raft' || algorithm === 'multi-paxos', 'the first argument is raft or multi-paxos');
assert(Number.isInteger(rounds) && rounds > 0, 'the second argument is a number of rounds');
assert(
  import.meta.resolve('@quorate/services').endsWith('/dist/index.js'),
  'it has to measure the built code',
);
const callers = 1_024;
const warmUpMs = 2_000;
const roundMs = 700;
const countedCalls = 10;
const value = 'x'.repeat(16);

interface Work {
  readonly name: string;
  /** Those that it sends its commands and reads to. */
  readonly groups: readonly Pick<Group, 'propose' | 'query'>[];
  /** Makes the call of one caller. */
  readonly callOf: (caller: number) => () => Promise<unknown>;
}

interface Round {
  readonly perSecond: number;
  readonly cpuMicroseconds: number;
}

async function measure({ callOf }: Work, durationMs: number): Promise<Round> {
  const calls = Array.from({ length: callers }, (_, caller) => callOf(caller));
  let done = 0;
  let isOver = false;
  const [beganMs, cpuBefore] = [performance.now(), process.cpuUsage()];
  const loops = calls.map(async (call) => {
    for (; !isOver; done++) await call();
  });
  await sleep(durationMs);
  isOver = true;
  await Promise.all(loops);
  const { user, system } = process.cpuUsage(cpuBefore);
  return {
    perSecond: (1_000 * done) / (performance.now() - beganMs),
    cpuMicroseconds: (user + system) / done,
  };
}

/** What one call sends when it is alone, also what it does not wait for. */
async function countSteps({ groups, callOf }: Work): Promise<{ commands: number; reads: number }> {
  const commands = groups.map((group) => mock.method(group, 'propose').mock);
  const reads = groups.map((group) => mock.method(group, 'query').mock);
  const call = callOf(0);
  for (let at = 0; at < countedCalls; at++) await call();
  const perCall = (
    spies: readonly { readonly calls: readonly { readonly arguments: readonly unknown[] }[] }[],
  ): number => {
    const sent = spies.flatMap(({ calls }) =>
      calls.flatMap((one) => callsIn(one.arguments[0] as Command | Query)),
    );
    return Math.round(sent.length / countedCalls);
  };
  const steps = { commands: perCall(commands), reads: perCall(reads) };
  mock.reset();
  return steps;
}

/** A transaction that writes a key in each of these shards, after it has read them or without that. */
function transactionOf(kv: Kv, shards: readonly number[], reads: boolean): Work['callOf'] {
  return (caller) => {
    const keys = shards.map((shard, at) => {
      for (let tried = 0; ; tried++) {
        const key = `account/${caller}/${at}/${tried}`;
        if (kv.shardOf(key) === shard) return key;
      }
    });
    return () =>
      kv.transact(async (t) => {
        if (reads) await Promise.all(keys.map((key) => t.get(key)));
        for (const key of keys) t.put(key, value);
      });
  };
}

function lockOf(locks: Locks, callersOfEach: number): Work['callOf'] {
  return (caller) => {
    const name = `lock/${Math.floor(caller / callersOfEach)}`;
    return async () => (await locks.acquire(name)).release();
  };
}

async function report(works: readonly Work[]): Promise<void> {
  for (const work of works) await measure(work, warmUpMs);
  const measured = works.map((): Round[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [at, work] of works.entries()) measured[at]?.push(await measure(work, roundMs));
  const [bare = []] = measured;
  console.log(`${algorithm}, ${callers} callers, medians of ${rounds} rounds`);
  console.log('| work | log rounds | reads | calls/s | CPU µs | share |\n|---|---|---|---|---|---|');
  for (const [at, work] of works.entries()) {
    const own = measured[at] ?? [];
    const { commands, reads } = await countSteps(work);
    const shares = own.map(
      ({ perSecond }, round) => (commands * perSecond) / (bare[round] as Round).perSecond,
    );
    const figures = [
      Math.round(median(own.map(({ perSecond }) => perSecond))).toLocaleString('en'),
      median(own.map(({ cpuMicroseconds }) => cpuMicroseconds)).toFixed(1),
      median(shares).toFixed(2),
    ];
    console.log(`| ${[work.name, commands, reads, ...figures].join(' | ')} |`);
  }
  console.log('share: calls/s times log rounds, over the calls/s of the bare state machine');
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-calls-'));
try {
  const stateMachine = new URL('../../services/test/counter.mjs', import.meta.url);
  const start = (name: string) =>
    Cluster.start({ algorithm, nodes: 3, stateMachine, storage: { directory: join(directory, name) } });
  // A cluster has one store, so the sharded one needs a cluster of its own.
  await using cluster = await start('unsharded');
  await using second = await start('sharded');
  await using kv = await Kv.open(cluster);
  await using locks = await Locks.open(cluster);
  await using sharded = await Kv.open(second, { shards: 2 });
  const services = { stateMachine: servicesGroupName };
  const root = [await cluster.openGroup(servicesGroupName, services)];
  const shards = await Promise.all(
    [0, 1].map((at) => second.openGroup(`${servicesGroupName}-${at}`, services)),
  );
  const works: Work[] = [
    {
      name: 'put',
      groups: root,
      callOf(caller) {
        const key = `key/${caller}`;
        return () => kv.put(key, value);
      },
    },
    { name: 'one shard: put 2 keys', groups: root, callOf: transactionOf(kv, [0, 0], false) },
    { name: 'one shard: get and put 2 keys', groups: root, callOf: transactionOf(kv, [0, 0], true) },
    { name: 'lock: acquire and release', groups: root, callOf: lockOf(locks, 1) },
    { name: 'lock: the same, 2 callers each', groups: root, callOf: lockOf(locks, 2) },
    { name: 'two shards: put 2 keys', groups: shards, callOf: transactionOf(sharded, [0, 1], false) },
    { name: 'two shards: get and put 2 keys', groups: shards, callOf: transactionOf(sharded, [0, 1], true) },
  ];
  await report([
    { name: 'bare state machine', groups: [cluster], callOf: () => () => cluster.propose(value) },
    ...works.filter(({ name }) => new RegExp(only).test(name)),
  ]);
} finally {
  await rm(directory, { recursive: true });
}
