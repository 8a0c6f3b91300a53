// @module-tag slow
/** Changes of members lose no acknowledged key of `AvailableKv`. On simulated clusters. */

import { AvailableKv, availableActorName } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AvailableNode } from '../../src/available/actor.ts';
import { codeOf } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { simulated } from './in-simulation.ts';
import { abc, patient, valuesAt } from './promises.ts';

const def = ['d', 'e', 'f'];

/** From now on the actors lose these requests, as over a link that loses only them. */
function lose(isLost: (kind: string, sender: string) => boolean): void {
  const { receive } = AvailableNode.prototype;
  const spy = vi.spyOn(AvailableNode.prototype, 'receive');
  spy.mockImplementation(function (this: AvailableNode, request, from) {
    const [sender = ''] = from.address.split('/');
    return isLost(request[0], sender) ? new Promise(() => undefined) : receive.call(this, request, from);
  });
  onTestFinished(() => spy.mockRestore());
}

/** Only the hand-over then moves keys between nodes. */
const loseAntiEntropy = () => lose((_, sender) => [...abc, ...def].includes(sender));

/** Runs the change while another client writes. @returns the keys that were acknowledged */
async function writeDuring(cluster: WorkloadCluster, change: () => Promise<unknown>): Promise<string[]> {
  await using writer = await AvailableKv.open(cluster.addClient('writer'));
  const keys: string[] = [];
  let isOver = false;
  const writing = (async () => {
    for (let at = 0; !isOver; at++) {
      await writer.put(`key/${at}`, at, patient);
      keys.push(`key/${at}`);
      await cluster.sleep(2);
    }
  })();
  await cluster.sleep(50);
  await change().finally(() => {
    isOver = true;
  });
  await writing;
  return keys;
}

async function lostOf(available: AvailableKv, keys: string[], nodes: string[]): Promise<string[]> {
  const found = await Promise.all(keys.map((key) => valuesAt(available, key, nodes)));
  return keys.filter((_, at) => found[at]?.flat().length === 0);
}

test('a move to new members keeps every key, also those written meanwhile', () =>
  simulated(async ({ cluster, available }) => {
    loseAntiEntropy();
    const keys = await writeDuring(cluster, () => cluster.reconfigure({ members: def }));
    expect(await lostOf(available, keys, def)).toEqual([]);
  }));

test('replacing all nodes in a row keeps every key, and the nodes take writes again', () =>
  simulated(async ({ cluster, available }) => {
    loseAntiEntropy();
    const keys = await writeDuring(cluster, async () => {
      for (const node of abc) await cluster.replace(node);
    });
    expect(await lostOf(available, keys, abc)).toEqual([]);
    for (const node of abc) await available.put('later', node, { node });
  }));

test('a node that is cut off from the members hands over its writes and deletes', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('deleted', 1);
    await available.sync();
    await cluster.faults.partition([['a'], ['b', 'c']]);
    await available.put('written', 1, { node: 'a' });
    await available.delete('deleted', { node: 'a' });
    await cluster.reconfigure({ members: ['b', 'c'] });
    expect(await valuesAt(available, 'written', ['b', 'c'])).toEqual([[1], [1]]);
    expect(await valuesAt(available, 'deleted', ['b', 'c'])).toEqual([[], []]);
  }));

test('a process that opens the store later does not declare a restarted node filled', () =>
  simulated(async ({ cluster }) => {
    loseAntiEntropy();
    const actors = await cluster.spawn(availableActorName, new URL('simulated:available'));
    await cluster.faults.kill('a');
    await cluster.faults.restart('a');
    await cluster.sleep(1_000);
    await actors.at('a').ask(['begin', 'another process'], patient);
    const isFilled = async (node: string) =>
      ((await actors.at(node).ask(['status'], patient)) as unknown[])[1];
    expect([await isFilled('a'), await isFilled('b')]).toEqual([false, true]);
  }));

test('a joining node takes no write, since its change may fail', () =>
  simulated(async ({ cluster, available }) => {
    const actors = await cluster.spawn(availableActorName, new URL('simulated:available'));
    const change = codeOf(cluster.reconfigure({ members: [...abc, 'd'] }, { timeoutMs: 10_000 }));
    while (!actors.nodes.includes('d')) await cluster.sleep(1);
    await cluster.faults.partition([abc, ['d']]);
    const put = available.put('key', 1, { node: 'd', timeoutMs: 3_000 });
    expect(await codeOf(put)).toBe('ERR_OUTCOME_UNKNOWN');
    expect(await change).toBe('ERR_NO_QUORUM');
  }));

test('a node with the last copy stays if no member takes it, and takes writes again; force removes it', () =>
  simulated(async ({ cluster, available }) => {
    lose((kind, sender) => kind === 'merge' || abc.includes(sender));
    await available.put('key', 1, { node: 'a' });
    await expect(cluster.replace('a')).rejects.toMatchObject({
      code: 'ERR_DATA_LOST',
      details: { option: 'force' },
    });
    await available.put('key', 2, { node: 'a' });
    expect(await valuesAt(available, 'key', ['a'])).toEqual([[2, 1]]);
    await cluster.replace('a', { force: true });
    expect(await valuesAt(available, 'key', ['a'])).toEqual([[]]);
  }));

test.each(['kill', 'isolate'] as const)('a node can be removed after faults.%s', async (fault) => {
  await simulated(async ({ cluster, available }) => {
    await cluster.faults[fault]('c');
    await available.put('key', 1);
    await cluster.reconfigure({ members: ['a', 'b'] });
    expect(await valuesAt(available, 'key', ['a', 'b'])).toEqual([[1], [1]]);
  });
});

test('a silent node stays if all others have restarted without getting its keys', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 1);
    await available.sync();
    await cluster.faults.isolate('c');
    for (const node of ['a', 'b']) await cluster.faults.kill(node);
    for (const node of ['a', 'b']) await cluster.faults.restart(node);
    expect(await codeOf(cluster.reconfigure({ members: ['a', 'b'] }))).toBe('ERR_DATA_LOST');
    await cluster.faults.heal();
    await cluster.reconfigure({ members: ['a', 'b'] });
    expect(await valuesAt(available, 'key', ['a', 'b'])).toEqual(range(2).map(() => [1]));
  }));

test('a silent node stays if it has acknowledged a write that the others may lack', () =>
  simulated(async ({ cluster, available }) => {
    await cluster.faults.partition([['a', 'b'], ['c']]);
    await available.put('key', 1, { node: 'c' });
    await cluster.faults.pause('c');
    expect(await codeOf(cluster.reconfigure({ members: ['a', 'b'] }))).toBe('ERR_DATA_LOST');
    await cluster.faults.heal();
    await cluster.sleep(5_000);
    // By now the others have pulled the key, so the node can leave although it is silent again.
    await cluster.faults.pause('c');
    await cluster.reconfigure({ members: ['a', 'b'] });
    expect(await valuesAt(available, 'key', ['a', 'b'])).toEqual(range(2).map(() => [1]));
  }));

test('a forced change still moves the keys of the nodes that answer while another is silent', () =>
  simulated(async ({ cluster, available }) => {
    loseAntiEntropy();
    await available.put('key', 1, { node: 'a' });
    await cluster.faults.pause('c');
    await codeOf(cluster.reconfigure({ members: def }, { force: true, timeoutMs: 2_900 }));
    await cluster.reconfigure({ members: def });
    expect(await lostOf(available, ['key'], def)).toEqual([]);
  }));

test('sync resolves while an interrupted change has left a former member running', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 1);
    const aborting = new AbortController();
    const change = cluster.reconfigure(
      { members: ['b', 'c', 'd'] },
      { signal: aborting.signal, onProgress: ({ phase }) => phase === 'leave' && aborting.abort() },
    );
    expect(await codeOf(change)).toBe('ERR_OUTCOME_UNKNOWN');
    await available.sync({ timeoutMs: 10_000 });
    expect(await valuesAt(available, 'key', [...abc, 'd'])).toEqual(range(4).map(() => [1]));
  }));
