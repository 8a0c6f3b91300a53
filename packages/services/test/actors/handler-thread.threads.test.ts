// @module-tag slow
/** Real handler threads that block, end, or cannot load their module. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect, type TestContext, test } from 'vitest';
import { patiently } from '../../../core/test/eventually.ts';
import { Children } from '../processes/child.ts';

const patient = { timeoutMs: 60_000 };
const source = `
import { appendFileSync } from 'node:fs';
import { defineDurableActor } from '${new URL('../../dist/index.js', import.meta.url)}';
import { price } from './price.mjs';
export default defineDurableActor({
  state: { count: 0 },
  migrations: [],
  methods: {
    add: ({ state }) => ++state.count,
    price: () => price,
    exit: () => process.exit(7),
    throwLater: () => void setTimeout(() => { throw new Error('left behind'); }),
    block({ state }) {
      appendFileSync(new URL('./runs', import.meta.url), '.');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
      return ++state.count;
    },
  },
});`;
type Methods = Record<'add' | 'price' | 'exit' | 'throwLater' | 'block', (actor: unknown) => number>;

async function start(onTestFinished: TestContext['onTestFinished']) {
  const module = pathToFileURL(join(new Children(onTestFinished).folder, 'counter.mjs'));
  writeFileSync(module, source);
  writeFileSync(new URL('./price.mjs', module), 'export const price = 1;');
  const cluster = await Cluster.start({ nodes: 1, stateMachines: { counter: module }, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  const { default: definition } = await import(module.href);
  const counters = await DurableActors.open<unknown, Methods>(cluster, 'counter', definition, patient);
  return { module, cluster, counters, warnings };
}

test('a blocking handler runs once, and a callback that throws later is reported', async ({
  onTestFinished,
}) => {
  const { module, counters, warnings } = await start(onTestFinished);
  await counters.at('a', patient).throwLater();
  await expect.poll(() => warnings.join(), patiently).toContain('left behind');
  expect(await counters.at('a', patient).block()).toBe(1);
  expect(readFileSync(new URL('./runs', module), 'utf8')).toBe('.');
  await expect.poll(() => warnings.join(), patiently).toContain('"block" of the actor "a" is slow');
});

test('the default deadline of opening does not count the loading of the module', async ({
  onTestFinished,
}) => {
  const module = pathToFileURL(join(new Children(onTestFinished).folder, 'counter.mjs'));
  writeFileSync(new URL('./price.mjs', module), 'export const price = 1;');
  writeFileSync(
    module,
    `${source}
    import { isMainThread, workerData } from 'node:worker_threads';
    const isHandlerThread = workerData?.answers !== undefined;
    if (!isMainThread && !isHandlerThread) await new Promise((resolve) => setTimeout(resolve, 5_500));`,
  );
  await using cluster = await Cluster.start({
    nodes: 1,
    stateMachines: { counter: module },
    storage: 'memory',
  });
  const { default: definition } = await import(module.href);
  await expect(DurableActors.open(cluster, 'counter', definition, { timeoutMs: 200 })).rejects.toThrow(
    'no node has loaded its state machine in time',
  );
  const counters = await DurableActors.open(cluster, 'counter', definition);
  expect(await counters.get('a', patient)).toBeUndefined();
});

test('replaced files take effect only once no thread has the former code', async ({ onTestFinished }) => {
  const { module, counters, warnings } = await start(onTestFinished);
  const { price } = counters.at('quiet', patient);
  await price();
  writeFileSync(new URL('./price.mjs', module), 'export const price = 2;');
  while (!warnings.join().includes('has changed since')) {
    let isOver = false;
    const slow = Promise.all(['a', 'b'].map((id) => counters.at(id, patient).block())).finally(
      () => (isOver = true),
    );
    while (!isOver) expect(await price()).toBe(1);
    await slow;
  }
  for (let id = 0; (await price()) === 1; id++)
    await expect(counters.at(`${id}`, patient).exit()).rejects.toThrow('ended its thread');
  expect(await price()).toBe(2);
});

test('a new thread rejects a module with other migrations, and calls succeed once it is restored', async ({
  onTestFinished,
}) => {
  const { module, cluster, counters, warnings } = await start(onTestFinished);
  await counters.at('a', patient).add();
  writeFileSync(module, source.replace('[]', '[() => ({ count: 100 })]'));
  const line = 'has changed since this process loaded it';
  // A busy machine may have started spare threads, so this ends threads until a new one is needed.
  for (let id = 0; !warnings.join().includes(line); id++)
    await counters
      .at(`${id}`, { timeoutMs: 1_000 })
      .exit()
      .catch(() => undefined);
  expect(warnings.join()).toContain('the method "exit" of the actor "0" ended its thread');
  const attempt = () =>
    counters
      .at('b', { timeoutMs: 600 })
      .add()
      .catch((error) => error);
  await expect
    .poll(attempt, patiently)
    .toMatchObject({ code: 'ERR_THREAD_REFUSED', message: expect.stringContaining(line) });
  expect((await cluster.health()).problems.join()).toContain(line);
  writeFileSync(module, source);
  expect(await counters.at('a', patient).add()).toBe(2);
});
