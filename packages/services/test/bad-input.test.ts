// @module-tag slow
/** A bad argument is refused with a coded error before anything is sent: the client is cut off, and no time passes. */
import { expect, test } from 'vitest';
import { Kv, Locks, Names } from '../src/index.ts';
import { codeOf, type Opened, onCalmCluster } from './calm-cluster.ts';

type Use = (opened: Opened, bad: never) => unknown;

const noText = [7, null, undefined, 1n, {}, Symbol('no'), 'x'.repeat(1_025), 'ü'.repeat(513), '\ud800'];
const noCount = [-1, 1.5, Number.NaN, Number.POSITIVE_INFINITY, '1', null, 1n];
const cyclic: unknown[] = [];
cyclic.push(cyclic);

const kinds: readonly (readonly [what: string, bad: readonly unknown[], ...uses: Use[]])[] = [
  [
    'names',
    ['', ...noText],
    ({ kv }, key) => kv.get(key),
    ({ kv }, key) => kv.put(key, 1),
    ({ kv }, key) => kv.delete(key),
    ({ kv }, key) => kv.transact((t) => t.get(key)),
    ({ locks }, name) => locks.acquire(name),
    ({ kv }, key) => kv.watch(key, { exact: true }),
    ({ locks }, name) => locks.acquireAll(['a', name]),
    ({ locks }, names) => locks.acquireAll(names),
    ({ locks }, name) => locks.holders(name),
    ({ locks }, name) => locks.semaphore(name, 1),
    ({ locks }, name) => locks.barrier(name, 1),
  ],
  [
    'prefixes',
    noText,
    ({ kv }, prefix) => kv.list(prefix),
    ({ kv }, prefix) => kv.watch(prefix),
    ({ locks }, prefix) => locks.list(prefix),
  ],
  [
    'paths',
    ['', 'a', '/a/', '//', '/a/../b', '/a\0', ...noText],
    ({ names }, path) => names.write(path, 1),
    ({ names }, path) => names.read(path),
    ({ names }, path) => names.list(path),
    ({ names }, path) => names.watch(path),
    ({ names }, path) => names.tryLock(path),
    ({ names }, text) => names.check(text),
  ],
  [
    'values',
    [
      new WeakMap(),
      () => 1,
      new Date(Number.NaN),
      cyclic,
      '\ud800',
      'ü'.repeat(2 ** 19 + 1),
      new Uint8Array(2 ** 20 + 1),
      ['x'.repeat(2 ** 20)],
    ],
    ({ kv }, value) => kv.put('a', value),
    ({ kv }, value) => kv.transact((t) => t.put('a', value)),
    ({ names }, value) => names.write('/a', value),
    ({ locks }, value) => locks.acquire('a', { value }),
  ],
  [
    'revisions, tokens and counts',
    noCount,
    ({ kv }, ifRevision) => kv.put('a', 1, { ifRevision }),
    ({ kv }, token) => kv.delete('a', { lock: { name: 'a', token } }),
    ({ kv }, lock) => kv.put('a', 1, { lock }),
    ({ kv }, lease) => kv.put('a', 1, { lease }),
    ({ names }, ifGeneration) => names.write('/a', 1, { ifGeneration }),
    ({ locks }, lockDelayMs) => locks.acquire('a', { lockDelayMs }),
    ({ locks }, permits) => locks.semaphore('a', permits),
  ],
  [
    'times to live',
    [999, 3_600_001, ...noCount],
    ({ kv }, ttlMs) => kv.lease({ ttlMs }),
    ({ cluster }, ttlMs) => Locks.open(cluster, { ttlMs }),
    ({ cluster }, ttlMs) => Names.open(cluster, { ttlMs }),
  ],
  [
    'cursors and choices',
    ['', '-1', '1.2', 5, null],
    ({ kv }, from) => kv.watch('', { from }),
    ({ kv }, exact) => kv.watch('a', { exact }),
    ({ kv }, initial) => kv.watch('', { initial }),
    ({ kv }, consistency) => kv.list('', { consistency }),
    ({ locks }, mode) => locks.acquire('a', { mode }),
    (_, cluster) => Kv.open(cluster),
  ],
  [
    'options',
    [null, 5, { ifrevision: 1 }, { timeoutMs: 0 }, { signal: {} }],
    ({ kv }, options) => kv.put('a', 1, options),
    ({ kv }, options) => kv.watch('', options),
    ({ locks }, options) => locks.acquire('a', options),
    ({ locks }, options) => locks.acquireAll(['a'], options),
    ({ locks }, options) => locks.list('', options),
    ({ cluster }, options) => Kv.open(cluster, options),
  ],
  [
    'transactions',
    [Array(10_001).fill(1), Array(17).fill('x'.repeat(2 ** 20))],
    ({ kv }, values: unknown[]) => kv.transact((t) => values.map((value, at) => t.put(`${at}`, value))),
  ],
];

for (const [what, values, ...uses] of kinds) {
  test(
    what,
    onCalmCluster(async (opened) => {
      const { clock, faults } = opened.cluster;
      await faults.isolate('app');
      const beganMs = clock.nowMs();
      for (const use of uses) {
        const codes = await Promise.all(
          values.map((bad) => codeOf((async () => use(opened, bad as never))())),
        );
        expect(codes, String(use)).toEqual(values.map(() => 'ERR_OPTION_INVALID'));
      }
      expect(clock.nowMs()).toBe(beganMs);
    }),
  );
}
