// @module-tag slow
/** What each call of `Names` does. */
import { expect, test } from 'vitest';
import { Names } from '../../src/index.ts';
import { codeOf, onCalmCluster, take } from '../calm-cluster.ts';

test(
  'a write makes its directories, which go only when they are empty',
  onCalmCluster(async ({ names }) => {
    const info = await names.write('/a/b/c', [1]);
    await names.write('/a-b', 2, { ephemeral: true });
    expect(await names.read('/a/b/c')).toEqual({ contents: [1], info });
    expect(await names.list('/')).toMatchObject([
      { path: '/a', type: 'directory' },
      { name: 'a-b', type: 'file', ephemeral: true },
    ]);
    const refused = [
      names.delete('/a/b'),
      names.write('/a', 1),
      names.write('/a/b/c/d/e', 1),
      names.list('/a-b'),
      names.write('/x/y', 1, { ifGeneration: 1 }),
      names.delete('/a/b/c', { ifGeneration: 1 }),
    ];
    expect(new Set(await Promise.all(refused.map(codeOf)))).toEqual(new Set(['ERR_CONFLICT']));
    expect(await codeOf(names.list('/x'))).toBe('ERR_NOT_FOUND');
    expect([await names.delete('/a/b/c'), await names.delete('/a/b'), await names.list('/a')]).toEqual([
      true,
      true,
      [],
    ]);
  }),
);

test(
  'a directory of several pages is listed whole',
  onCalmCluster(async ({ names }) => {
    const paths = Array.from({ length: 1_200 }, (_, at) => `/d/${1_000 + at}`);
    await Promise.all(paths.map((path) => names.write(path, 1)));
    expect((await names.list('/d')).map(({ path }) => path)).toEqual(paths);
  }),
);

test(
  'a watch tells of its path, its children and its lock, and of no other',
  onCalmCluster(async ({ names, locks }) => {
    const events = names.watch('/a');
    await Promise.all([
      names.write('/ab', 1),
      locks.acquire('/a'),
      names.write('/a/b', 1),
      names.write('/a/b', 2),
    ]);
    await names.lock('/a');
    await Promise.all([names.delete('/a/b'), names.delete('/a')]);
    expect(await take(events, 5)).toMatchObject([
      { type: 'contents-changed' },
      { type: 'child-added', child: 'b' },
      { type: 'lock-changed' },
      { type: 'child-removed', child: 'b' },
      { type: 'deleted' },
    ]);
  }),
);

test(
  'a session outlasts half a minute without a cluster, and expires after its grace period',
  onCalmCluster(async ({ cluster, names }) => {
    const events = names.watch('/other');
    const locks = [await names.lock('/delayed'), await names.lock('/bare', { lockDelayMs: 0 })];
    const signals = locks.map(({ signal }) => signal);
    await cluster.faults.partition(cluster.nodes.map((node) => [node]));
    await cluster.sleep(30_000);
    await cluster.faults.heal();
    await cluster.sleep(15_000);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, true]);
    expect(await Promise.all(locks.map(({ sequencer }) => names.check(sequencer)))).toEqual([true, true]);
    await cluster.faults.isolate('app');
    expect((await take(events)).map(({ type }) => type)).toEqual(['jeopardy', 'safe', 'jeopardy', 'expired']);
    expect(signals[0]?.aborted).toBe(true);
    expect(await codeOf(names.write('/late', 1, { ephemeral: true }))).toBe('ERR_LEASE_EXPIRED');
  }),
);

test(
  'a waiter that pauses while its grant is under way is not handed a lock that it has lost',
  onCalmCluster(async ({ cluster, names }) => {
    const held = await names.lock('/a');
    const slow = await Names.open(await cluster.addClient('slow'), { ttlMs: 2_000 });
    const waiter = codeOf(slow.lock('/a', { lockDelayMs: 0 }));
    await cluster.sleep(100);
    await cluster.faults.pause('slow');
    await held.release();
    await names.lock('/a');
    await cluster.faults.resume('slow');
    expect(await waiter).toBe('ERR_LEASE_EXPIRED');
  }),
);
