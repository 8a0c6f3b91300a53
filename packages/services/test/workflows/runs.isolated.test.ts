// @module-tag slow
/** Workflows on a simulated cluster: their contract, and what needs skipped time, faults or a look at their calls. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { DurableActors, defineWorkflow, Jobs, Workflows } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hashOf } from '../../src/workflows/run-format.ts';
import { range } from '../contract/steps.ts';
import { intercepted } from '../intercept.ts';
import { all, contract, dayMs, patient, stock } from './contract.ts';
import { simulateShop, stateMachines } from './shop.ts';

for (const [name, play] of Object.entries(contract)) {
  test(name, () => simulateShop(play));
  test(`${name}, with eager`, () => simulateShop(play, { eager: true }));
}

const waiter = defineWorkflow({
  steps: { echo: (_, ms: number) => ms },
  async run(flow, ms: number) {
    const sinceMs = flow.nowMs;
    await flow.sleep(await flow.steps.echo(ms));
    return flow.nowMs - sinceMs;
  },
});

test('a run waits for a month that is skipped, and is kept for a week', () =>
  simulateShop(async ({ cluster, open }) => {
    const waiters = await open(waiter);
    await waiters.at('a').start(30 * dayMs);
    await cluster.skip(29 * dayMs);
    expect(await waiters.get('a')).toMatchObject({ status: 'waiting' });
    await cluster.skip(7 * dayMs);
    expect(((await waiters.get('a'))?.result ?? 0) / dayMs).toBeCloseTo(30);
    await cluster.skip(2 * dayMs);
    expect(await waiters.get('a')).toBeUndefined();
  }));

test('a worker drops a run that has waited for a minute, unless its history is long', () =>
  simulateShop(async ({ cluster, open }) => {
    const executed: string[] = [];
    const orders = await open(
      defineWorkflow({
        steps: { work: (_, at: number) => at },
        async run({ id, steps, waitFor }, length: number) {
          executed.push(id);
          for (const at of range(length)) await steps.work(at);
          await waitFor('paid');
          await waitFor('shipped');
        },
      }),
    );
    await orders.at('short').start(5);
    await orders.at('long').start(120);
    await cluster.sleep(40_000);
    await orders.at('recent').start(5);
    await cluster.sleep(40_000);
    await orders.at('new').start(5);
    await cluster.sleep(1_000);
    executed.length = 0;
    for (const id of ['short', 'long', 'recent']) await orders.at(id).notify('paid');
    await cluster.sleep(1_000);
    expect(new Set(executed)).toEqual(new Set(['short']));
    for (const id of ['short', 'long', 'recent'])
      expect(await orders.get(id)).toMatchObject({ waitingFor: ['notice shipped'] });
  }));

test('check replays a bounded number of runs at the same time, and yields the misfits in order', () =>
  simulateShop(async ({ cluster, open }) => {
    const ids = range(70).map((at) => `${100 + at}`);
    const waiters = await open(waiter);
    await Promise.all(ids.map((id) => waiters.at(id, patient).start(dayMs)));
    await cluster.sleep(5_000);
    const replayed = new Set<string>();
    const changed = defineWorkflow({
      steps: { other: () => undefined },
      run: ({ id, steps }) => replayed.add(id) && steps.other(),
    });
    const seen: [id: string, replayed: number][] = [];
    for await (const { id } of (await open(changed, { work: false })).check()) seen.push([id, replayed.size]);
    expect(seen).toEqual(ids.map((id, at) => [id, at < 64 ? 64 : 70]));
  }));

test('opening an invalid definition fails, and names the workflow and the option', () =>
  simulateShop(async ({ cluster }) => {
    const run = () => undefined;
    const invalid = {
      options: null,
      run: {},
      step: { run, step: {} },
      version: { run, version: 0 },
      keepMs: { run, keepMs: 1 },
      steps: { run, steps: new Map([['pay', run]]) },
      'steps.pay': { run, steps: { pay: 1 } },
      'steps.pay.retry': { run, steps: { pay: { run, retry: 1 } } },
      'steps.pay.undo': { run, steps: { pay: { run, undo: 1 } } },
      retries: { run, steps: { pay: { run, retries: 101 } } },
    };
    for (const [option, options] of Object.entries(invalid))
      await expect(Workflows.open(cluster, 'order', defineWorkflow(options as never))).rejects.toMatchObject({
        code: 'ERR_OPTION_INVALID',
        message: expect.stringMatching(/^defineWorkflow\(\) of "order": /),
        details: { option },
      });
    await expect(Workflows.open(cluster, 'order', defineWorkflow(invalid.retries))).rejects.toThrow(
      'steps.pay: option retries',
    );
  }));

test('a definition keeps the steps that it was given', () =>
  simulateShop(async ({ open }) => {
    const steps = { region: { run: () => 'eu' } };
    const definition = defineWorkflow({ steps, run: (flow) => flow.steps.region() });
    steps.region.run = () => 'us';
    const run = (await open(definition)).at('a');
    await run.start();
    expect(await run.result()).toBe('eu');
  }));

test('a loop over one notice is stuck instead of blocking its worker, and many waits that end are not', () =>
  simulateShop(
    async (shop) => {
      const order = defineWorkflow({
        async run({ id, waitFor }) {
          await waitFor('answer');
          await Promise.all(range(1_001).map(() => waitFor('answer')));
          // The bound only keeps this test from hanging without the guard.
          for (const _ of range(id === 'loop' ? 5_000 : 900)) await waitFor('answer');
          await waitFor('more');
          for (const _ of range(900)) await waitFor('answer');
        },
      });
      const orders = await shop.open(order);
      for (const id of ['fine', 'loop']) {
        await orders.at(id).start();
        for (const name of ['answer', 'more']) await orders.at(id).notify(name, 'no');
      }
      const stuck = { problem: expect.stringContaining('keeps getting the notice "answer"') };
      await shop.until(() => all(orders.list()), [{ status: 'completed' }, stuck]);
    },
    { nodes: 1 },
  ));

test('a run starts another one and notifies it, and a value in the place of the print is refused', () =>
  simulateShop(
    async ({ open }) => {
      const order = defineWorkflow({
        async run({ id, call, waitFor }, input: string) {
          if (id === 'other') return [input, await waitFor('paid')];
          const other = call('order', 'other');
          await other['start']?.('tea', { version: 1 });
          await other['notify']?.('paid', hashOf(5));
          return other['notify']?.('late', 1, 2).catch(({ message }: Error) => message);
        },
      });
      const orders = await open(order);
      await orders.at('a').start('');
      expect(await orders.at('a').result()).toContain('at most two arguments');
      expect(await orders.at('other').result()).toEqual(['tea', hashOf(5)]);
    },
    { nodes: 1 },
  ));

test('a worker of all queues makes no call and gives no warning for the jobs of a workflow', () =>
  simulateShop(async ({ cluster, open }) => {
    const warned = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => warned.mockRestore());
    const waiters = await open(waiter, { concurrency: 1 });
    const calls: unknown[] = [];
    const watched = intercepted(cluster.addClient('ordinary'), ([name]) => calls.push(name));
    await Jobs.open({ ...watched, spawn: cluster.spawn }, { ...patient, threads: false });
    await cluster.sleep(1_000);
    expect(calls.splice(0)).toContain('queuedTasks');
    await Promise.all(range(20).map((at) => waiters.at(`${at}`).start(at * 100)));
    await waiters.at('19').result();
    expect([calls, warned.mock.calls]).toEqual([[], []]);
  }));

test('a worker that was frozen with an answer in flight does not run the step that its successor has recorded', () =>
  simulateShop(async ({ cluster, open }) => {
    const ran: number[] = [];
    const order = defineWorkflow({
      steps: { work: (_, round: number) => void ran.push(round) },
      run: ({ steps }) => steps.work(1).then(() => steps.work(2)),
    });
    // The command is on its way by the time that the process stops.
    const frozen = intercepted(cluster.addClient('frozen'), (call) => {
      if (call.includes('record' as never))
        void cluster.sleep(0.01).then(() => cluster.faults.pause('frozen'));
    });
    await Workflows.open({ ...frozen, spawn: cluster.spawn }, 'order', order, patient);
    const run = (await open(order, { work: false })).at('a');
    await run.start();
    await cluster.sleep(1_000);
    expect(ran).toEqual([1]);
    await open(order);
    await run.result();
    await cluster.faults.resume('frozen');
    await cluster.sleep(1_000);
    expect(ran).toEqual([1, 2]);
  }));

test.each(['begin', 'finish'])(
  'a cancellation before the last %s undoes a run that has all that it needs',
  (method) =>
    simulateShop(async ({ cluster, open }) => {
      const undo = vi.fn();
      const order = defineWorkflow({
        steps: { book: { run: () => undefined, undo } },
        run: ({ steps, waitFor }) => steps.book().then(() => waitFor('paid')),
      });
      const run = (await open(order, { work: false })).at('a');
      let isPaid = false;
      const worker = intercepted(cluster, (call) => isPaid && call.includes(method as never) && run.cancel());
      await Workflows.open({ ...worker, spawn: cluster.spawn }, 'order', order, patient);
      await run.start();
      await cluster.sleep(1_000);
      isPaid = true;
      await run.notify('paid');
      await expect(run.result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      expect(undo).toHaveBeenCalledOnce();
    }),
);

test("the app's promises keep their contexts while they alternate with those of a workflow", () =>
  simulateShop(async ({ open }) => {
    const context = new AsyncLocalStorage<string>();
    onTestFinished(() => context.disable());
    const seen: unknown[] = [];
    const look = async (): Promise<void> => {
      for (const _ of range(3)) seen.push(await Promise.resolve().then(() => context.getStore()));
    };
    let begin = (): void => undefined;
    void context.run('app', () => new Promise<void>((resolve) => (begin = resolve)).then(look));
    const order = defineWorkflow({ run: () => Promise.all([begin(), context.run('run', look)]) });
    const run = (await open(order)).at('a');
    await run.start();
    await run.result();
    expect(seen.slice(0, 6)).toEqual(['run', 'app', 'run', 'app', 'run', 'app']);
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
      expect([await shelves.get('tea', patient), repeats]).toMatchObject([{ count: 16 }, 0]);
    },
    { seed: 2, faults: true },
  ));

test("the reply to a removed run's call does not reach a new run with the same id", () =>
  simulateShop(async (shop) => {
    const { cluster } = shop;
    const order = defineWorkflow({
      run: ({ call }, count: number) => call<typeof stock>('late', 'tea').add(count),
    });
    const orders = await shop.open(order);
    const run = orders.at('a', patient);
    // Both calls have the same key, and wait until their receiver is deployed.
    const calling = { waitingFor: ['call late.add #1 (tea)'] };
    await run.start(1);
    await shop.until(() => orders.get('a'), calling);
    await run.remove({ force: true });
    await run.start(10);
    await shop.until(() => orders.get('a'), calling);

    cluster.deploy({ stateMachines: { ...stateMachines, late: stock } });
    for (const node of 'abc') await cluster.faults.restart(node);
    expect(await run.result()).toBe(11);
  }));

test('every sleep ends, although more are due at once than one timer wakes', () =>
  simulateShop(
    async (shop) => {
      const order = defineWorkflow({
        run: async ({ sleep }) => (await Promise.all(range(250).map(() => sleep(10_000)))).length,
      });
      const orders = await shop.open(order);
      await orders.at('a').start();
      await shop.until(() => orders.get('a'), { status: 'waiting' });
      // The sleeps began at different times, so only an outage makes them all due together.
      await shop.cluster.faults.pause('a');
      await shop.sleep(15_000);
      await shop.cluster.faults.resume('a');
      await shop.until(() => orders.get('a'), { status: 'completed', result: 250 });
    },
    { nodes: 1 },
  ));

test('prints are a stored format, and ignore the order of fields', () => {
  const values = [undefined, 'ü', [1, '1', null, 1n], { b: new Date(5), a: new Map([[1, new Set([true])]]) }];
  expect([...values, Uint8Array.of(1)].map(hashOf)).toMatchInlineSnapshot(`
    [
      "46598f569e150a88cf0161aab0ed149b",
      "98cccdb87fd3b2b6380bb37e942e7e58",
      "bd1f7cb1a77dd1903157c02803026977",
      "c79b0166c0042244802617ac4566bb8c",
      "52708613178741346eea0a8402fa122b",
    ]
  `);
  expect(hashOf({ a: 1, b: 2 })).toBe(hashOf({ b: 2, a: 1 }));
});
