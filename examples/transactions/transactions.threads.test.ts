// @module-tag slow
/** Runs the programs of docs/guides/transactions.md in virtual time. */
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
import project, { Gone } from './actors/project.ts';
import seat, { Released, Taken } from './actors/seat.ts';
import { createProject, deleteTenant } from './tenants.ts';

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

    const Payment = z.object({ to: z.string(), cents: z.int().positive() });
    const api = expose(
      { actors: { account: accounts } },
      {
        path: '/api',
        identify: () => ({ id: 'ada' }),
        actors: {
          account: {
            allow: ({ caller, id, isFirst }) => !isFirst || id === caller.id,
            transactions: { transfer: withArgs(Payment, ({ to, cents }) => [[to], cents]) },
            rejections: [NoAccount, Overdrawn],
          },
        },
      },
    );
    expect(api.fetch).toBeTypeOf('function');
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

/** It keeps sending messages to a project, and enqueuing jobs that create and change others. */
const sender = defineDurableActor({
  state: { count: 0 },
  tasks: { task },
  timers: {
    tick({ id, state, nowMs, setTimer, send, enqueue }) {
      send<typeof project>('project', `${id}/first`).hear('message');
      enqueue('task', [id, `job ${++state.count}`], { retries: 0 });
      if (state.count < 60) setTimer('tick', nowMs + 50);
    },
  },
  methods: { begin: ({ setTimer }) => setTimer('tick', 0) },
});

test('a deleted tenant leaves nothing, although runs, jobs and messages were in flight', () =>
  simulate({ project, sender, imports: workflowActor }, async (cluster) => {
    const projects = await DurableActors.open(cluster, 'project', project);
    const refused: string[] = [];
    const touch = async (tenant: string, name: string, cause: string) => {
      await cluster.sleep(40);
      try {
        await createProject(projects, tenant, name);
        await projects.at(`${tenant}/${name}`).write(cause);
      } catch (error) {
        if (!Gone.from(error)) throw error;
        refused.push(cause);
      }
    };
    const modules = {
      [task.href]: defineTask(([tenant, name]: [string, string]) => touch(tenant, name, 'job')),
    };
    const jobs = await Jobs.open(cluster, { threads: false, modules });
    const senders = await DurableActors.open(cluster, 'sender', sender, { jobs });
    const importing = defineWorkflow({
      steps: { add: (_, tenant: string, name: string) => touch(tenant, name, 'run') },
      async run({ id, steps }, tenant: string) {
        for (let at = 0; at < 30; at++) await steps.add(tenant, `${id.at(-1)} ${at}`);
      },
    });
    const imports = await Workflows.open(cluster, 'imports', importing);
    for (const tenant of ['acme', 'acme2']) {
      await projects.at(`${tenant}/`).openTenant();
      await createProject(projects, tenant, 'first');
      await senders.at(tenant).begin();
      for (const name of ['a', 'b']) await imports.at(`${tenant}/${name}`).start(tenant);
    }
    await cluster.sleep(500);
    expect((await projects.get('acme/first'))?.notes).toContain('message');

    await deleteTenant(projects, imports, 'acme');
    expect((await senders.get('acme'))?.count, 'messages are still being sent').toBeLessThan(60);
    await cluster.sleep(20_000);
    expect(new Set(refused)).toEqual(new Set(['job', 'run']));
    expect([await idsOf(projects.list('acme/')), await idsOf(imports.list('acme/'))]).toEqual([[], []]);
    expect(await idsOf(projects.list('acme2/'))).toHaveLength(2 + 60 + 2 * 30);
  }));
