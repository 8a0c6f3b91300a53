// @module-tag slow
/** Expiring keys on instances that share a simulated etcd. */
import { Kv, serviceStateMachines } from '@quorate/services';
import { expect, test } from 'vitest';
import { simulateInstances } from '../../../simulation/test/instances/simulate-instances.ts';
import { take } from '../calm-cluster.ts';
import { patient } from '../contract/test-cluster.ts';

const options = { seed: 1, stateMachines: serviceStateMachines, drifts: false };

test.each([1, 2])(
  'keys in %i shards expire once for all instances, also after their writer has died',
  (shards) =>
    simulateInstances(options, async (run) => {
      const [writer, reader] = [await run.start(), await run.start({ wallSkewMs: -1_000 })];
      const [written, read] = [await Kv.open(writer, { shards }), await Kv.open(reader)];
      await written.put('later', 1, { ttlMs: 3_600_000, ...patient });
      await using changes = read.watch('rate');
      // The watch has to have begun before the other instance writes.
      await run.sleep(100);
      expect(await written.increment('rate', 2, { ttlMs: 5_000, ...patient })).toBe(2);
      expect(await read.increment('rate', 2, patient)).toBe(4);
      writer.kill();
      expect((await take(changes, 3)).map(({ type }) => type)).toEqual(['put', 'put', 'delete']);
      expect((await take(read.list('', { reverse: true }))).map(({ key }) => key)).toEqual(['later']);
      await run.sleep(15_000);
      const { revision } = run.etcd.data;
      await run.sleep(30_000);
      expect(run.etcd.data.revision, 'writes of an idle instance').toBe(revision);
    }),
);

test('a key that expires while no instance is listed is gone for the first call', () =>
  simulateInstances(options, async (run) => {
    const first = await run.start();
    await (await Kv.open(first)).put('session', 7, { ttlMs: 2_000, ...patient });
    first.kill();
    await run.sleep(12_000);
    expect(await (await Kv.open(await run.start())).increment('session')).toBe(1);
  }));

test.each([1, 2])(
  'an instance whose clock differs from %i others warns, and expires nothing by it',
  (others) =>
    simulateInstances(options, async (run) => {
      const kv = await Kv.open(await run.start());
      if (others === 2) await Kv.open(await run.start());
      await kv.put('session', 1, { ttlMs: 60_000, ...patient });
      await run.sleep(1_000);
      const ahead = await run.start({ wallSkewMs: 600_000 });
      const wrong = await Kv.open(ahead);
      await wrong.put('other', 1);
      await run.sleep(3_000);
      expect([(await wrong.get('session'))?.value, (await kv.get('session'))?.value]).toEqual([1, 1]);
      expect(ahead.warnings.join()).toMatch(
        others === 1 ? /no majority of the nodes/ : /600 s ahead of the others/,
      );
    }),
);

test('a wrong clock decides nothing while the other listed instances are silent', () =>
  simulateInstances(options, async (run) => {
    const others = [await run.start(), await run.start()];
    for (const other of others) await (await Kv.open(other)).put('session', 1, { ttlMs: 60_000, ...patient });
    await run.sleep(2_000);
    for (const other of others) other.kill();
    const ahead = await run.start({ wallSkewMs: 600_000 });
    await (await Kv.open(ahead, patient)).put('other', 1, patient);
    await run.sleep(1_000);
    ahead.kill();
    await run.sleep(12_000);
    expect((await (await Kv.open(await run.start())).get('session'))?.value).toBe(1);
  }));

test.each([3_600_000, -3_600_000])(
  'a clock that is off by %i ms decides no deadline while the others are silent',
  (wallSkewMs) =>
    simulateInstances(options, async (run) => {
      const others = [await run.start(), await run.start()];
      for (const other of others)
        await (await Kv.open(other)).put('session', 1, { ttlMs: 60_000, ...patient });
      for (const other of others) other.kill();
      const kv = await Kv.open(await run.start({ wallSkewMs }), patient);
      const leftMs = await kv.put('code', 1, { ttlMs: 60_000, timeoutMs: 2_000 }).then(
        async () => ((await kv.get('code'))?.expiresAtMs ?? 0) - run.clock.wallMs(),
        (error: Error) => error.message,
      );
      if (wallSkewMs > 0) expect(leftMs).toMatch(/needs the date/);
      else expect(Math.abs(Number(leftMs) - 60_000)).toBeLessThan(3_000);
    }),
);

test.each(['etcd', 'postgres'] as const)(
  'on %s, a call that waits for killed instances names them and the time that is left',
  (engine) =>
    simulateInstances({ ...options, engine }, async (run) => {
      const others = [await run.start(), await run.start()];
      for (const other of others)
        await (await Kv.open(other)).put('session', 1, { ttlMs: 60_000, ...patient });
      for (const other of others) other.kill();
      // To the new instance, this is the same as an hour in which the app and the store have slept.
      const kv = await Kv.open(await run.start({ wallSkewMs: 3_600_000 }), patient);
      const { code, message } = await kv.put('code', 1, { ttlMs: 60_000 }).catch((error) => error);
      expect(code).toBe('ERR_NO_QUORUM');
      expect(message).not.toMatch(/clock/i);
      for (const { name } of others) expect(message).toContain(name);
      const leftMs =
        1_000 * Number(/without stop\(\), the wait is over in at most (\d) s$/.exec(message)?.[1]);
      expect(leftMs).toBeLessThan(8_000);
      await kv.put('code', 1, { ttlMs: 60_000, timeoutMs: leftMs });
    }),
);

test('a clock that is behind the last time of the silent instances is blamed as well', () =>
  simulateInstances(options, async (run) => {
    const others = [await run.start(), await run.start({ wallSkewMs: 3_600_000 })];
    await run.sleep(2_000);
    for (const other of others) other.kill();
    const kv = await Kv.open(await run.start(), patient);
    await expect(kv.put('code', 1, { ttlMs: 60_000 })).rejects.toThrow(
      /Synchronize the clocks.*instances that do not answer/,
    );
  }));

test('a wrong clock degrades every instance, and writes go on after another has crashed', () =>
  simulateInstances(options, async (run) => {
    const [crashing, right] = [await run.start(), await run.start()];
    const ahead = await run.start({ wallSkewMs: 5_000 });
    const stores = [await Kv.open(right, patient), await Kv.open(ahead, patient)];
    await run.sleep(2_000);
    expect((await right.cluster.health()).problems).toEqual([expect.stringContaining('another instance')]);
    expect((await ahead.cluster.health()).problems).toEqual([
      expect.stringContaining('clock that is 5 s ahead'),
    ]);
    crashing.kill();
    for (let round = 0; round < 6; round++, await run.sleep(5_000))
      for (const kv of stores) await kv.put('session', round, { ttlMs: 60_000 });
    expect((await right.cluster.health()).problems).toEqual([
      expect.stringContaining('agrees with no majority'),
    ]);
  }));

test('a wrong clock does not give a new log its first time while the others are silent', () =>
  simulateInstances(options, async (run) => {
    for (const other of [await run.start(), await run.start()]) {
      await run.sleep(1_000);
      other.kill();
    }
    const ahead = await run.start({ wallSkewMs: 3_600_000 });
    await (await Kv.open(ahead, patient)).put('key', 1, patient);
    const latestMs = Math.max(...[...ahead.replicas.values()].map(({ state }) => state.timeMs));
    expect(Math.abs(latestMs - run.clock.wallMs())).toBeLessThan(3_000);
  }));

test('each instance writes its clock once a minute, however many there are', () =>
  simulateInstances(options, async (run) => {
    const stores: Kv[] = [];
    for (let count = 0; count < 8; count++) stores.push(await Kv.open(await run.start()));
    await stores[0]?.put('session', 1, { ttlMs: 3_600_000, ...patient });
    await run.sleep(15_000);
    const { revision } = run.etcd.data;
    for (let round = 0; round < 12; round++) {
      for (const kv of stores) await kv.get('session');
      await run.sleep(5_000);
    }
    expect(run.etcd.data.revision - revision).toBeLessThanOrEqual(stores.length);
  }));
