// @module-tag slow
// @module-tag rotating
/** After a crash, a start repeats only a bounded time of slow commands, however few bytes they have. */
import type { Cluster } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { describe, expect, test } from 'vitest';
import { isSpareInstance } from '../../simulation/src/cluster/spare-instance.ts';
import { DurableActors, defineDurableActor } from '../src/index.ts';
import { type Way, ways } from './actors/ways.ts';

const commandMs = 100;
const patient = { timeoutMs: 100_000 };
const update = 'update t set n = n + 1 returning n';

class App {
  readonly world = new World({ seed: 1 });
  /** How many commands each simulated thread has applied since the last start. */
  readonly #runs = new Map<unknown, number>();
  readonly #way: Way;
  readonly actor = defineDurableActor({
    version: 1,
    state: { n: 0 },
    methods: { add: ({ state }): number => (state.n += this.#work()) },
  });
  readonly machine = defineStateMachine({ version: 1 }, () => {
    let n = 0;
    // The rehearsal of a new group would add to the work that these tests measure.
    const isTimed = !isSpareInstance();
    return {
      apply: (ms): number => (n += isTimed ? this.#work(Number(ms ?? commandMs)) : 0),
      query: () => n,
      snapshot: () => n,
      restore(saved) {
        n = Number(saved);
      },
    };
  });

  constructor(way: Way) {
    this.#way = way;
    this.world.statementMs = (text) => {
      if (text === update) this.#work();
      return 0;
    };
  }

  get workedMs(): number {
    return commandMs * Math.max(...this.#runs.values());
  }

  async restart(): Promise<Cluster> {
    this.world.end();
    // On etcd, a snapshot waits for the state hash of an older instance until its presence has expired.
    await this.world.sleep(11_000);
    this.#runs.clear();
    const modules = { 'simulated:actor': this.actor, 'simulated:own': this.machine };
    const stateMachines = { actor: new URL('simulated:actor'), own: new URL('simulated:own') };
    const starts = this.#way.map(([name, options]) =>
      this.world
        .machine(name)
        .spawn({ modules, services: [databaseService] })
        .start({ ...options, stateMachines, startTimeoutMs: patient.timeoutMs }),
    );
    return (await Promise.all(starts))[0] ?? expect.unreachable();
  }

  /** Each life makes so many calls, and is then killed. */
  live(open: Open, lives: readonly number[]): Promise<void> {
    const script = async () => {
      let count = 0;
      for (const calls of lives) {
        const add = await open(await this.restart(), this);
        for (let call = 0; call < calls; call++) expect(await add()).toBe(++count);
      }
    };
    return this.world.complete('the script', script(), 900_000).finally(() => this.world.end());
  }

  #work(ms = commandMs): 1 {
    const { running } = this.world.time;
    this.#runs.set(running, (this.#runs.get(running) ?? 0) + 1);
    this.world.spend(ms);
    return 1;
  }
}

type Open = (cluster: Cluster, app: App) => Promise<() => Promise<unknown>>;

const actors: Open = async (cluster, { actor }) =>
  (await DurableActors.open(cluster, 'actor', actor, patient)).at('a', patient).add;
const own: Open = async (cluster) => {
  const group = await cluster.openGroup('own', { stateMachine: 'own', ...patient });
  return () => group.propose(null, patient);
};
const sql: Open = async (cluster) => {
  const db = await Database.open(cluster, 'shop', patient);
  await db.run('create table if not exists t as select 0 n', [], patient);
  return async () => Number((await db.run(update, [], patient)).rows[0]);
};

test.each([
  ['pages', sql],
  ['the heap', actors],
])('on a disk, a small built-in state in %s replays only a fraction of a second', async (_, open) => {
  const app = new App(ways['one process']);
  await app.live(open, [18, 1]);
  expect(app.workedMs).toBeLessThan(700);
});

describe.each(Object.entries<Way>(ways))('%s', (_, way) => {
  test.each([
    ['SQL', sql, [70, 1]],
    ['actors with a version', actors, [70, 1]],
    ['actors in processes that crash often', actors, [15, 15, 15, 15, 15, 1]],
    ['a state machine without a digest', own, [170, 1]],
  ])('a start replays at most about two seconds of %s', async (_kind, open, lives) => {
    const app = new App(way);
    await app.live(open, lives);
    expect(app.workedMs).toBeLessThan(3_000);
  });

  test('a trial does not begin within a burst that fits the default deadline', async () => {
    const app = new App(way);
    const script = async () => {
      const group = await (await app.restart()).openGroup('own', { stateMachine: 'own', ...patient });
      return Promise.all(Array.from({ length: 175 }, () => group.propose(20)));
    };
    const counts = await app.world.complete('the burst', script()).finally(() => app.world.end());
    expect(counts.at(-1)).toBe(175);
  });

  test('a snapshot whose trial has only begun does not replace the log', async () => {
    const app = new App(way);
    await app.live(own, [70, 1]);
    expect(app.workedMs).toBeGreaterThan(70 * commandMs);
  });
});
