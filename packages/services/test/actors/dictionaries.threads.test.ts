// @module-tag slow
/** Stored actors with dictionaries, from before and after these got a format. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineDurableActor } from '@quorate/services';
import { expect, test } from 'vitest';
import { Children } from '../processes/child.ts';
import { stateMachines, versioned, words } from './word-counts.ts';

const patient = { timeoutMs: 60_000 };

test.for([
  ['dictionaries', 'once', { words: ['once', 'once'], versioned: ['once', 'once'] }],
  ['dictionaries-0.3.0', 'again', { words: ['once', 'again'], versioned: ['again', 'again'] }],
] as const)(
  'the stored %s open as they were written, and new dictionaries are kept',
  async ([fixture, inherited, expected], { onTestFinished }) => {
    const directory = new Children(onTestFinished).folder;
    cpSync(join(import.meta.dirname, 'stored-data', fixture), directory, { recursive: true });
    await using cluster = await Cluster.start({ stateMachines, storage: { directory } });
    for (const [name, definition] of [
      ['words', words],
      ['versioned', versioned],
    ] as const) {
      await using actors = await DurableActors.open(cluster, name, definition, patient);
      for (const id of ['snapshot', 'log']) {
        expect({ ...(await actors.get(id, patient))?.all }).toEqual({ tea: 'once', valueOf: inherited });
        expect(await actors.at(id, patient).count('ann', 'toString')).toEqual(expected[name]);
      }
      let users = 0;
      const keepsNewOne = async () => {
        const user = `user ${users++}`;
        await actors.at('new', patient).count(user, 'tea');
        return Object.getPrototypeOf((await actors.get('new', patient))?.byUser.get(user)) === null;
      };
      await expect.poll(keepsNewOne, { timeout: 60_000 }).toBe(true);
    }
  },
);

test('the stored defaults reach a migration, from a snapshot and from the log', async ({
  onTestFinished,
}) => {
  const directory = new Children(onTestFinished).folder;
  cpSync(join(import.meta.dirname, 'stored-data', 'dictionaries'), directory, { recursive: true });
  await using cluster = await Cluster.start({ stateMachines, storage: { directory } });
  const migrations = [({ snapshot = 0, log = 0 }) => ({ snapshot, log })];
  const next = defineDurableActor({ state: {}, methods: {}, migrations });
  await using actors = await DurableActors.open(cluster, 'words', next, patient);
  // Each actor has stored only the field that is named after it.
  for (const id of ['snapshot', 'log'])
    expect(await actors.get(id, patient)).toEqual({ snapshot: 5, log: 5 });
});
