// @module-tag slow
/** Transactions, calls, timers, messages and queries are strictly serializable while machines fail. */
import type { ClusterOptions } from '@quorate/cluster';
import { oneOf, World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { oneInCi } from '../../../../core/test/ci-sample.ts';
import { upTo } from '../../../../core/test/sequences.ts';
import { ListLoad, type Performer } from '../../rows/audit/list-load.ts';
import { type Way, ways } from '../ways.ts';
import { patient } from './contract.ts';

const { default: lists, openActions } = await import(
  new URL('../../rows/audit/lists.mjs', import.meta.url).href
);
const url = new URL('simulated:lists');
const names = ['a', 'b', 'c'];
const seeds = Number(process.env['QUORATE_HISTORY_SEEDS'] ?? 1);
const thrice = (options: ClusterOptions): Way => names.map((name) => [name, options]);
const members = (algorithm: 'raft' | 'multi-paxos'): Way =>
  ways['several machines'].map(([name, options]) => [name, { ...options, algorithm }]);

async function play(world: World, way: Way): Promise<void> {
  const { random } = world;
  const load = new ListLoad((ms) => world.sleep(ms));
  const performers = new Map<string, Performer>();
  const start = async ([name, options]: Way[number]) => {
    const process = world.machine(name).spawn({ modules: { [url.href]: lists } });
    const cluster = await process.start({
      ...options,
      stateMachines: { lists: url },
      startTimeoutMs: 60_000,
    });
    performers.set(name, { hasTransactions: true, ...(await openActions(cluster, patient)) });
  };
  const anyPerformer = () => oneOf(random, [...performers.values()]);
  const faults: Record<string, (victim: Way[number]) => Promise<void>> = {
    async 'a power cut'(victim) {
      performers.delete(victim[0]);
      world.machine(victim[0]).losePower();
      await world.sleep(random.below(1_500));
      await start(victim);
    },
    async 'a pause'([name]) {
      const [process] = world.machine(name).processes;
      process?.pause();
      await world.sleep(random.below(3_000));
      process?.resume();
    },
    async 'lost connections'([name]) {
      for (const other of names) if (other !== name) world.routes.cut(name, other, 2_000);
      if (name === 'a') world.postgres.restart();
      await world.sleep(2_000);
    },
  };

  await Promise.all(way.map(start));
  let isOver = false;
  const callers = upTo(6).map(async () => {
    for (; !isOver; await world.sleep(oneOf(random, [0, 0, 5, 400])))
      await load.performOne(random, anyPerformer);
  });
  for (const victim of way)
    for (const fault of Object.values(faults)) await world.sleep(random.below(600)).then(() => fault(victim));
  isOver = true;
  await Promise.all(callers);
  expect(await load.violations(anyPerformer())).toEqual([]);
  expect(load.counts['transaction ok']).toBeGreaterThan(50);
}

const cases: [string, Way][] = [
  ['Raft', members('raft')],
  ['Multi-Paxos', members('multi-paxos')],
  ['etcd', thrice(ways.etcd[0]?.[1] ?? expect.unreachable())],
  ['the log in PostgreSQL', thrice({ storage: { postgres: 'postgres://simulated/app' } })],
];

test.for([...oneInCi(cases.slice(0, 2)), ...oneInCi(cases.slice(2))])('on %s', async ([, way]) => {
  for (const seed of upTo(seeds)) {
    const world = new World({ seed });
    await world.complete(`seed ${seed}`, play(world, way), 300_000).finally(() => world.end());
  }
});
