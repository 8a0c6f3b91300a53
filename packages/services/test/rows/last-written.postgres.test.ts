/** The runs that an instance remembers in place of loading them, while another instance changes them. */
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { onRows, patient, type RealPostgres, Site } from './site.ts';

const site = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await site.server('fsync=off');
});
afterAll(() => site[Symbol.asyncDispose]());

const order = defineWorkflow({
  steps: { add: (_, sum: number) => sum + 1 },
  async run({ steps, waitFor }, input: number) {
    const sum = await steps.add(await steps.add(input));
    return input < 0 ? sum : sum + (await waitFor<number>('tip'));
  },
});

async function openAt(postgres: ReturnType<typeof onRows>) {
  const { cluster } = await site.start(postgres, undefined, { stateMachines: { order: workflowActorUrl } });
  return await Workflows.open(cluster, 'order', order, { ...patient, ttlMs: 600_000 });
}

test('a direct turn needs no load from its start to its end', async () => {
  const address = await site.address(server);
  const runs = await openAt(onRows(address));
  let count = 0;
  // On a busy machine, a turn can go through the queue.
  const loadsInOneRun = async (): Promise<number> => {
    let loads = 0;
    // This is the name of the routine as a parameter of a statement, after its length.
    void address.holdAnswerTo('\0\x04load').then((release) => {
      loads++;
      release();
    });
    const run = runs.at(`${count++}`, patient);
    await run.start(-5);
    expect(await run.result()).toBe(-3);
    return loads;
  };
  await expect.poll(loadsInOneRun, { timeout: patient.timeoutMs }).toBe(0);
});

test('no answer comes from a run that another instance has changed or removed since', async () => {
  const postgres = onRows(server);
  const [one, other] = await Promise.all([openAt(postgres), openAt(postgres)]);
  const remembered = async (id: string) => {
    await one.at(id, patient).start(1);
    await expect.poll(() => one.get(id), { timeout: patient.timeoutMs }).toMatchObject({ status: 'waiting' });
    return { own: one.at(id, patient), foreign: other.at(id, patient) };
  };

  const notified = await remembered('notified');
  await notified.foreign.notify('tip', 10);
  await expect(notified.own.notify('tip', 20)).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
  expect(await notified.own.result()).toBe(13);

  // On the remembered run, these two calls would change nothing.
  const removed = await remembered('removed');
  await removed.foreign.remove({ force: true });
  await removed.own.start(1);
  expect(await other.get('removed', patient)).toBeDefined();
  const replaced = await remembered('replaced');
  await replaced.foreign.remove({ force: true });
  await replaced.foreign.start(2);
  await replaced.own.start(2);

  // An instance takes a run that it has never seen for a new one.
  const { foreign } = await remembered('unseen');
  await expect(foreign.start(2)).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
});
