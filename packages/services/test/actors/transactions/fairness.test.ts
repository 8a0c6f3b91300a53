// @module-tag slow
/** No transaction misses its default deadline, whatever the others do. */
import { World } from '@quorate/simulation/internal';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../../core/test/ci-sample.ts';
import { upTo } from '../../../../core/test/sequences.ts';
import { DurableActors, defineDurableActor } from '../../../src/index.ts';
import { type Way, ways } from '../ways.ts';
import { patient } from './contract.ts';

interface Load {
  readonly accounts: number;
  readonly inFlight: number;
  readonly transfers: number;
  /** Every transfer goes to the first account. */
  readonly hasHotAccount?: boolean;
  /** Each process keeps making calls of this duration, at an account of its own. */
  readonly slowCallMs?: number;
  /** Every fifth transfer takes this long. */
  readonly slowTransferMs?: number;
}

const url = new URL('simulated:accounts');
const etcd = ways.etcd[0]?.[1] ?? expect.unreachable();
const thrice = (options: Way[number][1]): Way => ['a', 'b', 'c'].map((name) => [name, options]);

function define(world: World) {
  return defineDurableActor({
    state: { cents: 0 },
    methods: {
      work({ state }, ms: number) {
        world.spend(ms);
        return Object.assign(state, { worked: world.time.nowMs }).cents;
      },
    },
    transactions: {
      transfer([from, to], ms: number) {
        if (ms > 0) world.spend(ms);
        from.state.cents -= 1;
        to.state.cents += 1;
      },
    },
  });
}

async function play(world: World, way: Way, load: Load): Promise<void> {
  const { accounts, inFlight, transfers, hasHotAccount, slowCallMs, slowTransferMs = 0 } = load;
  const definition = define(world);
  const all = await Promise.all(
    way.map(async ([name, options]) => {
      const process = world.machine(name).spawn({ modules: { [url.href]: definition } });
      const cluster = await process.start({ ...options, stateMachines: { accounts: url } });
      return await DurableActors.open(cluster, 'accounts', definition, patient);
    }),
  );
  const expected = new Map<string, number>();
  let [begun, isOver] = [0, false];
  const slowCalls = (slowCallMs === undefined ? [] : all).map(async (actors, at) => {
    while (!isOver) await actors.at(`${at}`).work(slowCallMs ?? 0);
  });
  const callers = upTo(inFlight).map(async (caller) => {
    while (begun++ < transfers) {
      const to = hasHotAccount ? 0 : world.random.below(accounts);
      const ids = [(to + 1 + world.random.below(accounts - 1)) % accounts, to].map(String);
      await all[caller % all.length]?.transact(ids).transfer(begun % 5 === 0 ? slowTransferMs : 0);
      for (const [at, id] of ids.entries()) expected.set(id, (expected.get(id) ?? 0) + 2 * at - 1);
    }
  });
  await Promise.all([Promise.all(callers).finally(() => (isOver = true)), ...slowCalls]);
  const found = new Map<string, number>();
  for await (const { id, state } of all[0]?.list('', patient) ?? []) found.set(id, state.cents);
  expect(found).toEqual(expected);
}

describe.for<[string, Way]>([
  ['members', ways['several machines']],
  ...oneInCi<[string, Way]>([
    ['etcd', thrice(etcd)],
    ['the log in PostgreSQL', thrice({ storage: { postgres: 'postgres://simulated/app' } })],
  ]),
])('on %s', ([, way]) => {
  test.for<[string, Load]>([
    ['among 4 accounts', { accounts: 4, inFlight: 48, transfers: 600 }],
    ['among 1,000 accounts', { accounts: 1_000, inFlight: 900, transfers: 1_800 }],
    ['among 100,000 accounts', { accounts: 100_000, inFlight: 900, transfers: 1_200 }],
    ['to one hot account', { accounts: 1_000, inFlight: 300, transfers: 900, hasHotAccount: true }],
    ['beside slow calls', { accounts: 4, inFlight: 6, transfers: 40, slowCallMs: 100 }],
    ['beside slow transfers', { accounts: 4, inFlight: 6, transfers: 60, slowTransferMs: 100 }],
  ])('no transfer starves %s', ([, load]) => {
    const world = new World({ seed: 1 });
    return world.complete('the load', play(world, way, load), 600_000).finally(() => world.end());
  });
});
