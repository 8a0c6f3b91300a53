// @module-tag slow
// @module-tag nightly
/** Runs the programs of examples/recipes/README.md in virtual time. */
import {
  collection,
  DurableActors,
  defineDurableActor,
  defineTask,
  Jobs,
  serviceStateMachines,
} from 'quorate/services';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from 'quorate/simulation';
import { expect, test } from 'vitest';
import order from '../saga/order.ts';
import payment from '../saga/payment.ts';
import stock from '../saga/stock.ts';
import club from './actors/club.ts';
import history from './actors/history.ts';
import notebook from './actors/notebook.ts';
import presence from './actors/presence.ts';
import reminders, { notifyUrl } from './actors/reminders.ts';
import { accountPartitions, openAccounts, partitionOf } from './partitions.ts';
import { outcomeOf } from './workflow-result.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

const simulate = (
  actors: ClusterSimulationOptions['stateMachines'],
  workload: (cluster: WorkloadCluster) => Promise<void>,
) =>
  simulateCluster(
    { seed: 1, faults: false, stateMachines: { ...serviceStateMachines, ...actors } },
    workload,
  );

async function valuesOf<Value>(entries: AsyncIterable<[unknown, Value]>): Promise<Value[]> {
  const values: Value[] = [];
  for await (const [, value] of entries) values.push(value);
  return values;
}

test('a workflow outlasts a wait that times out, and a later wait gets its result', () =>
  simulate({ order, stock, payment }, async (cluster) => {
    const ship = new URL('../saga/ship.ts', import.meta.url);
    const modules = { [ship.href]: defineTask(() => cluster.sleep(40_000)) };
    const jobs = await Jobs.open(cluster, { threads: false, modules });
    const orders = await DurableActors.open(cluster, 'order', order, { jobs });
    await (await DurableActors.open(cluster, 'stock', stock)).at('tea').supply(5, 4);
    await (await DurableActors.open(cluster, 'payment', payment)).at('ada').credit(20);

    await orders.at('17').place({ customer: 'ada', item: 'tea', count: 2, address: '12 Mill Lane' });
    await expect(outcomeOf(orders, '17')).rejects.toMatchObject({ code: 'ERR_ASK_TIMEOUT' });
    expect(await outcomeOf(orders, '17')).toBe('shipped');
    expect(await outcomeOf(orders, '17')).toBe('shipped');
    await expect(outcomeOf(orders, '18')).rejects.toThrow('no order');
  }));

test('each reminder is sent at its time, unless it was cancelled', () =>
  simulate({ reminders }, async (cluster) => {
    const sent: string[] = [];
    const notify = defineTask(({ text }: { text: string }) => sent.push(text));
    const jobs = await Jobs.open(cluster, { threads: false, modules: { [notifyUrl.href]: notify } });
    const ada = (await DurableActors.open(cluster, 'reminders', reminders, { jobs })).at('ada');
    const many = Array.from({ length: 120 }, (_, at) => `call ${at}`);
    await Promise.all(many.map((text) => ada.add(3 * dayMs, text)));
    await ada.add(dayMs, 'dentist');
    await ada.cancel(await ada.add(hourMs, 'gym'));
    await cluster.skip(2 * dayMs);
    expect(sent.splice(0)).toEqual(['dentist']);
    await cluster.skip(2 * dayMs);
    expect(sent.sort()).toEqual(many.sort());
  }));

test('a history loses its events after 30 days, also more than one prune deletes', () =>
  simulate({ history }, async (cluster) => {
    const histories = await DurableActors.open(cluster, 'history', history);
    await histories.at('ada').record(Array(2_100).fill('old'));
    await cluster.skip(29 * dayMs);
    await histories.at('ada').record(['new']);
    expect(await valuesOf(histories.entries('ada', 'events'))).toHaveLength(2_101);
    await cluster.skip(2 * dayMs + hourMs);
    expect(await valuesOf(histories.entries('ada', 'events'))).toEqual(['new']);
  }));

const oldNotebook = defineDurableActor({
  state: { last: 0 },
  collections: { notes: collection<number, string>() },
  methods: { add: ({ state, collections }, text: string) => collections.notes.set(++state.last, text) },
});

test('the notes of an earlier release can be read at once, and are all rewritten', () =>
  simulate({ notebook: oldNotebook }, async (cluster) => {
    const old = await DurableActors.open(cluster, 'notebook', oldNotebook);
    await Promise.all(Array.from({ length: 450 }, () => old.at('ada').add('tea')));
    cluster.deploy({ stateMachines: { ...serviceStateMachines, notebook } });
    for (const node of cluster.nodes) {
      await cluster.faults.kill(node);
      await cluster.faults.restart(node);
    }
    const notebooks = await DurableActors.open(cluster, 'notebook', notebook);
    const note = { text: 'tea', tags: [] };
    expect(await notebooks.at('ada', { timeoutMs: 60_000 }).read(450)).toEqual(note);
    const actors = { notebook: notebooks };
    for await (const { id, state } of actors.notebook.list()) {
      if (state.rewriteFrom !== null) await actors.notebook.at(id).startRewrite();
    }
    await cluster.sleep(5_000);
    expect(await valuesOf(notebooks.entries('ada', 'notes'))).toEqual(Array(450).fill(note));
    expect(await notebooks.get('ada')).toEqual({ last: 450, rewriteFrom: null });
    await expect(valuesOf(old.entries('ada', 'notes'))).rejects.toMatchObject({
      code: 'ERR_UPGRADE_PENDING',
    });
  }));

test('a user is online until the page has been silent for 90 seconds', () =>
  simulate({ presence }, async (cluster) => {
    const actors = { presence: await DurableActors.open(cluster, 'presence', presence) };
    async function online(): Promise<string[]> {
      const page = await actors.presence.query('byRoom', { prefix: ['lobby'], limit: 100 });
      return page.actors.map(({ id }) => id);
    }
    for (const user of ['ada', 'alan']) await actors.presence.at(user).stay('lobby');
    await actors.presence.at('grace').stay('staff');
    await cluster.skip(60_000);
    expect(await online()).toEqual(['ada', 'alan']);
    await actors.presence.at('ada').stay('lobby');
    await cluster.skip(40_000);
    expect(await online()).toEqual(['ada']);
  }));

test('calls and messages reach the same partition, and no node holds all partitions', () => {
  const names = Object.keys(accountPartitions);
  const stateMachines = { club, ...accountPartitions };
  return simulateCluster({ seed: 1, faults: false, nodes: 6, stateMachines }, async (cluster) => {
    const accountsOf = await openAccounts(cluster);
    const readers = Array.from({ length: 48 }, (_, at) => `reader ${at}`);
    expect(new Set(readers.map(partitionOf))).toEqual(new Set(names));
    await (await DurableActors.open(cluster, 'club', club)).at('chess').collectFees(readers, 500);
    await cluster.sleep(5_000);
    for (const reader of readers) expect(await accountsOf(reader).at(reader).pay(200)).toBe(300);

    // The first partition has lost its majority, and the fourth none of its members.
    for (const node of ['a', 'b']) await cluster.faults.kill(node);
    const stateIn = (name: string) => {
      const reader = readers.find((one) => partitionOf(one) === name) ?? '';
      return accountsOf(reader).get(reader);
    };
    await expect(stateIn('account.0')).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    expect(await stateIn('account.3')).toEqual({ owed: 300 });
  });
});
