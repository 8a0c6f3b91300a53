// @module-tag slow
/** Workflows from the build, on real threads: the guide's code, stored runs, and what the app's process sees of them. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { isInCi } from '../../../core/test/ci-sample.ts';
import { Children } from '../processes/child.ts';
import { booking, helper, ran } from '../stored-data/booking.mjs';
import { subscriptionOf, ran as undone } from '../stored-data/subscription.mjs';
import { all } from './contract.ts';

const patient = { timeoutMs: 60_000 };

test("the guide's order is charged once, and refunded only if it is cancelled", async () => {
  const charged = new Map<string, number>();
  const bank = {
    charge: async (cents: number, { key }: { key: string }) => void charged.set(key, cents),
    void: async (key: string, _: { key: string }) => void charged.delete(key),
  };

  const checkout = defineWorkflow({
    steps: {
      charge: {
        run: ({ key }, cents: number) => bank.charge(cents, { key }),
        undo: ({ key }) => bank.void(key, { key: `${key}-undo` }),
      },
    },
    async run({ steps, scope, waitFor }, order: { cents: number }) {
      await steps.charge(order.cents);
      return scope(() => waitFor<string>('shipped'), { timeoutMs: 7 * 86_400_000 });
    },
  });

  const cluster = await Cluster.start({ storage: 'memory', stateMachines: { checkout: workflowActorUrl } });
  await using _stopping = cluster;
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => /workflow|job/.test(message) && warnings.push(message));
  await cluster.ready(patient);
  const checkouts = await Workflows.open(cluster, 'checkout', checkout);

  await checkouts.at('order-17').start({ cents: 1_200 });
  await checkouts.at('order-17').notify('shipped', 'parcel 5');
  const parcel = await checkouts.at('order-17').result();

  expect(parcel).toBe('parcel 5');
  await checkouts.at('order-18', patient).start({ cents: 5 });
  await expect.poll(() => charged.size, { timeout: patient.timeoutMs }).toBe(2);
  await checkouts.at('order-18', patient).cancel();
  await expect(checkouts.at('order-18').result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  await checkouts.at('order-19', patient).start({ cents: 7 });
  await checkouts.at('order-19', patient).notify('shipped');
  expect(await checkouts.at('order-19').result()).toBeUndefined();
  expect([[...charged.values()], warnings]).toEqual([[1_200, 7], []]);
});

test('the stored runs of format 1 continue without repeating a step', async ({ onTestFinished }) => {
  const storage = { directory: new Children(onTestFinished).folder };
  cpSync(join(import.meta.dirname, '../stored-data/workflows'), storage.directory, { recursive: true });
  const stateMachines = { booking: workflowActorUrl, helper: workflowActorUrl };
  await using cluster = await Cluster.start({ storage, stateMachines });
  const context = new AsyncLocalStorage<string>();
  await using bookings = await Workflows.open(cluster, 'booking', booking, patient);
  await using helpers = await Workflows.open(cluster, 'helper', helper, patient);
  await bookings.at('is cancelled', patient).cancel();
  await context.run('own', async () => {
    await expect(bookings.at('is cancelled').result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect(context.getStore()).toBe('own');
  });
  for await (const { id, status } of helpers.list('', patient))
    if (status === 'waiting') await helpers.at(id, patient).notify('done', 'helped');
  expect(await bookings.at('completes').result()).toEqual([{ to: 'Åre', on: new Date(5) }, 7n, 'helped']);
  expect(ran).toEqual(['undo']);
});

test('the stored runs with scopes, rounds and full errors continue, and so does a schedule', async ({
  onTestFinished,
}) => {
  const storage = { directory: new Children(onTestFinished).folder };
  cpSync(join(import.meta.dirname, '../stored-data/scoped-runs'), storage.directory, { recursive: true });
  await using cluster = await Cluster.start({ storage, stateMachines: { subscription: workflowActorUrl } });
  await using runs = await Workflows.open(cluster, 'subscription', subscriptionOf(3), patient);
  expect(await all(runs.check('', patient))).toEqual([]);
  expect(await runs.get('completes', patient)).toMatchObject({ undoErrors: [{ message: 'no refund' }] });
  expect(await runs.at('completes', patient).append('message', 'bye')).toBe(1);
  expect(await runs.at('completes', patient).result()).toEqual({
    late: 'ERR_ASK_TIMEOUT',
    rounds: [7n, undefined, 'bye'],
    error: ['NonRetryableError', 402, 'no funds', expect.stringContaining('bank.js')],
  });
  await runs.at('is cancelled', patient).cancel();
  await expect(runs.at('is cancelled', patient).result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  expect(undone).toEqual(['-february']);
  await expect
    .poll(async () => (await all(runs.list('often@', patient)))[1]?.result, { timeout: patient.timeoutMs })
    .toEqual({ since: new Date(7), version: 2 });
});

test("scopes leave the app's own rejections and contexts alone, and no early rejection of theirs is unhandled", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'host-app.mjs')]);
  expect(JSON.parse(stdout)).toEqual({
    log: ['+kept', '+undone', '-undone'],
    unhandled: ['of a step', 'of the app'],
    strayContexts: 0,
    lostRejections: 0,
  });
});

test('200 runs end within 30 s of the last of eight quick kills', async ({ annotate, onTestFinished }) => {
  const apps = new Children<{ id?: string; round: number; key: string; count?: number }>(onTestFinished);
  const start = (life: string) =>
    apps.start('../workflows/killed-app.mjs', apps.folder, life, isInCi ? '1000' : '5000');
  for (let kills = 0; kills < 8; kills++) {
    const app = start('killed');
    const isBlocked = () => app.messages.some(({ id }) => Number(id) % 2 === 0);
    await apps.until('a long step has begun', isBlocked);
    await app.end('SIGKILL');
  }
  const killedAtMs = performance.now();
  const { messages } = start('last');
  await apps.until('all runs have ended', () => messages.at(-1)?.count !== undefined);
  await annotate(`${Math.round(performance.now() - killedAtMs)} ms after the last kill`);
  expect(performance.now() - killedAtMs, 'the runs end in time').toBeLessThan(30_000);
  expect(messages.at(-1)?.count).toBe(600);
  const steps = apps.messages.slice(0, -1);
  expect(new Set(steps.map(({ key }) => key)).size).toBe(600);
  for (let run = 0; run < 200; run++) {
    const rounds = steps.filter(({ id }) => id === `${run}`).map(({ round }) => round);
    expect(rounds).toEqual(rounds.toSorted());
  }
});

test("a simulation takes workflowActor, and only the app's own rejections are unhandled", async () => {
  const program = `
    import { defineWorkflow, serviceStateMachines, Workflows, workflowActor } from '@quorate/services';
    import { simulateCluster } from '@quorate/simulation';
    process.on('unhandledRejection', (error) => console.log(error.message));
    const flow = defineWorkflow({
      steps: { leak: () => void Promise.reject(new Error('of a step')) },
      async run({ steps, sleep }) {
        const early = (async () => { await sleep(1); throw new Error('of the workflow'); })();
        await steps.leak();
        await sleep(1000);
        return early.catch(() => 'caught');
      },
    });
    const stateMachines = { ...serviceStateMachines, flow: workflowActor };
    await simulateCluster({ seed: 1, faults: false, stateMachines }, async (cluster) => {
      const run = (await Workflows.open(cluster, 'flow', flow)).at('a');
      await run.start();
      console.log(await run.result());
    });
    Promise.reject(new Error('of the app'));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
  });
  expect(stdout.trim().split('\n').sort()).toEqual(['caught', 'of a step', 'of the app']);
});

test('an app without workflows loads only the modules that export their names', () => {
  const dist = new URL('../../dist/', import.meta.url).href;
  const embed = new URL('../../../web/dist/embed/index.js', import.meta.url).href;
  const urls = new Set([`${dist}index.module.js`, `${dist}machine.module.js`, embed]);
  const modules = new Set<string>();
  for (const url of urls) {
    const isBundle = url.endsWith('.bundle.js');
    const text = readFileSync(new URL(isBundle ? url.replace(/js$/, 'module.js') : url), 'utf8');
    for (const [, path = ''] of text.matchAll(/^(?:import|export) (?:.* from )?["'](\.[^"']+)["'];/gm))
      urls.add(new URL(path, url).href);
    expect(text.includes('would call this step'), `${url} checks definitions`).toBe(false);
    const hasMap = isBundle && existsSync(new URL(`${url}.map`));
    const sources: string[] = hasMap
      ? JSON.parse(readFileSync(new URL(`${url}.map`), 'utf8')).sources
      : [url];
    for (const source of sources) modules.add(/\/workflows\/([\w-]+)\.[jt]s$/.exec(source)?.[1] ?? 'other');
  }
  expect([...modules].sort()).toEqual(['definition', 'other', 'workflows']);
});
