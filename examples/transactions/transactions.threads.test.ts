// @module-tag slow
/** Runs the programs of docs/guides/transactions.md, in virtual time except for the one that serves HTTP. */
import { Cluster } from 'quorate';
import { connect } from 'quorate/browser';
import { expose, withArgs } from 'quorate/http';
import {
  DurableActors,
  defineDurableActor,
  defineTask,
  defineWorkflow,
  Jobs,
  NonRetryableError,
  serviceStateMachines,
  Workflows,
  workflowActor,
} from 'quorate/services';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from 'quorate/simulation';
import { expect, test } from 'vitest';
import { z } from 'zod';
import account, { NoAccount, Overdrawn } from './actors/account.ts';
import calendar, { Changed } from './actors/calendar.ts';
import directory from './actors/directory.ts';
import invoice from './actors/invoice.ts';
import order from './actors/order.ts';
import project, { Gone } from './actors/project.ts';
import seat, { Released, Taken } from './actors/seat.ts';
import { createProject, deleteTenant, openProjects } from './tenants.ts';

const simulate = (
  actors: ClusterSimulationOptions['stateMachines'],
  workload: (cluster: WorkloadCluster) => Promise<void>,
) =>
  simulateCluster(
    { seed: 1, faults: false, stateMachines: { ...serviceStateMachines, ...actors } },
    workload,
  );

async function idsOf(listed: AsyncIterable<{ id: string }>): Promise<string[]> {
  const ids: string[] = [];
  for await (const { id } of listed) ids.push(id);
  return ids;
}

test('a transfer changes both accounts once, or neither', () =>
  simulate({ account }, async (cluster) => {
    const accounts = await DurableActors.open(cluster, 'account', account);
    for (const id of ['ada', 'bob']) await accounts.at(id).open();
    await accounts.at('ada').add(800);

    const once = { idempotencyKey: 'transfer-17' };
    const left = await accounts.transact(['ada', 'bob'], once).transfer(500); // 300
    const total = await accounts.transact(['ada', 'bob']).total(); // 800

    expect([left, total, await accounts.transact(['ada', 'bob'], once).transfer(500)]).toEqual([
      300, 800, 300,
    ]);
    expect(await accounts.transact(['ada', 'bob']).transfer(301).catch(Overdrawn.from)).toHaveProperty(
      'code',
    );
    expect(await accounts.transact(['ada', 'typo']).transfer(1).catch(NoAccount.from)).toHaveProperty('code');
    expect(await accounts.get('bob')).toMatchObject({ cents: 500 });
  }));

test('a page pays anybody, but only from the account of its user, and never a negative amount', async () => {
  const stateMachines = { account: new URL('../dist/transactions/actors/account.js', import.meta.url) };
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
  const accounts = await DurableActors.open(cluster, 'account', account);
  for (const id of ['ada', 'bob']) await accounts.at(id).open();
  await accounts.at('ada').add(800);
  const Payment = z.object({ to: z.string(), cents: z.int().positive() });
  const api = expose(
    { actors: { account: accounts } },
    {
      path: '/api',
      identify: () => ({ id: 'ada' }),
      actors: {
        account: {
          allow: ({ caller, id, method, isFirst }) => (isFirst ? id === caller.id : method === 'transfer'),
          transactions: { transfer: withArgs(Payment, ({ to, cents }) => [[to], cents]) },
          rejections: [NoAccount, Overdrawn],
        },
      },
    },
  );
  const client = connect<typeof api>('http://app.test/api', { fetch: api.fetch });

  const left = await client.account.at('ada').transfer({ to: 'bob', cents: 500 });

  expect(left).toBe(300);
  const pay = (from: string, to: string, cents: number) => client.account.at(from).transfer({ to, cents });
  await expect(pay('bob', 'ada', 1)).rejects.toMatchObject({ status: 403 });
  await expect(pay('ada', 'bob', -1)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  await expect(pay('ada', 'bob', 301)).rejects.toMatchObject({ code: 'OVERDRAWN' });
  expect(await accounts.get('bob')).toMatchObject({ cents: 500 });
});

test('an order has its invoice a moment later', () =>
  simulate({ order, invoice }, async (cluster) => {
    const orders = await DurableActors.open(cluster, 'order', order);
    const invoices = await DurableActors.open(cluster, 'invoice', invoice);
    await orders.at('order-17').place(1_200);
    await cluster.sleep(5_000);
    expect(await invoices.get('order-17')).toEqual({ cents: 1_200 });
  }));

test('two bookings are swapped between two calendars, or within one', () =>
  simulate({ calendar }, async (cluster) => {
    const calendars = await DurableActors.open(cluster, 'calendar', calendar);
    const at = (room: string, hour: number, guest: string) => ({ room, hour, guest });
    type Booked = ReturnType<typeof at>;
    const swap = async (first: Booked, second: Booked) => {
      await calendars.transact([...new Set([first.room, second.room])]).swap(first, second);
    };
    const guestsIn = async (room: string) =>
      (await calendars.read(room, { guests: {} }))?.collections.guests.entries.flat();
    for (const one of [at('red', 9, 'ada'), at('red', 10, 'bob'), at('blue', 9, 'cy')])
      await calendars.at(one.room).book(one);
    await swap(at('red', 9, 'ada'), at('blue', 9, 'cy'));
    await swap(at('red', 9, 'cy'), at('red', 10, 'bob'));
    expect(await swap(at('red', 9, 'bob'), at('blue', 9, 'cy')).catch(Changed.from)).toHaveProperty('code');
    expect([await guestsIn('red'), await guestsIn('blue')]).toEqual([
      [9, 'bob', 10, 'cy'],
      [9, 'ada'],
    ]);
  }));

test('an order gets all its seats or none, and its undo also refuses a late reservation', () =>
  simulate({ seat, booking: workflowActor }, async (cluster) => {
    const seats = await DurableActors.open(cluster, 'seat', seat);
    await seats.transact(['1A', '1B', '1C']).reserve('order-17');
    expect(await seats.transact(['1D', '1C']).reserve('order-18').catch(Taken.from)).toMatchObject({
      details: { seat: '1C' },
    });
    expect(await seats.get('1D')).toBeUndefined();

    const booking = defineWorkflow({
      steps: {
        reserve: {
          run: (_, order: string, ids: string[]) =>
            seats
              .transact(ids)
              .reserve(order)
              .catch((error) => {
                throw Taken.from(error) ? new NonRetryableError('A seat is taken.') : error;
              }),
          undo: (_, order: string, ids: string[]) => seats.transact(ids).release(order),
        },
      },
      async run({ id, steps, waitFor }, ids: string[]) {
        await steps.reserve(id, ids);
        await waitFor('paid');
      },
    });
    const bookings = await Workflows.open(cluster, 'booking', booking);
    await bookings.at('order-19').start(['2A', '2B']);
    await bookings.at('order-20').start(['2C', '1A']);
    await cluster.sleep(5_000);
    expect(await seats.get('2B')).toEqual({ order: 'order-19' });
    expect(await bookings.get('order-20')).toMatchObject({ status: 'failed' });
    await bookings.at('order-19').cancel();
    await cluster.sleep(5_000);
    expect(await seats.transact(['2A', '2B']).reserve('order-19').catch(Released.from)).toHaveProperty(
      'code',
    );
    expect([await seats.get('2B'), await seats.get('1A')]).toEqual([{ order: '' }, { order: 'order-17' }]);
  }));

test('an address belongs to one user, and a change from a stale one is refused', () =>
  simulate({ directory }, async (cluster) => {
    const entries = await DurableActors.open(cluster, 'directory', directory);
    async function setAddress(user: string, address: string): Promise<void> {
      const former = (await entries.get(`user:${user}`))?.other;
      if (former === `email:${address}`) return;
      await entries.transact([`user:${user}`, `email:${address}`, ...(former ? [former] : [])]).setAddress();
    }
    await setAddress('ada', 'a');
    await setAddress('ada', 'a');
    await expect(setAddress('bob', 'a')).rejects.toThrow('taken');
    const racing = await Promise.allSettled([setAddress('ada', 'b'), setAddress('ada', 'c')]);
    expect(racing.map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
    expect(await idsOf(entries.list())).toEqual(['email:b', 'user:ada']);
  }));

const task = new URL('./touch.ts', import.meta.url);

const ticks = 50;

/** It keeps sending messages to a project, and enqueuing jobs that create and change others. */
const sender = defineDurableActor({
  state: { count: 0 },
  tasks: { task },
  timers: {
    tick({ id, state, nowMs, setTimer, send, enqueue }) {
      send<typeof project>('project', `${id}/first`).hear('message');
      enqueue('task', [id, `job ${++state.count}`], { retries: 0 });
      if (state.count < ticks) setTimer('tick', nowMs + 100);
    },
  },
  methods: { begin: ({ setTimer }) => setTimer('tick', 0) },
});

test('a deleted tenant leaves nothing, although runs, jobs and messages were in flight', () =>
  simulate({ project, sender, imports: workflowActor }, async (cluster) => {
    const projects = await openProjects(cluster);
    const refused = new Set<string>();
    const undone: string[] = [];
    const touch = async (tenant: string, name: string, cause: string) => {
      await cluster.sleep(40);
      try {
        await createProject(projects, tenant, name);
        await projects.at(`${tenant}/${name}`).write(cause);
      } catch (error) {
        if (!Gone.from(error)) throw error;
        refused.add(cause);
      }
    };
    const modules = {
      [task.href]: defineTask(([tenant, name]: [string, string]) => touch(tenant, name, 'job')),
    };
    const jobs = await Jobs.open(cluster, { threads: false, modules });
    const senders = await DurableActors.open(cluster, 'sender', sender, { jobs });
    const importing = defineWorkflow({
      steps: {
        begin: {
          run: (_, _tenant: string, _id: string) => undefined,
          // It needs a project, and starts a run that the first pass has not listed.
          async undo(_, tenant: string, id: string) {
            await projects.at(`${tenant}/first`).write('undo');
            undone.push(id);
            await imports.at(`${id} again`).start('');
          },
        },
        add: (_, tenant: string, name: string) => touch(tenant, name, 'run'),
      },
      async run({ id, steps, waitFor }, tenant: string) {
        if (tenant === '') return await waitFor('never');
        await steps.begin(tenant, id);
        for (let at = 0; at < 20; at++) await steps.add(tenant, `${id.at(-1)} ${at}`);
        return undefined;
      },
    });
    const imports: Workflows<string> = await Workflows.open(cluster, 'imports', importing);
    for (const tenant of ['acme', 'acme2']) {
      await projects.at(`${tenant}/`).openTenant();
      await createProject(projects, tenant, 'first');
      await senders.at(tenant).begin();
      for (const name of ['a', 'b']) await imports.at(`${tenant}/${name}`).start(tenant);
    }
    await cluster.sleep(500);
    expect((await projects.get('acme/first'))?.notes).toContain('message');

    await deleteTenant(projects, imports, 'acme');
    expect((await senders.get('acme'))?.count, 'messages are still being sent').toBeLessThan(ticks);
    await cluster.sleep(8_000);
    expect([await idsOf(projects.list('acme/')), await idsOf(imports.list('acme/'))]).toEqual([[], []]);
    expect(refused).toEqual(new Set(['job', 'run']));
    expect(undone.sort()).toEqual(['acme/a', 'acme/b']);
    expect((await projects.pending('acme/first')).messages).toEqual([]);
    expect(await idsOf(projects.list('acme2/'))).toHaveLength(2 + ticks + 2 * 20);
  }));

test('the deletion of a tenant stops at an undo that hangs or fails, and can be repeated', () =>
  simulate({ project, imports: workflowActor }, async (cluster) => {
    const projects = await openProjects(cluster);
    const charging = defineWorkflow({
      steps: {
        charge: {
          run: () => undefined,
          async undo() {
            await cluster.sleep(70_000);
            throw new NonRetryableError('The bank has refused.');
          },
        },
      },
      async run({ steps, waitFor }, _tenant: string) {
        await steps.charge();
        await waitFor('never');
      },
    });
    const imports = await Workflows.open(cluster, 'imports', charging);
    await projects.at('acme/').openTenant();
    await createProject(projects, 'acme', 'first');
    await imports.at('acme/a').start('acme');
    await cluster.sleep(1_000);

    await expect(deleteTenant(projects, imports, 'acme')).rejects.toMatchObject({ code: 'ERR_ASK_TIMEOUT' });
    await expect(deleteTenant(projects, imports, 'acme')).rejects.toThrow('An undo of the run acme/a');
    expect(await idsOf(projects.list())).toEqual(['acme/first']);
    await imports.at('acme/a').remove();
    await deleteTenant(projects, imports, 'acme');
    expect(await idsOf(projects.list())).toEqual([]);
  }));
