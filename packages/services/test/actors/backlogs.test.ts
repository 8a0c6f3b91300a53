// @module-tag slow
// @module-tag nightly
/** A quiet actor does not wait behind the timers, messages or reads of slow ones. */
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { storage } from './ways.ts';

const url = new URL('simulated:worker');
const crowd = Array.from({ length: 9_000 }, (_, at) => `${at}`);

async function start(world: World) {
  // A read would move the timer of its actor to the front, so the handlers report here.
  const quickRuns: string[] = [];
  const quick = ({ id }: { id: string }) => void quickRuns.push(id);
  const health = { fromMs: Number.POSITIVE_INFINITY };
  const definition = defineDurableActor({
    state: { rings: 0 },
    timers: {
      quick,
      slow({ state }) {
        world.spend(900);
        state.rings++;
      },
    },
    methods: {
      quick,
      work: (_, ms: number) => world.spend(ms),
      flaky({ id, state }, ms: number) {
        if (world.time.nowMs < health.fromMs) throw new Error('not yet');
        world.spend(ms);
        state.rings++;
        quickRuns.push(id);
      },
      ringIn: ({ nowMs, setTimer }, name: 'quick' | 'slow', ms: number) => setTimer(name, nowMs + ms),
      post({ send }, ids: string[], method: string, ms: number, bytes: number) {
        for (const id of ids) send('worker', id)[method]?.(ms, 'x'.repeat(bytes));
      },
    },
  });
  const process = world.machine('a').spawn({ modules: { [url.href]: definition } });
  const cluster = await process.start({ storage, nodes: 1, stateMachines: { worker: url } });
  return { world, quickRuns, health, workers: await DurableActors.open(cluster, 'worker', definition) };
}

function play(script: (app: Awaited<ReturnType<typeof start>>) => Promise<void>) {
  const world = new World({ seed: 1 });
  return world.complete('the script', start(world).then(script), 60_000).finally(() => world.end());
}

test.for([
  ['large messages to a busy actor', Array(200).fill('busy'), 40, 60_000],
  ['slow messages to many actors', crowd, 900, 0],
] as const)('a message passes %s', ([, ids, ms, bytes]) =>
  play(async ({ world, workers, quickRuns }) => {
    const { post } = workers.at('sender');
    const size = ids.length / 4;
    for (let at = 0; at < ids.length; at += size) await post(ids.slice(at, at + size), 'work', ms, bytes);
    await post(['quiet'], 'quick', 0, 0);
    await world.sleep(600);
    expect(quickRuns).toEqual(['quiet']);
  }),
);

test('slow messages behind the large backlog of a slow actor are committed', () =>
  play(async ({ world, workers, quickRuns, health }) => {
    health.fromMs = 0;
    const { post } = workers.at('sender');
    await post(['stuck'], 'missing', 0, 0);
    await post(Array(50).fill('busy'), 'work', 300, 100_000);
    for (let at = 0; at < 1_200; at += 100) await post(crowd.slice(at, at + 100), 'flaky', 300, 100_000);
    await world.sleep(3_000);
    const started = [...quickRuns];
    await world.sleep(1_000);
    expect(started.length).toBeGreaterThan(2);
    expect(await Promise.all(started.map((id) => workers.get(id)))).not.toContain(undefined);
  }));

test('a retry passes the large retries of a slow actor', () =>
  play(async ({ world, workers, quickRuns, health }) => {
    await Promise.all(crowd.slice(0, 100).map((id) => workers.at(id).post(['busy'], 'flaky', 900, 60_000)));
    await world.sleep(200);
    await workers.at('sender').post(['quiet'], 'flaky', 0, 0);
    await world.sleep(200);
    health.fromMs = world.time.nowMs;
    await world.sleep(3_000);
    expect(quickRuns.filter((id) => id === 'quiet')).toEqual(['quiet']);
  }));

test('a timer passes the slow timers of many actors', () =>
  play(async ({ world, workers, quickRuns }) => {
    await Promise.all(crowd.map((id) => workers.at(id).ringIn('slow', 1_000)));
    await workers.at('quiet').ringIn('quick', 1_000);
    await world.sleep(1_700);
    expect(quickRuns).toEqual(['quiet']);
  }));

test('reads wait for the slow timer of their actor, and delay no other read', () =>
  play(async ({ world, workers }) => {
    await workers.at('slow').ringIn('slow', 0);
    await world.sleep(100);
    const beganAtMs = world.time.nowMs;
    const firsts = [workers.watch('slow'), workers.list()].map((all) => all[Symbol.asyncIterator]().next());
    const waiting = Promise.all([workers.get('slow'), ...firsts]);
    await workers.get('quiet');
    expect(world.time.nowMs - beganAtMs).toBeLessThan(100);
    const state = { rings: 1 };
    expect(await waiting).toMatchObject([state, { value: state }, { value: { state } }]);
  }));
