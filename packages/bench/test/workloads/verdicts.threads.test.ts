// @module-tag slow
// @module-tag rotating
/** Each verdict is green for the real service, and red when a bug is put between it and the workload. */
import { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { Files, Kv, Locks } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { carryOut } from '../../dist/measurement/load/workload.js';
import { bankLoad } from '../../dist/workloads/bank.js';
import type { TransactionalStore } from '../../dist/workloads/counted-transactions.js';
import { type FileStore, filesLoad } from '../../dist/workloads/files.js';
import type { Load, WorkloadSettings } from '../../dist/workloads/kind.js';
import { type KvStore, kvLoad } from '../../dist/workloads/kv.js';
import { listAppendLoad } from '../../dist/workloads/list-append.js';
import { type LockService, lockLoad } from '../../dist/workloads/lock.js';
import { preloadedLoad } from '../../dist/workloads/migration.js';
import { openStore } from '../../dist/workloads/store.js';

const settings: WorkloadSettings = {
  keys: 2,
  payloadBytes: 16,
  reads: 0.5,
  compareAndSets: 0.3,
  consistency: 'linearizable',
  timeoutMs: 30_000,
  seed: 1,
  isRecorded: true,
  measuresOutages: false,
};

let cluster: Cluster;
let kv: Kv;
beforeAll(async () => {
  cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  kv = await Kv.open(cluster);
});
afterAll(() => cluster.stop());

async function verdictOf(load: Load) {
  for (let process = 0; process < 80; process += 8)
    await Promise.all(Array.from({ length: 8 }, (_, at) => carryOut(load.operations, process + at)));
  return (await load.conclude())?.judge();
}

const red = (note: RegExp) => ({ verified: false, verdictNote: expect.stringMatching(note) });

describe('kv', () => {
  async function verdictWith(bug: Partial<KvStore>, changes: Partial<WorkloadSettings> = {}) {
    for (const key of ['k0', 'k1']) await kv.delete(key);
    const store: KvStore = { get: (...call) => kv.get(...call), put: (...call) => kv.put(...call), ...bug };
    return verdictOf(await kvLoad(store, { ...settings, ...changes }));
  }

  /** Nobody reads, so the history alone shows nothing. */
  function verdictWithTenthPut(put: KvStore['put'], keys = 2) {
    let puts = 0;
    return verdictWith(
      { put: (...call) => (++puts === 10 ? put(...call) : kv.put(...call)) },
      { keys, reads: 0, compareAndSets: 0 },
    );
  }

  test('without a bug, in the group that faults strike', async () => {
    expect(await verdictWith({})).toEqual({ verified: true });
    // The type check sees the package's sources, but the built module's declarations.
    const { group } = await openStore(cluster as never, {}, 'k0');
    await expect.poll(() => Object.values(group.status().nodes)[0]?.appliedIndex).toBeGreaterThan(10);
  });

  test('stale reads', async () => {
    const get: KvStore['get'] = async (key, { consistency }) =>
      consistency === undefined ? kv.get(key) : undefined;
    expect(await verdictWith({ get })).toEqual(red(/k[01]/));
  });

  test('ifRevision is ignored', async () => {
    expect(await verdictWith({ put: (key, value) => kv.put(key, value) })).toEqual(red(/k[01]/));
  });

  test('a write is forgotten, and its revision is given to another', async () => {
    const put = async (): Promise<number> => ((await kv.get('marker0'))?.revision ?? 0) + 9;
    expect(await verdictWithTenthPut(put)).toEqual(red(/1 acknowledged and LOST$/));
  });

  test('a write takes its revision, but its key is missing', async () => {
    expect(await verdictWithTenthPut(() => kv.put('elsewhere', ''), 100_000)).toEqual(
      red(/1 acknowledged and LOST$/),
    );
  });

  test('a write is carried out twice', async () => {
    const put: KvStore['put'] = (...call) => kv.put(...call).then(() => kv.put(...call));
    expect(await verdictWithTenthPut(put)).toEqual(red(/1 carried out TWICE$/));
  });

  test.each([
    ['ERR_OUTCOME_UNKNOWN', true],
    ['ERR_NO_QUORUM', false],
  ] as const)('a write takes effect and throws %s: %s', async (code, verified) => {
    const put: KvStore['put'] = (...call) =>
      kv.put(...call).then(() => Promise.reject(new CodedError(code, 'planted')));
    expect(await verdictWithTenthPut(put)).toMatchObject({ verified });
  });
});

describe('lock', () => {
  let locks: Locks;
  beforeAll(async () => {
    locks = await Locks.open(cluster);
  });
  const verdictWith = async (acquire: LockService['acquire']) =>
    verdictOf(await lockLoad({ acquire }, settings));

  test('without a bug', async () => {
    expect(await verdictWith((name) => locks.acquire(name))).toEqual({ verified: true });
  });

  test('several hold at once', async () => {
    expect(await verdictWith((name) => locks.acquire(name, { mode: 'shared' }))).toEqual(red(/TWO HOLDERS/));
  });

  test('tokens begin anew', async () => {
    const verdict = await verdictWith(async (name) => {
      const lock = await locks.acquire(name);
      return { token: 1 + (lock.token % 30), signal: lock.signal, release: () => lock.release() };
    });
    expect(verdict).toEqual(red(/NOT GROW/));
  });
});

test('migration: a preloaded key is lost', async () => {
  for (const key of ['k0', 'k1']) await kv.delete(key);
  const store: KvStore = {
    get: (key, options) => kv.get(key === 'preloaded7' ? 'missing' : key, options),
    put: (...call) => kv.put(...call),
  };
  const load = await preloadedLoad(store, { ...settings, preload: 20 });
  expect(await verdictOf(load)).toEqual(red(/1 acknowledged and LOST$/));
});

describe('transactions over shards', () => {
  type Transact = TransactionalStore['transact'];
  let sharded: Kv;
  beforeAll(async () => {
    const own = await Cluster.start({ nodes: 1, storage: 'memory' });
    sharded = await Kv.open(own, { shards: 4 });
    return () => own.stop();
  });

  async function loadWith(
    loadOn: typeof bankLoad,
    transact: Transact,
    changes: Partial<WorkloadSettings> = {},
  ) {
    for await (const { key } of sharded.list('')) await sharded.delete(key);
    return loadOn(
      { transact, shardOf: (key) => sharded.shardOf(key) },
      { ...settings, keys: 24, span: 2, ...changes },
    );
  }

  const correct: Transact = (run, options) => sharded.transact(run, options);
  const forgetting: Transact = async (run) =>
    sharded
      .transact(async (t) => {
        const answer = await run(t);
        throw Object.assign(new Error('rolled back'), { answer });
      })
      .catch(({ answer }) => answer);
  const doubling: Transact = (run, options) => correct(run, options).then(() => correct(run, options));
  const throwing =
    (code: 'ERR_CONFLICT' | 'ERR_OUTCOME_UNKNOWN'): Transact =>
    (run, options) =>
      correct(run, options).then(() => Promise.reject(new CodedError(code, 'planted')));
  const tenth = (wrong: Transact): Transact => {
    let calls = 0;
    return (run, options) => (++calls === 10 ? wrong : correct)(run, options);
  };
  /** Transactions that overlap share what they read, so the anomaly does not depend on a race. */
  const unvalidated = (): Transact => {
    const read = new Map<string, Promise<unknown>>();
    const stale = (key: string) => read.set(key, read.get(key) ?? sharded.get(key)).get(key) as never;
    let running = 0;
    return (run) => {
      if (running++ === 0) read.clear();
      return sharded
        .transact((t) => {
          const written = new Set<string>();
          return run({
            get: (key) => (written.has(key) ? t.get(key) : stale(key)),
            put(key, value) {
              written.add(key);
              t.put(key, value);
            },
          });
        })
        .finally(() => running--);
    };
  };

  describe.each([
    ['bank', bankLoad, { lost: /LOST/, doubled: /TWICE/, contradicted: /TWICE/ }],
    [
      'list-append',
      listAppendLoad,
      { lost: /^(lost-append|incompatible-order)/, doubled: /^duplicate/, contradicted: /^G1a/ },
    ],
  ])('%s', (_, loadOn, notes) => {
    const verdictWith = async (transact: Transact) =>
      verdictOf(await loadWith(loadOn, transact, { reads: 0 }));

    test('without a bug, and with its conflicts counted', async () => {
      const load = await loadWith(loadOn, correct);
      expect(await verdictOf(load)).toEqual({ verified: true });
      expect(load.conflicts?.transactions).toBe(80);
      expect(load.conflicts?.reruns).toBeGreaterThan(0);
    });

    test.each([
      ['is forgotten', forgetting, red(notes.lost)],
      ['commits twice', doubling, red(notes.doubled)],
      ['commits and reports a conflict', throwing('ERR_CONFLICT'), red(notes.contradicted)],
      ['commits with an unknown outcome', throwing('ERR_OUTCOME_UNKNOWN'), { verified: true }],
    ])('a transaction %s', async (_, wrong, verdict) => {
      expect(await verdictWith(tenth(wrong))).toEqual(verdict);
    });

    test('reads are not validated', async () => {
      expect(await verdictWith(unvalidated())).toMatchObject({ verified: false });
    });
  });

  test('bank: one audit sees an account of the past, though all is well in the end', async () => {
    let isStale = false;
    const load = await loadWith(bankLoad, (run) =>
      sharded.transact((t) =>
        run(isStale ? { put: () => {}, get: (key) => t.get(key.endsWith('/0') ? 'missing' : key) } : t),
      ),
    );
    for (let turn = 0; turn < 100; turn++) await carryOut(load.operations, 0);
    isStale = true;
    await carryOut(load.probes as Load['operations'], 0);
    isStale = false;
    expect(await verdictOf(load)).toEqual(red(/SUM of branch.*\(1 of/));
  });

  test.each([1, 2])('bank: with a span of %i, every transaction touches as many shards', async (span) => {
    const spans = new Set<number>();
    const counting: Transact = (run) =>
      sharded.transact(async (t) => {
        const keys: string[] = [];
        const answer = await run({
          put: (...call) => t.put(...call),
          get(key) {
            keys.push(key);
            return t.get(key);
          },
        });
        spans.add(new Set(keys.map((key) => sharded.shardOf(key))).size);
        return answer;
      });
    await verdictOf(await loadWith(bankLoad, counting, { span, keys: 200 }));
    expect([...spans]).toEqual([span]);
  });
});

describe('files', () => {
  let files: Files;
  beforeAll(async () => {
    files = await Files.open(cluster, { replicas: 1 });
  });

  async function verdictWith(bug: Partial<FileStore>, changes: Partial<WorkloadSettings> = {}) {
    await files.rm('/bench', { recursive: true, force: true });
    const store: FileStore = {
      writeFile: (...call) => files.writeFile(...call),
      readFile: (...call) => files.readFile(...call),
      ...bug,
    };
    return verdictOf(filesLoad(store, { ...settings, payloadBytes: 1_000, ...changes }));
  }

  test('without a bug', async () => expect(await verdictWith({})).toEqual({ verified: true }));

  test('a wrong last byte', async () => {
    const readFile: FileStore['readFile'] = async (...call) => (await files.readFile(...call)).fill(0, 999);
    expect(await verdictWith({ readFile })).toEqual(red(/bytes that nobody wrote/));
  });

  test('lost writes that only the last reads see', async () => {
    expect(await verdictWith({ writeFile: async () => undefined }, { reads: 0 })).toEqual(red(/./));
  });

  test('a lost block', async () => {
    const readFile = () => Promise.reject(new CodedError('ERR_DATA_LOST', 'planted'));
    expect(await verdictWith({ readFile }, { reads: 0 })).toEqual(red(/has lost a block/));
  });
});
