// @module-tag slow
/** Snapshots in etcd, the trimming of the log, and the memory of an instance that is behind. */
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { chunkKey, chunksOf } from '../../../storage/src/stores/keys.ts';
import type { SimulatedInstance } from '../instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import {
  atWrite,
  failureOf,
  keys,
  type Ledger,
  ledger,
  ledgerWith,
  patient,
  read,
  snapshotsIn,
  tuning,
  write,
} from './ledger.ts';

const options = { seed: 1, stateMachine: ledger, tuning };

function damage(run: InstancesRun<Ledger>, which: number): void {
  const put = chunkKey(keys, snapshotsIn(run)[which]?.claim ?? 0, 0);
  run.etcd.data.transact([], [{ put, value: Uint8Array.of(1, 2, 3) }]);
}

/** Each is a large record, so that few of them outweigh a large snapshot. */
async function writeLarge(instance: SimulatedInstance<Ledger>, name: string): Promise<string[]> {
  const ids = [`${name}1`, `${name}2`];
  for (const id of ids) await instance.group.propose(id.padEnd(300_000), patient);
  return ids;
}

test('etcd keeps two snapshots and the records since the older one, however long the log gets', () =>
  simulateInstances(options, async (run) => {
    const ids = await write(await run.start(), 'a', 200);
    await run.sleep(100);
    expect(run.etcd.data.under(keys.log).length).toBeLessThan(30);
    expect(run.etcd.data.under(keys.chunks)).toHaveLength(2);
    expect(await read(await run.start())).toEqual(ids);
  }));

test('a state that has shrunk gets small snapshots without further writes', () => {
  const ballast = defineStateMachine<number, null, null, number>({ version: 1 }, () => {
    let bytes = 0;
    return {
      apply(given) {
        bytes = given;
        return null;
      },
      query: () => bytes,
      digest: () => bytes,
      snapshot: () => ({ ballast: new Uint8Array(bytes) }),
      restore(saved) {
        bytes = (saved as { ballast: Uint8Array }).ballast.length;
      },
    };
  });
  return simulateInstances({ ...options, stateMachine: ballast }, async (run) => {
    const instance = await run.start();
    const sizes = () => snapshotsIn(run).map(({ sizeBytes }) => sizeBytes > 100_000);
    while (sizes().length === 0) await instance.group.propose(200_000);
    await instance.group.propose(150_000);
    await run.sleep(25_000);
    expect(sizes()).toEqual([true]);
    const script = await run.start();
    await script.group.propose(10);
    await script.stop();
    await run.sleep(25_000);
    expect([sizes(), run.etcd.data.under(keys.chunks).length]).toEqual([[false, false], 2]);
    expect(await (await run.start()).group.query(null)).toBe(10);
  });
});

// The claim, two chunks, and the publication.
test.each([1, 2, 3, 4].flatMap((step) => [['kill', step] as const, ['pause', step] as const]))(
  'another instance takes over from a saver that gets a %s at step %i',
  (strike, step) =>
    simulateInstances({ ...options, stateMachine: ledgerWith({ ballastBytes: 550_000 }) }, async (run) => {
      const [saver, other] = [await run.start(), await run.start()];
      const ids = await write(saver, 'a', 1);
      let isStruck = false;
      atWrite(
        run,
        (key) => key === keys.saving,
        step,
        () => {
          saver[strike]();
          isStruck = true;
        },
      );
      await saver.group.propose('large'.padEnd(10_000), patient);
      await run.until(() => isStruck);
      ids.push('large', ...(await writeLarge(other, 'b')));
      await run.until(() => snapshotsIn(run).length === (step === 4 ? 2 : 1));
      saver.resume();
      await run.sleep(2_000);
      const kept = snapshotsIn(run).flatMap(({ claim }) => run.etcd.data.under(chunksOf(keys, claim)));
      expect(run.etcd.data.under(keys.chunks), 'chunks were left behind').toHaveLength(kept.length);
      const later = await run.start();
      expect(await read(later)).toEqual(ids);
      expect(later.warnings).toEqual([]);
    }),
);

test('an append that lands late, under a key that sorts before the trimmed ones, is kept', () =>
  simulateInstances(options, async (run) => {
    const writer = await run.start();
    const ids = await write(writer, 'a', 40);
    // A repeated batch under the lowest key, in the moment between the publication of a snapshot and the trim.
    const late = {
      put: `${keys.log}0.1`,
      value: run.etcd.data.under(keys.log)[0]?.value ?? new Uint8Array(),
    };
    atWrite(
      run,
      (key) => key === keys.snapshot,
      1,
      () =>
        run.time.after(0, () =>
          run.etcd.data.transact([], [late, { put: keys.head, value: new Uint8Array() }]),
        ),
    );
    while (run.etcd.data.get(late.put) === undefined) ids.push(...(await write(writer, `${ids.length}-`, 1)));
    await run.sleep(1_000);
    expect(run.etcd.data.get(late.put)).toBeDefined();
    expect(await read(await run.start())).toEqual(ids);
  }));

test('an instance that sleeps through trims and a compaction continues from the snapshot', () =>
  simulateInstances(options, async (run) => {
    const [writer, sleeper] = [await run.start(), await run.start()];
    const ids = await write(sleeper, 'a', 2);
    sleeper.store.isCutOff = true;
    sleeper.pause();
    ids.push(...(await write(writer, 'b', 50)));
    run.etcd.data.compact();
    sleeper.store.isCutOff = false;
    sleeper.resume();
    ids.push(...(await write(sleeper, 'c', 1)));
    expect(await read(sleeper)).toEqual(ids);
  }));

test.each([
  ['the previous snapshot', 30],
  ['the whole log', 10],
])('if the newest snapshot is damaged, a start uses %s', (_, count) =>
  simulateInstances(options, async (run) => {
    const writer = await run.start();
    const ids = await write(writer, 'a', count);
    await run.sleep(100);
    await writer.stop();
    damage(run, 0);
    const later = await run.start();
    expect(await read(later)).toEqual(ids);
    expect(later.warnings).toEqual([expect.stringContaining('is damaged')]);
    // It replaces the damaged snapshot at once.
    await write(later, 'b', 1);
    await run.sleep(100);
    expect((await run.start()).warnings).toEqual([]);
  }),
);

test('a start fails if no snapshot is intact, or a record is missing', () =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const writer = await run.start();
    await write(writer, 'a', 30);
    // An orderly stop would save a snapshot that has the newest record.
    writer.kill();
    const newest = run.etcd.data.under(keys.log).sort((one, other) => other.revision - one.revision)[0];
    run.etcd.data.transact([], [{ remove: newest?.key ?? '' }]);
    expect(await failureOf(run.start())).toMatch(/^ERR_LOG_CORRUPT.*records are missing/);
    damage(run, 0);
    damage(run, 1);
    expect(await failureOf(run.start())).toMatch(/^ERR_LOG_CORRUPT.*no snapshot is intact/);
  }));

function withoutDigest(saved: (ids: string[]) => string[]): Ledger {
  return defineStateMachine<string, null, number, readonly string[]>({ version: 1 }, () => {
    let ids: string[] = [];
    return {
      apply: (id) => ids.push(id),
      query: () => ids,
      snapshot: () => saved(ids),
      restore(state) {
        ids = state as string[];
      },
    };
  });
}

test('without a digest, the log is trimmed once a restored copy has given the same results', () =>
  simulateInstances({ ...options, stateMachine: withoutDigest((ids) => ids) }, async (run) => {
    const writer = await run.start();
    const ids = await write(writer, 'a', 12);
    expect(snapshotsIn(run)).toEqual([]);
    ids.push(...(await write(writer, 'b', 30)));
    expect(run.etcd.data.under(keys.log).length).toBeLessThan(30);
    expect(await read(await run.start())).toEqual(ids);
  }));

test('a snapshot that loses state never replaces records', () =>
  simulateInstances({ ...options, stateMachine: withoutDigest((ids) => ids.slice(0, 2)) }, async (run) => {
    const writer = await run.start();
    const ids = await write(writer, 'a', 60);
    expect(snapshotsIn(run)).toEqual([]);
    expect(writer.warnings).toEqual([expect.stringContaining('the log is not trimmed')]);
    expect(await read(await run.start())).toEqual(ids);
  }));

test('a snapshot whose parts are read from the live state is of one moment', () => {
  const inParts = defineStateMachine<string, null, number, readonly string[]>({ version: 1 }, () => {
    let ids: string[] = [];
    return {
      apply: (id) => ids.push(id),
      query: () => ids,
      digest: () => ids.length,
      async *snapshot() {
        yield new Uint8Array(550_000).fill(32);
        yield Buffer.from(JSON.stringify(ids));
      },
      async restore(parts) {
        let text = '';
        for await (const part of parts as AsyncIterable<Uint8Array>) text += Buffer.from(part).toString();
        ids = JSON.parse(text);
      },
    };
  });
  return simulateInstances({ ...options, stateMachine: inParts }, async (run) => {
    const writer = await run.start();
    const ids = await write(writer, 'a', 20);
    expect(snapshotsIn(run)).toHaveLength(1);
    expect(writer.warnings).toEqual([]);
    expect(await read(await run.start())).toEqual(ids);
  });
});

test('an instance that applies slowly keeps a bounded part of the log in memory', () => {
  const limits = { snapshotEveryBytes: 2 ** 30, uncommittedBytesMax: 20 * 1_024 };
  return simulateInstances({ ...options, tuning: limits }, async (run) => {
    let mostBytes = 0;
    const slowLedger: Ledger = {
      ...ledger,
      create() {
        const machine = ledger.create();
        const apply: typeof machine.apply = (id, context) => {
          slow.spend(50);
          mostBytes = Math.max(mostBytes, slow.replicas.get(0)?.unappliedBytes ?? 0);
          return machine.apply(id, context);
        };
        return { ...machine, apply };
      },
    };
    const slow = await run.start({ stateMachine: slowLedger });
    const ids = await write(await run.start(), 'a', 400);
    expect(await read(slow)).toEqual(ids);
    // Beyond the limit there is at most one page of a join.
    expect(mostBytes).toBeGreaterThan(limits.uncommittedBytesMax);
    expect(mostBytes).toBeLessThanOrEqual(limits.uncommittedBytesMax + 64 * 1_024);
  });
});

test.each([
  ['with', ledgerWith({ ballastBytes: 1_000 })],
  ['without', withoutDigest((ids) => ids)],
])('instances that stop after one command trim the log, %s a digest', (_, stateMachine) =>
  simulateInstances({ ...options, stateMachine }, async (run) => {
    const ids: string[] = [];
    for (let life = 0; life < 60; life++) {
      const instance = await run.start();
      ids.push(...(await write(instance, `${life}-`, 1)));
      await instance.stop();
      expect(run.etcd.data.get(keys.saving)?.value.byteLength ?? 0, 'a claim was left').toBe(0);
    }
    expect(run.etcd.data.under(keys.log).length).toBeLessThan(80);
    expect(await read(await run.start())).toEqual(ids);
  }),
);

test('an instance takes the claim of a killed saver at once if that is no longer present', () =>
  simulateInstances(options, async (run) => {
    const saver = await run.start();
    atWrite(
      run,
      (key) => key === keys.saving,
      1,
      () => saver.kill(),
    );
    write(saver, 'a', 20).catch(() => undefined);
    await run.until(() => run.etcd.data.under(keys.instances).length === 0);
    expect(snapshotsIn(run)).toEqual([]);
    await write(await run.start(), 'b', 1);
    await run.sleep(500);
    expect(snapshotsIn(run)).toHaveLength(1);
  }));

test('a stop does not wait for ever for a snapshot that does not end', () => {
  const stateMachine: Ledger = {
    ...ledger,
    create: () => ({
      ...ledger.create(),
      async *snapshot() {
        yield await new Promise<Uint8Array>(() => undefined);
      },
    }),
  };
  return simulateInstances({ ...options, stateMachine, drifts: false }, async (run) => {
    const instance = await run.start();
    await instance.group.propose('large'.padEnd(10_000), patient);
    const beforeMs = run.time.nowMs;
    await instance.stop();
    expect(run.time.nowMs - beforeMs).toBeCloseTo(5_000, -2);
  });
});

test.each(['intact', 'damaged'])(
  'a save that meets the quota frees space and backs off, with the newest snapshot %s',
  (newest) =>
    simulateInstances(options, async (run) => {
      const { data } = run.etcd;
      const instance = await run.start();
      const ids = await write(instance, 'a', 60);
      await run.sleep(2_000);
      const before = snapshotsIn(run);
      if (newest === 'damaged') damage(run, 0);
      atWrite(
        run,
        (key) => key === keys.saving,
        1,
        () =>
          queueMicrotask(() => {
            data.quotaBytes = 0;
          }),
      );
      await instance.group.propose('large'.padEnd(100_000), patient);
      await run.until(() => data.hasAlarm);
      await run.sleep(2_000);
      Object.assign(data, { quotaBytes: Number.POSITIVE_INFINITY, hasAlarm: false });
      await run.sleep(10_000);
      expect(snapshotsIn(run)).toEqual(newest === 'intact' ? [before[0], before[0]] : before);
      expect(data.under(keys.chunks)).toHaveLength(newest === 'intact' ? 1 : 2);
      const later = await run.start();
      expect(await read(later)).toEqual([...ids, 'large']);
      later.kill();
      await run.sleep(60_000);
      expect(snapshotsIn(run)[0]).not.toEqual(before[0]);
    }),
);
