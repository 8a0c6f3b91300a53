// @module-tag slow
/** What each call of `AvailableKv` does, its limits, and what it costs. */
import { encodeValue } from '@quorate/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AvailableNode } from '../../src/available/actor.ts';
import { parseVersion, versionOf } from '../../src/available/version.ts';
import { AvailableKv, availableActorName } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { simulated } from './in-simulation.ts';
import { openWatched, valuesAt } from './promises.ts';

const large = (fill: number) => new Uint8Array(2 ** 20).fill(fill);

function watchRequests() {
  const receive = vi.spyOn(AvailableNode.prototype, 'receive');
  onTestFinished(() => receive.mockRestore());
  return receive;
}

test('values come back as they were put, newest first though the clock goes back', () =>
  simulated(async ({ cluster, available }) => {
    expect((await available.get('key')).values).toEqual([]);
    const values = [null, 1.5, 'text', new Uint8Array([1]), { list: [true] }];
    for (const value of values) {
      await available.put('key', value);
      cluster.faults.jumpClock('a', -60_000);
    }
    expect(await valuesAt(available, 'key')).toEqual(range(3).map(() => values.toReversed()));
  }));

test('a version survives JSON and a URL, and another client can use it', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 'old');
    const { version } = JSON.parse(JSON.stringify(await available.get('key')));
    expect(encodeURIComponent(version)).toBe(version);
    await using other = await AvailableKv.open(cluster.addClient('other'));
    await other.put('key', 'new', { version });
    expect((await other.get('key')).values).toEqual(['new']);
  }));

test('puts that clients make in the same instant all remain, and the simulation repeats them exactly', async () => {
  const run = () =>
    simulated(async ({ cluster, available }) => {
      const sources = [cluster, cluster.addClient('one'), cluster.addClient('two')];
      const clients = [available, ...(await Promise.all(sources.map((source) => AvailableKv.open(source))))];
      await Promise.all(clients.map((client, at) => client.put('key', at)));
      expect((await available.get('key')).values.sort()).toEqual(range(4));
    });
  expect((await run()).traceChecksum).toBe((await run()).traceChecksum);
});

test('bad input is refused, and changes nothing', () =>
  simulated(async ({ cluster, available }) => {
    for (const key of ['key', 'other']) await available.put(key, 'kept');
    const { version } = await available.get('key');
    const versions = [
      (await available.get('other')).version,
      version.slice(0, -1),
      `${version}A`,
      versionOf('key', [['writer', 2, 1]]),
      '',
      null,
      { version },
    ];
    const untyped = (call: 'get' | 'put' | 'delete' | 'sync', ...given: unknown[]): Promise<unknown> =>
      Reflect.apply(available[call], available, given);
    const refused = [
      ...versions.flatMap((bad) => [
        untyped('put', 'key', 'lost', { version: bad }),
        untyped('delete', 'key', { version: bad }),
      ]),
      ...['', 'k'.repeat(1_025), 7].map((key) => untyped('get', key)),
      ...[{ node: 'z' }, { node: null }, { ifRevision: 1 }, { timeoutMs: 0 }, null].map((options) =>
        untyped('put', 'key', 'lost', options),
      ),
      untyped('put', 'key', () => 1),
      untyped('put', 'key', 'v'.repeat(2 ** 20 + 1)),
      untyped('sync', { node: 'a' }),
      Reflect.apply(AvailableKv.open, AvailableKv, [{}]),
    ];
    expect(await Promise.all(refused.map(codeOf))).toEqual(refused.map(() => 'ERR_OPTION_INVALID'));
    const actors = await cluster.spawn(availableActorName, new URL('simulated:available'));
    for (const request of [null, ['toString'], ['write', 'key', 7]])
      expect(await codeOf(actors.at('a').ask(request, { timeoutMs: 1_000 }))).toBe('ERR_FRAME_INVALID');
    expect(await available.get('key')).toEqual({ values: ['kept'], version });
  }));

test('a version with dots of the future does not swallow later puts', () =>
  simulated(async ({ available }) => {
    await available.put('key', 'old');
    const seen = parseVersion('key', (await available.get('key')).version);
    const version = versionOf(
      'key',
      seen.map(([writer]) => [writer, 1, Number.MAX_SAFE_INTEGER]),
    );
    await available.delete('key', { version });
    await available.put('key', 'new');
    expect((await available.get('key')).values).toEqual(['new']);
  }));

test('a key takes 100 values or 8 MiB, and then only puts that replace', () =>
  simulated(async ({ available }) => {
    for (const at of range(100)) await available.put('many', at);
    for (const at of range(8)) await available.put('large', large(at).subarray(8));
    for (const key of ['many', 'large']) {
      expect(await codeOf(available.put(key, 'x'.repeat(100)))).toBe('ERR_CONFLICT');
      await available.put(key, 'merged', { version: (await available.get(key)).version });
      expect((await available.get(key)).values).toEqual(['merged']);
    }
  }));

test('values beyond 8 MiB are read in turns, and a version replaces only those that were read', () =>
  simulated(async ({ cluster, available }) => {
    await cluster.faults.partition([]);
    for (const at of range(10)) await available.put('key', large(at), { node: at < 5 ? 'a' : 'b' });
    await cluster.faults.heal();
    await available.sync();
    const first = await available.get<Uint8Array>('key', { node: 'c' });
    await available.delete('key', { node: 'c', version: first.version });
    const second = await available.get<Uint8Array>('key', { node: 'c' });
    expect(first.values.length).toBe(8);
    expect([...first.values, ...second.values].map(([fill]) => fill).sort()).toEqual(range(10));
  }));

test('a version grows by one entry for each start of a node that wrote the key, and by nothing else', () =>
  simulated(async ({ cluster, available }) => {
    const rewrite = async () => {
      for (const at of range(20)) await available.put('key', at, { node: 'a', version: await versionAtA() });
      await available.sync();
    };
    const versionAtA = async () => (await available.get('key', { node: 'a' })).version;
    await rewrite();
    for (const node of ['a', 'b', 'c', 'a']) {
      await cluster.faults.restart(node);
      await available.sync();
    }
    await rewrite();
    expect(parseVersion('key', await versionAtA()).map(([, ...ends]) => ends)).toEqual([
      [1, 20],
      [1, 20],
    ]);
  }));

test('an error says whether the write may have had an effect', () =>
  simulated(async ({ cluster, available }) => {
    await cluster.faults.kill('c');
    await expect(available.put('key', 1, { node: 'c' })).rejects.toThrow('waiting for a response from c');
    await expect(available.sync({ timeoutMs: 3_000 })).rejects.toThrow('c did not respond');
    expect(await codeOf(available.put('key', 2, { signal: AbortSignal.abort() }))).toBe('ERR_ABORTED');
    await using deaf = await openWatched(cluster, async (_, [kind]) => {
      if (kind === 'write') await cluster.faults.isolate('app', 'in');
    });
    expect(await codeOf(deaf.put('key', 3))).toBe('ERR_OUTCOME_UNKNOWN');
    const waiting = [deaf.get('key'), deaf.sync()].map(codeOf);
    await deaf.close();
    expect(await Promise.all([...waiting, codeOf(deaf.put('key', 4))])).toEqual(
      range(3).map(() => 'ERR_STOPPED'),
    );
    await cluster.faults.heal();
    expect((await available.get('key')).values).toEqual([3]);
  }));

test('calls to a silent node hold up no others', () =>
  simulated(async ({ cluster, available }) => {
    await cluster.faults.pause('a');
    const stuck = range(200).map((at) => codeOf(available.put(`stuck/${at}`, at, { node: 'a' })));
    await Promise.all(range(2_000).map((at) => available.put(`free/${at}`, at, { timeoutMs: 2_000 })));
    expect(new Set(await Promise.all(stuck))).toEqual(new Set(['ERR_ASK_TIMEOUT']));
  }));

test('large puts go a few at a time, and an answer that is slower than an attempt counts', () =>
  simulated(async ({ cluster }) => {
    let [running, runningMax] = [0, 0];
    await using slow = await openWatched(cluster, async (node, [kind]) => {
      if (kind !== 'write') return;
      if (node === 'a') runningMax = Math.max(runningMax, ++running);
      await cluster.sleep(node === 'a' ? 600 : 60_000);
      running--;
    });
    await Promise.all(range(12).map((at) => slow.put(`key/${at}`, large(at), { timeoutMs: 2_500 })));
    expect(runningMax).toBe(4);
  }));

test('a node that has just started asks its peers for a key that is read', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 'kept', { node: 'b' });
    await cluster.faults.partition([['b', 'c']]);
    await cluster.faults.restart('a');
    await cluster.sleep(1_100);
    await cluster.faults.heal();
    expect((await available.get('key', { node: 'a' })).values).toEqual(['kept']);
  }));

test('two nodes that have started together do not take what the other has for everything', () =>
  simulated(async ({ cluster, available }) => {
    await available.put('key', 'kept', { node: 'c' });
    for (const node of ['a', 'b']) await cluster.faults.kill(node);
    await cluster.faults.partition([['a', 'b'], ['c']]);
    for (const node of ['a', 'b']) await cluster.faults.restart(node);
    await cluster.sleep(1_100);
    await cluster.faults.heal();
    expect((await available.get('key', { node: 'a' })).values).toEqual(['kept']);
  }));

test('equal nodes exchange two hashes a second, and a blank one is filled in small messages', () =>
  simulated(async ({ cluster, available }) => {
    const keys = range(3_000).map((at) => `key/${at}`);
    await Promise.all(keys.map((key) => available.put(key, key)));
    for (const at of range(6)) await available.put(`large/${at % 2}`, large(at));
    await available.sync();
    const receive = watchRequests();
    await cluster.sleep(10_000);
    expect(receive.mock.calls.map(([[kind]]) => kind)).toEqual(range(120).map(() => 'branches'));
    expect(new Set(receive.mock.results.map(({ value }) => value))).toEqual(new Set([null]));

    await cluster.faults.restart('c');
    await available.sync({ timeoutMs: 5_000 });
    const sizes = receive.mock.results.map(({ value }) => encodeValue(value).length);
    expect(Math.max(...sizes)).toBeLessThan(2 * 2 ** 20);
    for (const node of ['a', 'b']) await cluster.faults.kill(node);
    expect(await Promise.all(keys.map(async (key) => (await available.get(key)).values[0]))).toEqual(keys);
    expect((await available.get<Uint8Array>('large/1')).values.map(([fill]) => fill)).toEqual([5, 3, 1]);
  }));

test('writes are not sent to a node that has been silent for seconds, and it still gets them', () =>
  simulated(async ({ cluster, available }) => {
    await cluster.faults.pause('c');
    await cluster.sleep(6_000);
    const receive = watchRequests();
    await available.put('key', 'value');
    await cluster.faults.resume('c');
    await available.sync();
    expect(receive.mock.calls.filter(([[kind]]) => kind === 'copy').length).toBe(1);
    expect(await valuesAt(available, 'key', ['c'])).toEqual([['value']]);
  }));
