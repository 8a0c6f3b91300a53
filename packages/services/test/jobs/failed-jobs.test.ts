// @module-tag slow
/** Who learns that a job has failed. */
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor, defineTask, Jobs, type Reply } from '../../src/index.ts';
import { simulatedWorkerModules } from '../../src/internal.ts';
import { inWorld, taskUrl, withTask } from './jobs-in-a-world.ts';

const failing = defineTask(() => {
  const error = new TypeError('declined', { cause: new Error('the reason') });
  throw Object.assign(error, { code: 'E_CARD', status: 409, request: { token: 'hidden' } });
});
const otherUrl = new URL('other.js', taskUrl);
const orderUrl = new URL('simulated:order');
const order = defineDurableActor({
  state: { errors: [] as unknown[] },
  tasks: { pay: taskUrl },
  methods: {
    forget: ({ enqueue }) => enqueue('pay', null),
    pay: ({ enqueue }) => enqueue('pay', null, { reply: 'paid', retries: 0 }),
    errors: ({ state }) => state.errors,
  },
  replies: { paid: ({ state }, reply: Reply) => void state.errors.push(reply.ok || reply.error) },
});
const modules = {
  [orderUrl.href]: order,
  ...simulatedWorkerModules([
    [taskUrl, failing],
    [otherUrl, failing],
  ]),
};
const play = (script: Parameters<typeof inWorld>[0]) =>
  inWorld(script, modules, { stateMachines: { order: orderUrl } });

test.each([
  ['on a node', {}],
  [
    'with work',
    { work: ['default'], threads: false, modules: { [taskUrl.href]: failing, [otherUrl.href]: failing } },
  ],
])('%s, jobs without a caller cause one warning a minute for each module', (_, options) =>
  play(async ({ world, cluster, warnings }) => {
    await using jobs = await Jobs.open(cluster, options);
    await using orders = await DurableActors.open(cluster, 'order', order, { jobs });
    const warningsAfter = async (call: Promise<unknown>, waitMs: number): Promise<string[]> => {
      await call;
      await world.sleep(waitMs);
      return warnings.splice(0);
    };
    await expect(jobs.run(taskUrl, null)).rejects.toThrow('declined');
    expect(await warningsAfter(jobs.enqueue(taskUrl, null, { id: 'first', retries: 3 }), 10_000)).toEqual([
      expect.stringMatching(
        /attempt of the job "first" .*no-such-file\.js\) ended with an error: TypeError: declined\n.*failed-jobs\.test\.ts.*the reason/s,
      ),
    ]);
    expect(await warningsAfter(jobs.enqueue(taskUrl, null, { retries: 3 }), 10_000)).toEqual([]);
    expect(await warningsAfter(jobs.schedule('tick', otherUrl, null, { everyMs: 10_000 }), 45_000)).toEqual([
      expect.stringMatching(/"tick@.*other\.js/),
    ]);
    expect(await warningsAfter(orders.at('a').forget(), 5_000)).toEqual([expect.stringContaining('"order-')]);
  }),
);

test('a reply has the scalar properties of the error as its details', () =>
  play(async ({ world, cluster }) => {
    await using jobs = await Jobs.open(cluster);
    await using orders = await DurableActors.open(cluster, 'order', order, { jobs });
    await orders.at('a').pay();
    await world.sleep(10_000);
    expect(await orders.at('a').errors()).toEqual([
      { message: 'declined', code: 'E_CARD', details: { status: 409 } },
    ]);
  }));

test('a job that waits for its retry shows its module and due time, and its input on request', () =>
  inWorld(async ({ world, cluster }) => {
    await using jobs = await Jobs.open(
      cluster,
      withTask((input) => (input === 'good' ? 1 : Promise.reject(new Error('no')))),
    );
    await jobs.enqueue(taskUrl, { to: 'ada' }, { id: 'retried', retries: 100 });
    await jobs.wait(await jobs.enqueue(taskUrl, 'good', { id: 'completed' }));
    await expect(jobs.run(taskUrl, null, { id: 'run', retries: 0 })).rejects.toThrow('no');
    await world.sleep(15_000);
    const job = await jobs.get('retried');
    expect(job).toMatchObject({
      state: 'delayed',
      module: expect.stringMatching(/no-such-file.js$/),
      input: undefined,
    });
    expect(job?.error?.message).toMatch(/no-such-file.js is being retried after an error: no$/);
    expect(job?.dueAtMs).toBeGreaterThan(cluster.clock.wallMs());
    expect(
      await Promise.all(['retried', 'completed', 'run'].map((id) => jobs.get(id, { input: true }))),
    ).toMatchObject([{ input: { to: 'ada' } }, { input: undefined, dueAtMs: undefined }, { input: null }]);
    await jobs.cancel('retried');
    expect((await jobs.get('retried'))?.error?.message).toMatch(/ was cancelled after an error: no$/);
  }));
