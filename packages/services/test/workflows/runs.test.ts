// @module-tag slow
/** What the reference promises of the runs of a workflow, on a simulated cluster. */
import { expect, expectTypeOf, test } from 'vitest';
import { DurableActors, defineWorkflow, type Flow, Jobs, NonRetryableError } from '../../src/index.ts';
import runActor from '../../src/workflows/actor.ts';
import { printOf, troublesId } from '../../src/workflows/run-format.ts';
import { all, patient, type Shop, simulateShop, stock } from './shop.ts';

const dayMs = 86_400_000;
const code = (code: string) => ({ code });

async function troubles({ cluster }: Shop): Promise<{ stuck: number; undoFailed: number }> {
  await cluster.sleep(200);
  await using runs = await DurableActors.open(cluster, 'order', runActor);
  const { stuck, undoFailed } =
    (await runs.read(troublesId, { stuck: {}, undoFailed: {} }))?.collections ?? {};
  return { stuck: stuck?.size ?? 0, undoFailed: undoFailed?.size ?? 0 };
}

test('a run takes steps, retries, calls, sleeps and notices, and another worker continues it without repeating any', () =>
  simulateShop(async ({ cluster, open }) => {
    const attempts: [string, number][] = [];
    const order = defineWorkflow({
      steps: {
        charge({ key, attempt }, cents: number) {
          attempts.push([key, attempt]);
          if (attempt < 3) throw new Error('the bank is busy');
          return { cents, at: new Date(7) };
        },
      },
      async run({ steps, call, sleep, waitFor }, count: number) {
        const receipt = await steps.charge(await call<typeof stock>('stock', 'tea').add(count));
        const parcel = await Promise.race([waitFor<string>('shipped'), sleep(7 * dayMs)]);
        await sleep(30 * dayMs);
        return { receipt, parcel };
      },
    });
    const first = await open(order);
    const ordinary = await Jobs.open(cluster, { threads: false });
    await Promise.all([first.at('o1').start(3), first.at('o1').start(3)]);
    await cluster.sleep(5_000);
    expect(await first.get('o1')).toMatchObject({
      status: 'waiting',
      waitingFor: ['notice shipped', 'sleep #1'],
    });
    expect(await ordinary.queues()).toMatchObject([
      { waiting: 0, running: 0, delayed: 0, failedAttempts: 0 },
    ]);
    await first.close();

    const client = await open(order, { work: false });
    await client.at('o1').notify('shipped', 'parcel 5');
    await using _worker = await open(order);
    await cluster.sleep(1_000);
    await cluster.skip(31 * dayMs);
    const result = await client.at('o1').result();
    expectTypeOf(result.receipt.at).toEqualTypeOf<Date>();
    expect(result).toEqual({ receipt: { cents: 3, at: new Date(7) }, parcel: 'parcel 5' });
    expect(attempts).toEqual([1, 2, 3].map((attempt) => [attempts[0]?.[0], attempt]));
    expect((await all(client.history('o1'))).at(-1)).toMatchObject({ type: 'completed', name: 'run' });

    await expect(client.at('o1').start(4)).rejects.toMatchObject(code('ERR_CONFLICT'));
    await client.at('o1').notify('shipped', 'parcel 5');
    await expect(client.at('o1').notify('late')).rejects.toMatchObject(code('ERR_CONFLICT'));
    const unknown = client.at('unknown');
    for (const use of [unknown.result, unknown.cancel, unknown.retry, () => unknown.notify('a')])
      await expect(use()).rejects.toMatchObject(code('ERR_NOT_FOUND'));
    expect((await all(client.list())).map(({ id }) => id)).toEqual(['o1']);
    await cluster.skip(8 * dayMs);
    await cluster.sleep(1_000);
    expect(await client.get('o1')).toBeUndefined();
  }));

test('a failure undoes every step that has begun and every registered undo, the latest first', () =>
  simulateShop(async (shop) => {
    const undone: string[] = [];
    const keys = new Map<string, string>();
    const order = defineWorkflow({
      steps: {
        book: {
          async run({ key }, what: string) {
            keys.set(key, what);
            await shop.cluster.sleep(500);
            if (what === 'car') throw new Error('the answer was lost');
          },
          undo({ key }, what: string) {
            undone.push(`${what} ${keys.get(key)}`);
            if (what === 'hotel') throw new NonRetryableError('no refund');
          },
        },
        note: (_, text: string) => void undone.push(text),
      },
      async run({ steps, call, undo }) {
        await steps.book('flight');
        undo(() => steps.note('noted'));
        // The rejection is there before the code awaits it, in a promise of the workflow's own.
        const early = (async () => call<typeof stock>('stock', 'tea').refuse())();
        await steps.book('train');
        await Promise.all([steps.book('hotel'), steps.book('car'), early]);
      },
    });
    const orders = await shop.open(order);
    await orders.at('o').start();
    await expect(orders.at('o').result()).rejects.toMatchObject({
      code: 'ERR_TASK_FAILED',
      cause: { message: 'sold out', code: 'SOLD_OUT' },
    });
    expect(undone).toEqual(['car car', 'hotel hotel', 'train train', 'noted', 'flight flight']);
    expect((await orders.get('o'))?.undoErrors).toMatchObject([{ message: 'no refund' }]);
    expect(await troubles(shop)).toEqual({ stuck: 0, undoFailed: 1 });
    await orders.at('o').remove();
    expect(await troubles(shop)).toEqual({ stuck: 0, undoFailed: 0 });
  }));

test('a cancellation lets the hundred steps in flight end, drops the others, and throws nothing into the code', () =>
  simulateShop(async ({ cluster, open }) => {
    const [begun, undone] = [new Set<number>(), new Set<number>()];
    let hasLeft = false;
    const order = defineWorkflow({
      steps: {
        book: {
          run: (_, seat: number) => cluster.sleep(begun.add(seat) && 2_000),
          undo: (_, seat: number) => void undone.add(seat),
        },
      },
      async run({ steps }) {
        try {
          await Promise.all(Array.from({ length: 130 }, (_, seat) => steps.book(seat)));
        } finally {
          hasLeft = true;
        }
      },
    });
    const orders = await open(order);
    await orders.at('o').start();
    await cluster.sleep(1_000);
    await orders.at('o').cancel();
    await expect(orders.at('o').result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect([begun.size, hasLeft]).toEqual([100, false]);
    expect(undone).toEqual(begun);
  }));

test('a child gives its result, and is cancelled if it loses a race or its parent is removed', () =>
  simulateShop(async ({ cluster, open }) => {
    const parcel = defineWorkflow({
      run: async ({ sleep }, ms: number) => sleep(ms).then(() => 'x'.repeat(2_000)),
    });
    const order = defineWorkflow({
      run: ({ child, sleep }, [childMs, patienceMs]: [number, number]) =>
        Promise.race([child<typeof parcel>('parcel', childMs), sleep(patienceMs)]),
    });
    const [orders, parcels] = [await open(order), await open(parcel, { name: 'parcel' })];
    await orders.at('quick').start([10, dayMs]);
    await orders.at('slow').start([dayMs, 1_000]);
    await orders.at('removed').start([dayMs, dayMs]);
    expect(await orders.at('quick').result()).toHaveLength(2_000);
    expect(await orders.at('slow').result()).toBeUndefined();
    await orders.at('removed').remove();
    await cluster.sleep(2_000);
    const statuses = (await all(parcels.list())).map(({ status }) => status);
    expect(statuses.sort()).toEqual(['cancelled', 'cancelled', 'completed']);
  }));

test('code that does not fit runs no step, and a version, a rollback or force continues the run', () =>
  simulateShop(async (shop) => {
    const ran: string[] = [];
    const release = (version: number, first: (flow: Flow) => string) =>
      defineWorkflow({
        version,
        steps: { say: (_, word: string) => void ran.push(word) },
        async run(flow) {
          await flow.steps.say(first(flow));
          await flow.waitFor('go');
          await flow.steps.say('last');
        },
      });
    const old = await shop.open(release(1, () => 'old'));
    for (const id of ['a', 'b']) await old.at(id).start();
    await shop.cluster.sleep(1_000);
    await old.close();

    const versioned = release(2, ({ version }) => (version < 2 ? 'old' : 'new'));
    expect(await all((await shop.open(versioned, { work: false })).check())).toEqual([]);
    const careless = await shop.open(release(1, () => 'new'));
    const problem = 'step say #1 now has other arguments than in the history';
    expect(await all(careless.check('a'))).toEqual([{ id: 'a', problem }]);
    for (const id of ['a', 'b']) await careless.at(id).notify('go');
    await shop.cluster.sleep(2_000);
    expect(await careless.get('a')).toMatchObject({ status: 'stuck', problem });
    expect([await troubles(shop), ran]).toEqual([{ stuck: 2, undoFailed: 0 }, ['old', 'old']]);
    await careless.at('a').retry({ force: true });
    await careless.at('a').result();
    await careless.close();

    await (await shop.open(versioned)).at('b').result();
    expect([await troubles(shop), ran]).toEqual([
      { stuck: 0, undoFailed: 0 },
      ['old', 'old', 'last', 'last'],
    ]);
  }));

test('mistakes make a run stuck instead of undoing it, and a result that cannot be stored fails its step', () =>
  simulateShop(async ({ cluster, open }) => {
    let undos = 0;
    const order = defineWorkflow({
      steps: {
        book: { run: () => undefined, undo: () => void undos++ },
        fragile: { run: () => undefined, undo: () => Object(undefined).missing() },
        odd: () => () => undefined,
      },
      async run({ steps, sleep }, mistake: string) {
        await steps.book();
        if (mistake === 'typo') Object(undefined).missing();
        if (mistake === 'sleep') await sleep(Number.NaN).catch(() => undefined);
        if (mistake === 'foreign') await cluster.sleep(10);
        if (mistake === 'undo') await steps.fragile().then(() => Promise.reject(new Error('too late')));
        if (mistake === 'step') return steps.odd().catch((error) => error.code);
        return Symbol();
      },
    });
    const orders = await open(order);
    const problems = {
      typo: /^TypeError.*runs\.test/,
      sleep: /a sleep is invalid/,
      foreign: /not from its flow/,
      undo: /undo of step fragile #1 has thrown TypeError/,
      result: /the result is invalid/,
    };
    for (const id of [...Object.keys(problems), 'step']) await orders.at(id).start(id);
    expect(await orders.at('step').result()).toBe('ERR_VALUE_INVALID');
    await cluster.sleep(2_000);
    for (const [id, problem] of Object.entries(problems))
      expect(await orders.get(id)).toMatchObject({
        status: 'stuck',
        problem: expect.stringMatching(problem),
      });
    expect(undos).toBe(0);
    await orders.at('typo').cancel();
    await expect(orders.at('typo').result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect(undos).toBe(1);
  }));

test('under faults each call counts once, and no recorded step runs again', () =>
  simulateShop(
    async ({ cluster, open }) => {
      const latest = new Map<string, number>();
      let repeats = 0;
      const order = defineWorkflow({
        steps: {
          work(_, id: string, round: number) {
            if (round < (latest.get(id) ?? 0)) repeats++;
            latest.set(id, round);
            return cluster.sleep(100);
          },
        },
        async run({ id, steps, call, sleep }) {
          for (let round = 0; round < 4; round++)
            await Promise.all([
              steps.work(id, round),
              call<typeof stock>('stock', 'tea').add(1),
              sleep(1_500),
            ]);
        },
      });
      const [orders] = [await open(order), await open(order)];
      const ids = ['a', 'b', 'c', 'd'];
      for (const id of ids) await orders.at(id, patient).start();
      for (const id of ids) await orders.at(id).result();
      await using shelves = await DurableActors.open(cluster, 'stock', stock, patient);
      expect([await shelves.get('tea', patient), repeats]).toEqual([{ count: 16 }, 0]);
    },
    { seed: 2, faults: true },
  ));

test('prints are a stored format, and ignore the order of fields', () => {
  const values = [undefined, 'ü', [1, '1', null, 1n], { b: new Date(5), a: new Map([[1, new Set([true])]]) }];
  expect([...values, Uint8Array.of(1)].map(printOf)).toMatchInlineSnapshot(`
    [
      "46598f569e150a88cf0161aab0ed149b",
      "98cccdb87fd3b2b6380bb37e942e7e58",
      "bd1f7cb1a77dd1903157c02803026977",
      "c79b0166c0042244802617ac4566bb8c",
      "52708613178741346eea0a8402fa122b",
    ]
  `);
  expect(printOf({ a: 1, b: 2 })).toBe(printOf({ b: 2, a: 1 }));
});
