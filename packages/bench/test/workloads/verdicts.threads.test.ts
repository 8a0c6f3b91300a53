/** Each verdict is green for the real service, and red when a bug is put between it and the workload. */
import { Cluster } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { Kv, Locks } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { carryOut } from '../../dist/load/workload.js';
import type { Load, WorkloadSettings } from '../../dist/workloads/kind.js';
import { type KvStore, kvLoad } from '../../dist/workloads/kv.js';
import { type LockService, lockLoad } from '../../dist/workloads/lock.js';
import { servicesGroup } from '../../dist/workloads/services-group.js';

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
    const group = await servicesGroup(cluster);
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
    const put = async (): Promise<number> => ((await kv.get('marker'))?.revision ?? 0) + 9;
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
