// @module-tag slow
/** The first opening after a crash, for each service in each way to run. */

import type { Cluster, ClusterOptions, ConnectOptions } from '@quorate/cluster';
import type { CallOptions } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { describe, expect, test, vi } from 'vitest';
import { ReplicatedState } from '../../consensus/src/state/replicated-state.ts';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { directory, nodes, secret, ways } from '../../simulation/test/ways.ts';
import { DurableActors, Files, Jobs, Kv, Locks, Names } from '../src/index.ts';
import { builtInServices } from '../src/internal.ts';
import { box, machines, modules, patient, urls } from './calls/app.ts';

/** More than the default deadlines of an opening and of a call together. */
const loadMs = 12_000;
const value = { id: 'one', items: [] };

/** Each opens its service and makes a first call, which always has the default deadline. */
const services: Record<string, (cluster: Cluster, options: CallOptions) => Promise<unknown>> = {
  group: async (cluster, options) =>
    (await cluster.openGroup('journal', { ...options, stateMachine: 'journal' })).propose(value),
  actors: async (cluster, options) =>
    (await DurableActors.open(cluster, 'box', box, options)).at('one').keep(value),
  sql: async (cluster, options) =>
    (await Database.open(cluster, 'db', options)).run('create table if not exists t (id)'),
  kv: async (cluster, options) => (await Kv.open(cluster, options)).put('one', 1),
  locks: async (cluster, options) =>
    (await (await Locks.open(cluster, options)).acquire('one', { timeoutMs: 5_000 })).release(),
  names: async (cluster, options) => (await Names.open(cluster, options)).write('/one', 1),
  jobs: async (cluster, options) => (await Jobs.open(cluster, options)).enqueue(urls.keep, value),
  files: async (cluster, options) => (await Files.open(cluster, options)).readdir('/'),
};

interface Way {
  readonly processes: (typeof ways)[string] | undefined;
  /** Without it, the last of the processes calls. */
  readonly client?: readonly [machine: string, ConnectOptions];
}

const oneProcess: Way = { processes: ways['one process'] };
const guest: Way = { processes: ways['a shared directory'] };
const onMembers: Record<string, Way> = {
  'one process': oneProcess,
  'a guest of a shared directory': guest,
  'a client of a shared directory': { ...guest, client: ['a', { directory }] },
  'a member on machines': { processes: ways['several machines'] },
  'a client of machines': { processes: ways['several machines'], client: ['d', { nodes, secret }] },
};
const onStores: Record<string, Way> = {
  etcd: { processes: ways['etcd']?.slice(1) },
  PostgreSQL: { processes: [['a', { storage: { postgres: 'postgres://simulated/app' } }]] },
};

class Site {
  readonly world = new World({ seed: 1 });
  /** The first has nodes, and the last calls. */
  clusters: Cluster[] = [];
  readonly #way: Way;

  constructor(way: Way) {
    this.#way = way;
  }

  get caller(): Cluster {
    return this.clusters.at(-1) ?? expect.unreachable();
  }

  get faults(): Cluster['faults'] {
    return this.clusters[0]?.faults ?? expect.unreachable();
  }

  /** Runs `script` after an app has used every service, and has been killed. */
  afterCrash(script: (site: Site) => Promise<void>, layout = {}): Promise<void> {
    const play = async () => {
      await this.start();
      await Kv.open(this.caller, { ...patient, ...layout });
      // A new group may be saved at once, so only the second round is sure to be replayed.
      for (let round = 0; round < 2; round++) {
        await this.expectAll(/^ok$/, [0, patient.timeoutMs], patient);
        await this.world.sleep(1_000);
      }
      this.world.end();
      await script(this);
    };
    return this.world.complete('the script', play(), 300_000).finally(() => {
      vi.restoreAllMocks();
      this.world.end();
    });
  }

  async start(more: Partial<ClusterOptions> = {}): Promise<void> {
    const { processes = [], client } = this.#way;
    const spawn = (name: string) =>
      this.world.machine(name).spawn({ modules, services: [...builtInServices, databaseService] });
    const { stateMachines } = machines;
    const starts = processes.map(async ([name, options], at) => {
      await this.world.sleep(100 * at);
      return spawn(name).start({ ...options, stateMachines, ...more });
    });
    this.clusters = await Promise.all(starts);
    if (client !== undefined) this.clusters.push(await spawn(client[0]).connect(client[1]));
  }

  /** For `loadMs` from now on, these states of named groups work in steps of `stepMs` without finishing an entry. */
  slowDown(isSlow: (state: ReplicatedState) => boolean = () => true, stepMs = 25): void {
    const { world } = this;
    const untilMs = world.time.nowMs + loadMs;
    const { apply } = ReplicatedState.prototype;
    vi.spyOn(ReplicatedState.prototype, 'apply').mockImplementation(function (
      this: ReplicatedState,
      ...given
    ) {
      if (world.time.nowMs >= untilMs || !this.hasMachine || !isSlow(this)) return apply.apply(this, given);
      world.spend(stepMs);
      return undefined;
    });
  }

  /** Uses the services at once. Each has to end with `ok` or an error that matches, within this range of time. */
  async expectAll(
    outcome: RegExp,
    [minMs, maxMs]: [number, number],
    options: CallOptions = {},
    names = Object.keys(services),
  ): Promise<void> {
    const { time } = this.world;
    const fromMs = time.nowMs;
    const ending = names
      .filter((name) => name !== 'files' || !this.caller.isOnStore)
      .map(async (name) => {
        const end = await services[name]?.(this.caller, options).then(
          () => 'ok',
          ({ code, message }) => `${code}: ${message}`,
        );
        return { name, end: String(end), ms: time.nowMs - fromMs };
      });
    const ends = await Promise.all(ending);
    expect(ends.filter(({ end, ms }) => !outcome.test(end) || ms < minMs || ms > maxMs)).toEqual([]);
  }
}

const afterLoading: [number, number] = [loadMs - 3_000, loadMs + 8_000];
const soon: [number, number] = [0, 6_000];

test.for(oneInCi(Object.entries({ ...onMembers, ...onStores })))('%s: it waits for the recovery', ([, way]) =>
  new Site(way).afterCrash(async (site) => {
    site.slowDown();
    await site.start();
    await site.expectAll(/^ok$/, afterLoading);
  }),
);

describe.each(Object.entries(onMembers))('%s', (_, way) => {
  test('it waits for the entries that a leader applies after its election', () =>
    new Site(way).afterCrash(async (site) => {
      const recovered = vi.spyOn(ReplicatedState.prototype, 'settle').mock.contexts;
      site.slowDown((state) => recovered.includes(state));
      await site.start();
      await site.expectAll(/^ok$/, afterLoading);
    }));

  test('it fails soon without a quorum, and names the missing members', () =>
    new Site(way).afterCrash(async (site) => {
      await site.start();
      if (site.caller.isNetworked) for (const name of ['a', 'b']) site.world.machine(name).killAll();
      else await Promise.all(['a', 'b'].map((node) => site.faults.kill(node)));
      await site.expectAll(/^ERR_NO_QUORUM: .*leader/, soon);
      await site.expectAll(/a is (down|unreachable).*b is (down|unreachable)/, soon, {}, ['group']);
    }));
});

test.for([
  ['one process', oneProcess],
  ['a guest', guest],
] as const)('%s: it waits for threads that one step blocks', ([, way]) =>
  new Site(way).afterCrash(async (site) => {
    const blocked = new Set<unknown>();
    site.slowDown(() => blocked.size < blocked.add(site.world.time.running).size, loadMs);
    await site.start();
    await site.expectAll(/^ok$/, [0, afterLoading[1]]);
  }),
);

test.for(['paused', 'partitioned'])('members that are %s do not count as loading', (fault) =>
  new Site(oneProcess).afterCrash(async (site) => {
    await site.start();
    if (fault === 'paused') await Promise.all(['a', 'b'].map((node) => site.faults.pause(node)));
    else await site.faults.partition([['a'], ['b'], ['c']]);
    await site.expectAll(/^ERR_NO_QUORUM: .*with a quorum/, soon);
  }),
);

test('timeoutMs, a signal and startTimeoutMs each end the wait', () =>
  new Site(oneProcess).afterCrash(async (site) => {
    site.slowDown();
    await site.start({ startTimeoutMs: 8_000 });
    const notLoaded = /^ERR_NO_QUORUM: group \S+ was not loaded .*startTimeoutMs: . is still loading/;
    const aborting = new AbortController();
    await Promise.all([
      site.expectAll(notLoaded, [3_900, 4_500], { timeoutMs: 4_000 }),
      site.expectAll(/^ERR_ABORTED/, [5_900, 6_500], { signal: aborting.signal }),
      site.expectAll(notLoaded, [7_900, 9_000]),
      site.world.sleep(6_000).then(() => aborting.abort()),
    ]);
    await site.expectAll(/^ok$/, [0, loadMs]);
  }));

describe('with shards', () => {
  const layout = { shards: 3, replicas: 1 };

  test('keys and locks wait for the shards too', () =>
    new Site(oneProcess).afterCrash(async (site) => {
      site.slowDown(({ epoch }) => epoch.members.length === 1);
      await site.start();
      await site.expectAll(/^ok$/, afterLoading, {}, ['kv', 'locks']);
    }, layout));

  test('a shard without a quorum does not keep the others from opening', () =>
    new Site(oneProcess).afterCrash(async (site) => {
      await site.start();
      await site.faults.kill('c');
      const fromMs = site.world.time.nowMs;
      await Kv.open(site.caller, patient);
      expect(site.world.time.nowMs - fromMs).toBeLessThan(5_000);
    }, layout));
});
