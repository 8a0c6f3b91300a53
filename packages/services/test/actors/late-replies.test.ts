// @module-tag slow
/** A reply that arrives after its actor was removed brings it back only if it has something to store. */
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { all } from '../../../core/test/sequences.ts';
import { collection, DurableActors, defineDurableActor, serviceStateMachines } from '../../src/index.ts';

const customer = defineDurableActor({
  state: { owed: 0 },
  indexes: { byOwed: ['owed'] },
  collections: { notes: collection<string, string>() },
  methods: {
    ask({ id, send, remove }) {
      send('customer', 'desk', { reply: 'answered' })['count']?.(0);
      if (id !== 'kept') remove();
    },
    count({ state }, owed: number) {
      state.owed += owed;
    },
  },
  timers: { later: () => undefined },
  replies: {
    answered({ id, state, nowMs, collections, setTimer, send }) {
      if (id === 'state') state.owed = 9;
      if (id === 'timer') setTimer('later', nowMs + 3_600_000);
      if (id === 'entry') collections.notes.set('late', 'yes');
      if (id === 'deletion') collections.notes.clear();
      if (id === 'message') send('customer', 'desk')['count']?.(1);
    },
  },
});

test('a reply that stores nothing creates no actor, removes none, and still sends its messages', async () => {
  const stateMachines = { ...serviceStateMachines, customer };
  await simulateCluster({ seed: 1, nodes: 1, faults: false, stateMachines }, async (cluster) => {
    await using customers = await DurableActors.open(cluster, 'customer', customer);
    for (const id of ['idle', 'deletion', 'message', 'kept', 'state', 'timer', 'entry'])
      await customers.at(id).ask();
    await cluster.sleep(5_000);
    const owed = (await all(customers.list())).map(({ id, state }) => [id, state.owed]);
    expect(Object.fromEntries(owed)).toEqual({ desk: 1, kept: 0, state: 9, timer: 0, entry: 0 });
    expect((await customers.query('byOwed', { countUpTo: 10 })).count).toBe(5);
  });
});
