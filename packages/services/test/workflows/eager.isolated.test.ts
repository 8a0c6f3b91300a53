// @module-tag slow
/** Direct turns in a simulated cluster: when a process takes one, and how it gives it up. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { renewsLeaseKey } from '@quorate/consensus/state/machine-extensions';
import { defineWorkflow, Jobs, Workflows } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { actorCommandKind } from '../../src/actors/message.ts';
import runActor from '../../src/workflows/actor.ts';
import { range } from '../contract/steps.ts';
import { Hold, intercepted } from '../intercept.ts';
import { all, patient } from './contract.ts';
import { wrap } from './model/actor-methods.ts';
import { onOneNode, simulateShop } from './shop.ts';

const queue = 'quorate-workflow/order';

/** Its steps take as long as the input says, and note the process in which they begin. */
function orders(cluster: WorkloadCluster) {
  const begun: string[] = [];
  const busy = { now: 0, max: 0 };
  const open = (
    name: string,
    { version = 1, ...options }: Parameters<typeof Workflows.open>[3] & { version?: number } = {},
  ) => {
    const definition = defineWorkflow({
      version,
      steps: {
        async work(_, id: string, ms: number) {
          begun.push(`${name} ${id}`);
          busy.max = Math.max(busy.max, ++busy.now);
          await cluster.sleep(ms);
          busy.now--;
        },
      },
      async run({ id, steps, waitFor, waitForRound }, ms: number) {
        if (id.startsWith('waits')) await Promise.race([waitFor('go'), waitForRound('go', 0)]);
        await steps.work(id, ms);
        return ms;
      },
    });
    return Workflows.open(cluster.addClient(name), 'order', definition, { ...patient, ...options });
  };
  return { begun, busy, open };
}

/** Counts the turns that workers have begun in jobs. */
function countJobs(): { count: number } {
  const jobs = { count: 0 };
  const wrapped = wrap('begin', (begin) => (...given) => {
    const taken = begin(...given);
    if (taken !== null) jobs.count++;
    return taken;
  });
  onTestFinished(() => wrapped[Symbol.dispose]());
  return jobs;
}

test('start, notify and append continue a run in their own process, without a job', () =>
  onOneNode(async ({ cluster }) => {
    const [{ open, begun }, jobs] = [orders(cluster), countJobs()];
    const [web] = [await open('web'), await open('idle')];
    for (const id of ['a', 'waits 1', 'waits 2']) await web.at(id).start(5);
    await cluster.sleep(100);
    await web.at('waits 1').notify('go');
    expect(await web.at('waits 1').result()).toBe(5);
    expect(await web.at('waits 2').append('go')).toBe(0);
    expect(await web.at('waits 2').result()).toBe(5);
    expect([begun, jobs.count]).toEqual([['web a', 'web waits 1', 'web waits 2'], 0]);
  }));

test('a repeated or rejected call has the answer that it has without eager, and begins no turn', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const web = await open('web');
    await Promise.all([web.at('waits').start(1_000), web.at('waits').start(1_000)]);
    await cluster.sleep(100);
    await web.at('waits').start(1_000);
    await expect(web.at('waits').start(1)).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    await expect(web.at('none').notify('go')).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
    await expect(web.at('none').append('go')).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
    expect(await all(web.list())).toMatchObject([{ id: 'waits', status: 'waiting' }]);
    for (const _ of range(3)) expect(await web.at('waits', { idempotencyKey: 'k' }).append('go')).toBe(0);
    await web.at('waits').result();
    expect(begun).toEqual(['web waits']);
  }));

test('with eager: false, and in a process that does not work, a start leads to a job', () =>
  onOneNode(async ({ cluster }) => {
    const [{ open }, jobs] = [orders(cluster), countJobs()];
    const starters = [await open('web', { eager: false }), await open('script', { work: false })];
    for (const [at, starter] of starters.entries()) {
      await starter.at(`${at}`).start(5);
      await starter.at(`${at}`).result();
      expect(jobs.count).toBe(at + 1);
    }
  }));

test('eager needs a worker', () =>
  onOneNode(async ({ cluster }) => {
    const { open } = orders(cluster);
    const invalid = { code: 'ERR_OPTION_INVALID', details: { option: 'eager' } };
    await expect(open('web', { work: false, eager: true })).rejects.toMatchObject(invalid);
    await expect(open('web', { eager: 1 as never })).rejects.toMatchObject(invalid);
  }));

test('direct turns and jobs share the slots, and no direct turn overtakes a job', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun, busy } = orders(cluster);
    const web = await open('web', { concurrency: 2 });
    for (const at of range(12)) {
      await web.at(`${at}`).start(100);
      await cluster.sleep(30);
    }
    await web.at('11').result();
    expect([begun, busy.max]).toEqual([range(12).map((at) => `web ${at}`), 2]);
  }));

test.each([{ paused: true }, { concurrency: 1 }, { rateLimit: { max: 1, perMs: 60_000 } }])(
  'the setting %o of the queue binds the next turn',
  (settings) =>
    onOneNode(async ({ cluster }) => {
      const { open, begun } = orders(cluster);
      const web = await open('web');
      const jobs = await Jobs.open(cluster, { ...patient, work: [], threads: false });
      await jobs.configure(queue, settings);
      await Promise.all(range(5).map((at) => web.at(`${at}`).start(10_000)));
      await cluster.sleep(5_000);
      expect(begun).toHaveLength('paused' in settings ? 0 : 1);
      // A turn that was given back has begun nothing, so a cancellation still prevents the step.
      const id = range(5).find((at) => !begun.includes(`web ${at}`));
      await web.at(`${id}`).cancel();
      await jobs.configure(queue, { paused: false, concurrency: null, rateLimit: null });
      await cluster.sleep(15_000);
      expect(begun).toHaveLength(4);
    }),
);

test('a run whose call was aborted does not wait for the lease', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const web = await open('web', { ttlMs: 600_000 });
    await web.at('first').start(0);
    for (const afterMs of [0.05, 0.2, 0.5, 1, 2]) {
      const left = new AbortController();
      void cluster.sleep(afterMs).then(() => left.abort());
      const start = (options = {}) => web.at(`${afterMs}`, options).start(0);
      await start({ signal: left.signal }).catch(() => start());
      await web.at(`${afterMs}`, { timeoutMs: 1_000 }).result();
      await cluster.sleep(6_000);
    }
    expect(begun).toHaveLength(6);
  }));

test('code with an earlier version than the run leaves it to the queue', () =>
  onOneNode(async ({ cluster }) => {
    const [{ open }, jobs] = [orders(cluster), countJobs()];
    const [old, current] = [await open('old'), await open('new', { version: 2 })];
    await current.at('waits').start(0);
    await cluster.sleep(100);
    await old.at('waits').notify('go');
    await cluster.sleep(100);
    expect([await current.get('waits'), jobs.count > 0]).toMatchObject([{ version: 2 }, true]);
  }));

test('result keeps to the run that its caller has started, and has the deadline of its call', () =>
  onOneNode(async ({ cluster }) => {
    const { open } = orders(cluster);
    const [web, other] = [await open('web'), await open('other')];
    await web.at('a').start(5_000);
    const [first, late] = [web.at('a').result(), web.at('a', { timeoutMs: 50 }).result()];
    const failures = Promise.all([first, late].map((result) => result.catch(({ code }) => code)));
    await cluster.sleep(100);
    await other.at('a').remove({ force: true });
    await other.at('a').start(1);
    expect(await web.at('a').result()).toBe(1);
    expect(await failures).toEqual(['ERR_NOT_FOUND', 'ERR_ASK_TIMEOUT']);
  }));

test('a long step keeps its lease, also through an outage of the nodes', () =>
  simulateShop(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const [web] = [await open('web', { ttlMs: 3_000 }), await open('idle')];
    await web.at('a').start(40_000);
    await cluster.sleep(10_000);
    for (const node of cluster.nodes) await cluster.faults.kill(node);
    await cluster.sleep(15_000);
    await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
    await web.at('a').result();
    expect(begun).toEqual(['web a']);
  }));

test('an outage uses up only half of a lease, so a worker that needs a moment afterwards keeps its run', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const [web, idle] = [await open('web', { ttlMs: 20_000 }), await open('idle')];
    await web.at('a').start(60_000);
    await cluster.faults.pause('web');
    for (const node of cluster.nodes) await cluster.faults.kill(node);
    await cluster.sleep(30_000);
    for (const node of cluster.nodes) await cluster.faults.restart(node);
    await idle.get('a', patient);
    await cluster.sleep(5_000);
    await cluster.faults.resume('web');
    await idle.at('a').result();
    expect(begun).toEqual(['web a']);
  }));

test('a busy leader can tell renewals from the other calls', () => {
  const renews = Reflect.get(runActor.create(), renewsLeaseKey);
  const calls = ['renew', 'take'].map((method) => [actorCommandKind.call, 'a', method, []]);
  expect([...calls, null].map(renews)).toEqual([true, false, false]);
});

test.each([
  { takers: 'another worker', steps: ['web a', 'idle a'], warnings: 1 },
  { takers: 'nobody', steps: ['web a'], warnings: 0 },
])('a frozen process loses its run only if it is taken, here by $takers', ({ takers, steps, warnings }) =>
  onOneNode(async ({ cluster }) => {
    const warned = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => warned.mockRestore());
    const { open, begun } = orders(cluster);
    const web = await open('web', { ttlMs: 3_000 });
    if (takers !== 'nobody') await open('idle');
    await web.at('a').start(20_000);
    await cluster.sleep(100);
    await cluster.faults.pause('web');
    await cluster.sleep(2_800);
    expect(begun).toEqual(['web a']);
    await cluster.sleep(1_000);
    await cluster.faults.resume('web');
    await web.at('a').result();
    expect(begun).toEqual(steps);
    const losses = warned.mock.calls.filter(([line]) => /lost its lease on .*was blocked/.test(String(line)));
    expect(losses).toHaveLength(warnings);
  }),
);

test('a drain lets a direct turn finish, and hands the others to the queue at its end', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const [web, idle] = [await open('web', { ttlMs: 600_000 }), await open('idle')];
    await web.at('short').start(500);
    await web.at('long').start(5_000);
    await cluster.sleep(10);
    await web.close({ drainMs: 1_000 });
    await Promise.all(['short', 'long'].map((id) => idle.at(id, { timeoutMs: 6_000 }).result()));
    expect(begun).toEqual(['web short', 'web long', 'idle long']);
  }));

test('a direct turn sees neither the context of its request, nor that of the request which opened the workflow', () =>
  onOneNode(async ({ open }) => {
    const request = new AsyncLocalStorage<string>();
    const order = defineWorkflow({
      steps: { look: () => request.getStore() ?? 'none' },
      run: ({ steps }) => steps.look(),
    });
    const run = (await request.run('ann', () => open(order, { eager: true }))).at('a');
    await request.run('bob', () => run.start());
    expect(await run.result()).toBe('none');
  }));

test('a cancellation directly after a start in a paused queue prevents the first step', () =>
  onOneNode(async ({ cluster }) => {
    const { open, begun } = orders(cluster);
    const run = (await open('web')).at('a');
    const jobs = await Jobs.open(cluster, { ...patient, work: [], threads: false });
    await jobs.configure(queue, { paused: true });
    await run.start(0);
    await run.cancel();
    await jobs.configure(queue, { paused: false });
    await expect(run.result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect(begun).toEqual([]);
  }));

test('a pause binds a turn whose start was held up until after it', () =>
  onOneNode(async ({ cluster }) => {
    const [work, hold] = [vi.fn(), new Hold()];
    const order = defineWorkflow({ steps: { work }, run: ({ steps }) => steps.work() });
    const slow = intercepted(
      cluster.addClient('web'),
      (call) => call.includes('take' as never) && hold.pass(),
    );
    const web = await Workflows.open({ ...slow, spawn: cluster.spawn }, 'order', order, patient);
    const started = web.at('a', patient).start();
    await hold.reached;
    await cluster.sleep(500);
    const jobs = await Jobs.open(cluster, { ...patient, work: [], threads: false });
    await jobs.configure(queue, { paused: true });
    hold.release();
    await started;
    await cluster.sleep(5_000);
    expect(work).not.toHaveBeenCalled();
  }));
