// @module-tag slow
/** Handlers that take simulated time: they delay only their own actor. */
import type { ClusterOptions } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { firstWindow } from '../../src/actors/caller/call-queue.ts';
import { internalsOfOpened } from '../../src/actors/durable-actors.ts';
import { followMsMax } from '../../src/actors/following-calls.ts';
import { type Postponement, timersBehind, turnMs } from '../../src/actors/message.ts';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { call } from './log.ts';
import { storage, type Way, ways } from './ways.ts';

const patient = { timeoutMs: 60_000 };
const url = new URL('simulated:worker');
const endlessMs = 1e7;
const oneNode: Way = [['a', { storage, nodes: 1 }]];
const times = <Item>(length: number, make: (at: number) => Item) =>
  Promise.all(Array.from({ length }, (_, at) => make(at)));

function define(spend: (ms: number) => void) {
  return defineDurableActor({
    state: { done: [] as unknown[], count: 0, ringMs: 0, repeats: false },
    timers: {
      ring({ state, nowMs, setTimer }) {
        spend(state.ringMs);
        state.done.push('ring');
        if (state.repeats) setTimer('ring', nowMs + 1);
      },
    },
    methods: {
      work({ state }, ms: number, note: unknown = ms) {
        spend(ms);
        return state.done.push(note);
      },
      count({ state }, ms: number) {
        spend(ms);
        return ++state.count;
      },
      look: ({ state }) => state.done,
      ringIn({ state, nowMs, setTimer }, delayMs: number, ringMs: number, repeats: boolean = false) {
        Object.assign(state, { ringMs, repeats });
        setTimer('ring', nowMs + delayMs);
      },
      post({ send }, to: string, durations: number[]) {
        for (const [at, ms] of durations.entries()) send('worker', to)['work']?.(ms, at);
      },
    },
  });
}

async function start(world: World, way: Way, more: Pick<ClusterOptions, 'algorithm'>) {
  const runs: number[] = [];
  const definition = define((ms) => {
    runs.push(ms);
    world.spend(ms);
  });
  const apps = await Promise.all(
    way.map(async ([name, options]) => {
      const process = world.machine(name).spawn({ modules: { [url.href]: definition } });
      const cluster = await process.start({ ...options, ...more, stateMachines: { worker: url } });
      return { process, cluster, workers: await DurableActors.open(cluster, 'worker', definition, patient) };
    }),
  );
  const app = apps[0] ?? expect.unreachable();
  const group = await app.cluster.openGroup('worker', { stateMachine: 'worker' });
  await world.sleep(3_000);
  const at = (id: string) => app.workers.at(id, patient);
  const doneBy = async (id: string, count: number): Promise<unknown[]> => {
    for (; ; await world.sleep(50)) {
      const { done = [] } = (await app.workers.get(id, patient)) ?? {};
      if (done.length >= count) return done;
    }
  };
  /** The longest call to a quiet actor until `work` has settled. */
  const slowestDuring = async (work: Promise<unknown>): Promise<number> => {
    let [slowestMs, isOver] = [0, false];
    void Promise.allSettled([work]).then(() => (isOver = true));
    for (; !isOver; await world.sleep(50)) {
      const beganAtMs = world.time.nowMs;
      await at('quiet').look();
      slowestMs = Math.max(slowestMs, world.time.nowMs - beganAtMs);
    }
    await work;
    return slowestMs;
  };
  const warnings = () => apps.flatMap(({ process }) => process.warnings).join('\n');
  const proposals = async () => (await app.cluster.metrics()).commands.total;
  return { ...app, proposals, apps, world, group, runs, at, doneBy, slowestDuring, warnings };
}

function play(
  way: Way,
  script: (app: Awaited<ReturnType<typeof start>>) => Promise<void>,
  more: Pick<ClusterOptions, 'algorithm'> = {},
) {
  const world = new World({ seed: 1 });
  return world
    .complete('the script', start(world, way, more).then(script), 120_000)
    .finally(() => world.end());
}

test.for(Object.entries<Way>(ways))(
  'a slow method, timer and message run once, and cause no election: %s',
  ([, way]) =>
    play(way, async ({ cluster, runs, at, doneBy, slowestDuring, warnings }) => {
      let elections = 0;
      cluster.on('leader', () => elections++);
      const work = async () => {
        expect(await at('a').work(990)).toBe(1);
        await at('b').ringIn(10, 991);
        await at('a').post('c', [992, 0]);
        expect([await doneBy('b', 1), await doneBy('c', 2)]).toEqual([['ring'], [0, 1]]);
      };
      expect(await slowestDuring(work())).toBeLessThan(400);
      expect([elections, runs.toSorted()]).toEqual([0, [0, 990, 991, 992]]);
      expect(warnings()).toContain('the method "work" of the actor "a" is slow');
      expect(warnings()).toContain('the timer "ring" of the actor "b" is slow');
    }),
);

test('calls that follow slow ones give up without effect, before the claim of their entries ends', () =>
  play(oneNode, async ({ world, workers, at }) => {
    const beganAtMs = world.time.nowMs;
    const outcomes = await times(32, (note) => {
      const options = { ...patient, idempotencyKey: `${note}` };
      const formerKey = note === 0 ? undefined : `${note - 1}`;
      const worker = internalsOfOpened.get(workers)?.until(2 ** 50, 'a', options, formerKey);
      return (worker as ReturnType<typeof at>).work(300, note).then(
        () => note,
        ({ code }) => code,
      );
    });
    expect(world.time.nowMs - beganAtMs).toBeLessThan(2 * followMsMax);
    const done = await at('a').look();
    expect(done.length).toBeGreaterThan(1);
    expect(outcomes).toEqual([...done, ...Array(32 - done.length).fill('ERR_OVERLOADED')]);
  }));

test('many slow calls leave a thread free, and the spare threads end afterwards', () =>
  play(oneNode, async ({ world, process, runs, at, slowestDuring }) => {
    const { size } = process.threads;
    expect(await slowestDuring(times(12, (id) => at(`${id}`).work(900)))).toBeLessThan(300);
    expect([runs.length, process.threads.size]).toEqual([12, size + 3]);
    await world.sleep(61_000);
    expect(process.threads.size).toBe(size);
  }));

test('a method that keeps being slow for some actors stays quick for another', () =>
  play(oneNode, async ({ world, at }) => {
    const keepSlow = () => times(4, (id) => at(`${id}`).work(900));
    await keepSlow();
    const slow = keepSlow();
    await world.sleep(300);
    const beganAtMs = world.time.nowMs;
    await at('quiet').work(0);
    expect(world.time.nowMs - beganAtMs).toBeLessThan(200);
    await slow;
  }));

test('a method that is slow for each new actor stays quick for one that it was quick for', () =>
  play(oneNode, async ({ world, at }) => {
    await at('quiet').work(0);
    const slow = times(20, (id) => at(`${id}`).work(800));
    await world.sleep(1_000);
    for (let call = 0; call < 5; call++, await world.sleep(200)) {
      const beganAtMs = world.time.nowMs;
      await at('quiet').work(0);
      expect(world.time.nowMs - beganAtMs).toBeLessThan(400);
    }
    await slow;
  }));

test('quick and slow calls to one actor each get their own result', () =>
  play(oneNode, async ({ at }) => {
    const places = await times(12, (note) => at('a').work(note % 3 === 1 ? 200 : 0, note));
    const done = await at('a').look();
    expect(places.map((place) => done[place - 1])).toEqual([...done.keys()]);
  }));

test('a slow timer that is always due leaves turns to calls', () =>
  play(oneNode, async ({ world, at }) => {
    await at('a').ringIn(0, 300, true);
    await world.sleep(1_000);
    const beganAtMs = world.time.nowMs;
    await times(3, () => at('a').look());
    expect(world.time.nowMs - beganAtMs).toBeLessThan(3_000);
  }));

test('a busy actor gets only its share of the time for messages', () =>
  play(oneNode, async ({ world, at, doneBy }) => {
    await at('a').post('busy', Array(5_000).fill(4));
    const beganAtMs = world.time.nowMs;
    await at('a').post('other', [6, 6, 6]);
    await doneBy('other', 3);
    expect(world.time.nowMs - beganAtMs).toBeLessThan(400);
    const done = await doneBy('busy', 50);
    expect(done).toEqual([...done.keys()]);
  }));

test('a busy actor gets only its share of the time for calls', () =>
  play(oneNode, async ({ at, slowestDuring }) => {
    expect(await slowestDuring(times(200, () => at('busy').work(10)))).toBeLessThan(400);
  }));

test.for([
  ['one node', false, oneNode],
  ['one node', true, oneNode],
  ['etcd', false, ways.etcd],
] as const)(
  'on %s, a burst runs in order and few calls are proposed twice; with keys: %s',
  ([, hasKeys, way]) =>
    play(way, async ({ workers, proposals }) => {
      const before = await proposals();
      const counts = await times(1_000, (at) =>
        workers.at('a', { ...patient, idempotencyKey: hasKeys ? `${at}` : undefined }).count(1),
      );
      // The first window spans two batches, of which the second overtakes what the first leaves over.
      const ordered = [...counts.slice(0, firstWindow).sort((a, b) => a - b), ...counts.slice(firstWindow)];
      expect(ordered).toEqual(await times(1_000, (at) => at + 1));
      expect((await proposals()) - before).toBeLessThan(1_600);
    }),
);

test('calls keep their order behind slow ones, and do not poll', () =>
  play(oneNode, async ({ world, at, proposals }) => {
    const before = await proposals();
    const counts = await times(100, async (number) => {
      await world.sleep(10 * number);
      return at('a').count(number % 50 === 0 ? 900 : 0);
    });
    expect(counts).toEqual(await times(100, (number) => number + 1));
    expect((await proposals()) - before).toBeLessThan(250);
  }));

test('after costly calls, cheap ones soon share large entries again', () =>
  play(ways.etcd, async ({ world, at }) => {
    const costly = times(6, () => at('a').count(20));
    const cheap = times(2_000, () => at('a').count(0));
    await costly;
    let writes = 0;
    world.etcd.listeners.add(() => void writes++);
    await cheap;
    expect(writes).toBeLessThan(25);
  }));

test('calls that expire or are aborted in the queue have no effect', () =>
  play(oneNode, async ({ workers, at }) => {
    const aborting = new AbortController();
    const attempt = (options: object) =>
      workers
        .at('a', options)
        .count(10)
        .then(
          () => 'ran',
          ({ code }) => code,
        );
    const burst = times(300, () => attempt({ timeoutMs: 1_000 }));
    const aborted = attempt({ signal: aborting.signal });
    aborting.abort();
    expect(await aborted).toBe('ERR_ABORTED');
    const outcomes = await burst;
    expect(new Set(outcomes)).toEqual(new Set(['ran', 'ERR_OVERLOADED']));
    expect(await at('a').count(0)).toBe(outcomes.indexOf('ERR_OVERLOADED') + 1);
  }));

test.each<[string, keyof typeof ways, (app: Awaited<ReturnType<typeof start>>) => unknown]>([
  [
    'the followers are down',
    'one process',
    async ({ cluster, group }) => {
      const { leader, members } = group.status();
      for (const node of members) if (node !== leader) await cluster.faults.kill(node);
    },
  ],
  [
    'the other machines are down',
    'several machines',
    ({ apps }) => apps.slice(1).map(({ process }) => process.kill()),
  ],
  ['etcd is down', 'etcd', ({ world }) => (world.etcd.isDown = true)],
])('the calls in the queue name the same outage as proposed ones when %s', (_, way, strike) =>
  play(ways[way] as Way, async (app) => {
    await strike(app);
    const errors = await times(firstWindow + 2, () =>
      app.workers
        .at('a')
        .count(0)
        .catch((error) => error),
    );
    const [outage] = errors[0].details.outages;
    const expected = { code: 'ERR_NO_QUORUM', message: expect.stringContaining(outage) };
    expect(errors.slice(firstWindow)).toMatchObject([expected, expected]);
  }),
);

test('a stop of the cluster ends the calls in the queue', () =>
  play(oneNode, async ({ world, cluster, at }) => {
    const codes = times(300, () =>
      at('a')
        .count(900)
        .catch(({ code }) => code),
    );
    await world.sleep(500);
    await cluster.stop();
    expect(new Set((await codes).slice(1))).toEqual(new Set(['ERR_STOPPED']));
  }));

test('a call that gives up has no effect, and frees its actor', () =>
  play(oneNode, async ({ workers, at }) => {
    await expect(workers.at('a', { timeoutMs: 400 }).work(900)).rejects.toMatchObject({
      code: 'ERR_OVERLOADED',
      message: expect.stringContaining('no effect: the method "work" of the actor "a" is slow'),
    });
    expect(await at('a').look()).toEqual([]);
  }));

test('only the call with the ticket gets a slow outcome', () =>
  play(oneNode, async ({ world, group }) => {
    const attempt = (ticket = 0) =>
      group.propose([...call('a', 'work', 200), ticket]).catch(({ details }) => details);
    const { details } = (await attempt()) as { details: Postponement };
    await world.sleep(300);
    expect(await attempt()).toMatchObject({ code: timersBehind });
    expect(await attempt(details.ticket)).toBe(1);
  }));

test('a slow outcome is void once another node has led, which may have run its actor at a later time', () =>
  play(ways['one process'], async ({ world, group, runs }) => {
    const attempt = (ticket = 0) =>
      group.propose([...call('a', 'work', 200), ticket]).catch(({ details }) => details);
    const { details } = (await attempt()) as { details: Postponement };
    const { leader = '', members } = group.status();
    await group.transferLeadership(members.find((node) => node !== leader) as string);
    await group.transferLeadership(leader);
    await world.sleep(300);
    expect(await attempt(details.ticket)).toMatchObject({ code: timersBehind });
    expect(runs).toEqual([200, 200]);
  }));

test('on etcd a slow call succeeds while another instance keeps changing its actor', () =>
  play([...ways.etcd, ...ways.etcd], async ({ apps, at }) => {
    let [count, isOver] = [0, false];
    const slow = at('a')
      .work(900)
      .finally(() => (isOver = true));
    for (; !isOver; count++) await apps[1]?.workers.at('a', patient).work(0);
    const done = await at('a').look();
    expect([done.length, done[(await slow) - 1]]).toEqual([count + 1, 900]);
  }));

test('on etcd an instance gives up its turn when another has answered its slow call with the same key', () =>
  play([...ways.etcd, ...ways.etcd, ...ways.etcd], async ({ world, apps }) => {
    for (const [round, { workers }] of [...apps, ...apps].entries()) {
      const keyed = { ...patient, idempotencyKey: `key ${round}` };
      await Promise.all(apps.map((app) => app.workers.at('a', keyed).work(300)));
      const beganAtMs = world.time.nowMs;
      await workers.at('a', patient).look();
      expect(world.time.nowMs - beganAtMs).toBeLessThan(turnMs / 2);
    }
  }));

test('on etcd a slow message is handled while two instances keep changing its actor', () =>
  play([...ways.etcd, ...ways.etcd], async ({ world, apps, at }) => {
    await at('a').post('b', [700]);
    const untilMs = world.time.nowMs + 10_000;
    const outcomes = apps.map(async ({ workers }) => {
      const { work, look } = workers.at('b', patient);
      while (world.time.nowMs < untilMs && !(await look()).includes(0)) await work(0, 'call');
    });
    await Promise.all(outcomes);
    expect(world.time.nowMs).toBeLessThan(untilMs);
  }));

test.for(oneInCi(['raft', 'multi-paxos'] as const, 1))(
  'slow calls and messages take effect once across failovers: %s',
  (algorithm) =>
    play(
      ways['one process'],
      async ({ world, cluster, at, doneBy }) => {
        await at('a').post('b', Array(8).fill([0, 30, 300]).flat());
        const calls = times(8, () => at('c').work(300));
        for (const node of 'abcabc') {
          await world.sleep(200);
          await cluster.faults.kill(node);
          await cluster.faults.restart(node);
        }
        expect((await calls).toSorted()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
        expect(await doneBy('b', 24)).toEqual(await times(24, Number));
      },
      { algorithm },
    ),
);

test('a backup completes while handlers keep running', () =>
  play(oneNode, async ({ world, cluster, at }) => {
    let isOver = false;
    const calls = times(4, async (id) => {
      await world.sleep(id);
      while (!isOver) await at(`${id}`).work(30);
    });
    await expect(cluster.backup('/backup', { timeoutMs: 5_000 })).resolves.toBeDefined();
    isOver = true;
    await calls;
  }));

test('a pause of the process interrupts no handler', () =>
  play(oneNode, async ({ world, process, at }) => {
    // The handler spends 300 ms beyond the pause.
    const result = at('a').work(5_300);
    await world.sleep(30);
    process.pause();
    await world.sleep(5_000);
    process.resume();
    expect(await result).toBe(1);
  }));

test('an endless method, timer or message is interrupted and named', () =>
  play(oneNode, async ({ world, cluster, group, at, warnings }) => {
    const other = at('x').work(0);
    await expect(at('a').work(endlessMs)).rejects.toThrow('method "work" of the actor "a" was interrupted');
    expect(await other).toBe(1);
    await at('t').ringIn(0, endlessMs);
    await at('a').post('b', [endlessMs]);
    await world.sleep(4_000);
    expect(await group.query(['inspect', 't'])).toMatchObject({
      timers: [{ retryAtMs: expect.any(Number) }],
    });
    expect((await cluster.health()).problems.join()).toContain(
      'timer "ring" of the actor "t" was interrupted',
    );
    expect(warnings()).toContain('message 1 from worker "a" to the method "work" of the actor "b" failed');
  }));

test('a timer that hangs for many actors is suspended, and a sound actor runs it before its next call', () =>
  play(oneNode, async ({ world, at, runs }) => {
    await at('sound').ringIn(4_000, 0);
    await times(9, (id) => at(`${id}`).ringIn(0, endlessMs));
    await world.sleep(5_000);
    expect(runs).toHaveLength(5);
    await expect(at('sound').look()).rejects.toMatchObject({
      code: 'ERR_OVERLOADED',
      message: expect.stringContaining('suspended'),
    });
    await world.sleep(10_000);
    expect(await at('sound').look()).toEqual(['ring']);
  }));

test.for([
  [1, 0],
  [undefined, 3],
] as const)(
  'actors with the version %s start %i threads on three nodes',
  async ([version, count], { onTestFinished }) => {
    const world = new World({ seed: 1 });
    onTestFinished(() => world.end());
    const definition = defineDurableActor({ version: version as number, state: {}, methods: {} });
    const process = world.machine('a').spawn({ modules: { [url.href]: definition } });
    const cluster = await world.complete(
      'the start',
      process.start({ storage, stateMachines: { one: url, two: url } }),
    );
    for (const name of ['one', 'two'])
      await world.complete(name, DurableActors.open(cluster, name, definition));
    await world.runFor(6_000);
    expect(process.handlerStarts).toBe(count);
  },
);

test.each([
  ['one node', oneNode],
  ['etcd', ['a', 'b'].map((name) => [name, ways.etcd[0]?.[1]]) as Way],
])('on %s, the repetitions of a slow call with an idempotency key count once', (_, way) =>
  play(way, async ({ apps, at, runs, world }) => {
    const results = await times(6, async (number) => {
      await world.sleep(100 * number);
      return apps[number % apps.length]?.workers.at('a', { ...patient, idempotencyKey: 'k' }).work(300);
    });
    expect(results).toEqual(Array(6).fill(1));
    expect(await at('a').look()).toEqual([300]);
    expect(runs.length).toBeLessThanOrEqual(apps.length);
  }),
);
