// @module-tag slow
/** Tombstones are dropped, and what they deleted stays deleted. On simulated clusters. */

import { type AvailableKv, availableActorName } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { parseVersion, versionOf } from '../../src/available/version.ts';
import { simulated } from './in-simulation.ts';
import { abc, openWatched, patient, valuesAt } from './promises.ts';

/** The nodes at which the key has a state. */
async function holdersOf(available: AvailableKv, key: string, nodes = abc): Promise<string[]> {
  const reads = await Promise.all(nodes.map((node) => available.get(key, { node })));
  return nodes.filter((_, at) => reads[at]?.version !== versionOf(key, []));
}

/** Puts and deletes a key, and waits until its tombstone is dropped. @returns a function that delivers the put again */
async function putAndDrop(cluster: WorkloadCluster): Promise<(node: string) => Promise<unknown>> {
  let put: unknown;
  await using available = await openWatched(cluster, async (_, request) => {
    if (request[0] === 'write') put ??= request;
  });
  await available.put('key', 'old');
  await available.delete('key');
  await cluster.sleep(3_000);
  expect(await holdersOf(available, 'key')).toEqual([]);
  const actors = await cluster.spawn(availableActorName, new URL('simulated:available'));
  return (node) => actors.at(node).ask(put, patient);
}

test('a tombstone stays while a member has not seen it, and is dropped afterwards', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 'old');
    await available.sync();
    await cluster.faults.partition([['a', 'b'], ['c']]);
    await available.delete('key', { node: 'a' });
    await cluster.sleep(10_000);
    expect(await holdersOf(available, 'key')).toEqual(abc);
    await cluster.faults.heal();
    await cluster.sleep(8_000);
    expect(await holdersOf(available, 'key')).toEqual([]);
    await available.put('key', 'new');
    await available.sync();
    expect(await valuesAt(available, 'key')).toEqual([['new'], ['new'], ['new']]);
  }));

test('a put that arrives again after its tombstone was dropped stays deleted, also at blank and new nodes', () =>
  simulated(async ({ cluster, available }) => {
    const deliver = await putAndDrop(cluster);
    await deliver('a');
    expect(await valuesAt(available, 'key')).toEqual([[], [], []]);

    for (const node of abc) {
      await cluster.faults.partition([]);
      await cluster.faults.restart(node);
      await cluster.sleep(1_100);
      await deliver(node);
      await cluster.faults.heal();
      expect(await valuesAt(available, 'key', [node])).toEqual([[]]);
      await available.sync();
    }

    await cluster.reconfigure({ members: [...abc, 'd'] }, patient);
    await available.sync();
    for (const node of abc) await cluster.faults.kill(node);
    await deliver('d');
    expect(await valuesAt(available, 'key', ['d'])).toEqual([[]]);
  }));

test('a put that is delayed until the tombstone of its key is dropped is not lost', () =>
  simulated(async ({ cluster, available }) => {
    for (const value of ['first', 'second']) await available.put('key', value);
    await using slow = await openWatched(cluster, async (_, [kind]) => {
      if (kind === 'write') await cluster.sleep(5_000);
    });
    const delayed = slow.put('key', 'delayed', { node: 'a', ...patient });
    await cluster.sleep(100);
    await available.delete('key');
    await cluster.sleep(3_000);
    expect(await holdersOf(available, 'key')).toEqual([]);
    await delayed;
    await available.sync();
    expect(await valuesAt(available, 'key')).toEqual([['delayed'], ['delayed'], ['delayed']]);
  }));

test('a forged version does not delete the value of another key', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('other', 'kept');
    const version = versionOf('key', parseVersion('other', (await available.get('other')).version));
    await available.delete('key', { version });
    await cluster.sleep(5_000);
    expect(await valuesAt(available, 'other')).toEqual([['kept'], ['kept'], ['kept']]);
  }));
