/** What keys with `ttlMs` promise. */
import type { Change, Kv } from '@quorate/services';
import { expect } from 'vitest';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { patient } from '../contract/test-cluster.ts';
import type { KeysTest, Rig } from './rig.ts';

const minuteMs = 60_000;
const exists = async (kv: Kv, key: string): Promise<boolean> => (await kv.get(key, patient)) !== undefined;

/** They share a shard, and expire in the order of their numbers. */
function putMany(kv: Kv, count: number, ttlMs: number): Promise<number[]> {
  return Promise.all(range(count).map((at) => kv.put(`{many}/${at}`, at, { ttlMs, ...patient })));
}

export const onTime: KeysTest = {
  name: 'a key lives for its time, and watchers get one deletion soon after',
  async run({ cluster, kv }) {
    await using changes = kv.watch('');
    const seen: (Change & { atMs: number })[] = [];
    const watching = (async () => {
      for await (const change of changes) seen.push({ ...change, atMs: cluster.clock.nowMs() });
    })();
    const beganMs = cluster.clock.nowMs();
    const ttl = { ttlMs: 2_000 };
    await Promise.all([
      kv.put('put', 1, ttl),
      kv.put('conditional', 1, { ...ttl, ifRevision: 0 }),
      kv.increment('counter', 1, ttl),
      kv.transact((t) => {
        for (const key of ['t/0', 't/1', 't/2', 't/3']) t.put(key, 1, ttl);
      }),
      kv.put('kept', 1, ttl).then(() => kv.put('kept', 2)),
      kv.put('extended', 1, ttl).then(() => kv.put('extended', 2, { ttlMs: minuteMs })),
    ]);
    const writtenMs = cluster.clock.nowMs();
    const expiring = ['conditional', 'counter', 'put', 't/0', 't/1', 't/2', 't/3'];
    for (const entry of await kv.getMany(expiring))
      expect(Math.abs((entry?.expiresAtMs ?? 0) - cluster.clock.wallMs() - 2_000)).toBeLessThan(3_000);
    await cluster.sleep(beganMs + 1_900 - cluster.clock.nowMs());
    expect(await kv.count(''), 'keys before their time').toBe(expiring.length + 2);
    await cluster.sleep(3_000);
    const deletions = seen.filter(({ type }) => type === 'delete');
    expect(deletions.map(({ key }) => key).sort(), 'deletions').toEqual(expiring);
    for (const { atMs } of deletions) expect(atMs - writtenMs).toBeLessThan(3_000);
    expect(await take(kv.list(''))).toStrictEqual([
      { key: 'extended', value: 2, revision: expect.any(Number), expiresAtMs: expect.any(Number) },
      { key: 'kept', value: 2, revision: expect.any(Number) },
    ]);
    await changes.close();
    await watching;
  },
};

/** Each tells whether it sees the key. */
const looks: Readonly<Record<string, (kv: Kv, key: string, revision: number) => Promise<boolean>>> = {
  get: exists,
  lease: async (kv, key) => (await kv.get(key, { consistency: 'lease' })) !== undefined,
  getMany: async (kv, key) => (await kv.getMany([key]))[0] !== undefined,
  list: async (kv, key) => (await take(kv.list(key))).length > 0,
  range: async (kv, key) => (await take(kv.list(key, { reverse: true, limit: 1 }))).length > 0,
  count: async (kv, key) => (await kv.count(key)) > 0,
  condition: async (kv, key, ifRevision) => (await codeOf(kv.put(key, 2, { ifRevision }))) === undefined,
  increment: async (kv, key) => (await kv.increment(key)) > 1,
  delete: (kv, key) => kv.delete(key),
  transaction: (kv, key) => kv.transact(async (t) => (await t.get(key)) !== undefined),
};

export const neverLate: KeysTest = {
  name: 'nothing sees a key after its time, also before it is removed',
  async run({ kv, jumpClocks }) {
    for (const [name, look] of Object.entries(looks)) {
      const revision = await kv.put(name, 1, { ttlMs: 20_000 });
      // The leader's timer has not noticed this yet when the call arrives.
      jumpClocks(30_000);
      expect(await look(kv, name, revision), `${name} saw an expired key`).toBe(false);
    }
    let attempts = 0;
    await kv.put('read', 1, { ttlMs: 20_000 });
    await kv.transact(async (t) => {
      const entry = await t.get('read');
      if (++attempts === 1) jumpClocks(30_000);
      for (const key of ['w/0', 'w/1', 'w/2']) t.put(key, entry !== undefined);
    });
    expect((await kv.get('w/0'))?.value, 'a commit saw an expired key').toBe(false);
  },
};

export const whileDown: KeysTest = {
  name: 'a key that expires while the cluster is down is gone when it is back',
  async run({ cluster, kv }) {
    await kv.put('session', 1, { ttlMs: 10_000 });
    await kv.put('longer', 1, { ttlMs: 10 * minuteMs });
    const { expiresAtMs } = (await kv.get('longer')) ?? {};
    await Promise.all(cluster.nodes.map((node) => cluster.faults.crash(node)));
    await cluster.sleep(15_000);
    const calls = Promise.all([exists(kv, 'session'), kv.increment('session', 1, patient)]);
    await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
    expect((await calls)[1], 'the expired session').toBe(1);
    expect((await kv.get('longer', patient))?.expiresAtMs).toBe(expiresAtMs);
  },
};

export const wrongClock: KeysTest = {
  name: 'a node whose clock differs from the others expires nothing by it',
  async run({ cluster, kv, groupOf }) {
    await kv.put('{k}/long', 1, { ttlMs: minuteMs });
    const leader = await cluster.leader(groupOf('{k}'));
    for (const byMs of [5 * minuteMs, -10 * minuteMs]) {
      cluster.faults.jumpClock(leader, byMs);
      await cluster.sleep(1_000);
      await kv.put('{k}/short', 1, { ttlMs: 4_000 });
      expect([await exists(kv, '{k}/long'), await exists(kv, '{k}/short')], 'keys before their time').toEqual(
        [true, true],
      );
      await cluster.sleep(8_000);
      expect(await exists(kv, '{k}/short'), 'a key after its time').toBe(false);
    }
    // Now all three clocks differ, and the key has expired by one of them.
    const other = cluster.nodes.find((node) => node !== leader) as string;
    cluster.faults.jumpClock(leader, 10 * minuteMs);
    cluster.faults.jumpClock(other, -5 * minuteMs);
    await cluster.sleep(3_000);
    expect(await exists(kv, '{k}/long'), 'a key while no clocks agree').toBe(true);
    cluster.faults.jumpClock(other, 10 * minuteMs);
    await cluster.sleep(3_000);
    expect(await exists(kv, '{k}/long'), 'a key after two clocks have passed its time').toBe(false);
  },
};

async function missUnderSlowerLeader(
  { cluster, kv, groupOf, jumpClocks }: Rig,
  aheadMs: number,
  slowerMs: number,
): Promise<void> {
  await putMany(kv, 1_000, 20_000);
  const leader = await cluster.leader(groupOf('{many}'));
  jumpClocks(aheadMs);
  expect(await exists(kv, '{many}/999')).toBe(false);
  // The removal has not reached that key yet.
  await cluster.faults.kill(leader);
  jumpClocks(-slowerMs);
  await kv.put('{many}-other', 1, patient);
  expect(await exists(kv, '{many}/999'), 'a key that was missed before').toBe(false);
  await cluster.faults.restart(leader);
  await cluster.sleep(1_000);
}

export const neverBack: KeysTest = {
  name: 'a key that was missed is not found under a leader with a slower clock',
  async run(rig) {
    await missUnderSlowerLeader(rig, 20_000, 4_000);
    await missUnderSlowerLeader(rig, 30_000, 10 * minuteMs);
    await rig.kv.put('{many}-later', 1, { ttlMs: 1_000, ...patient });
    await rig.cluster.sleep(1_500);
    expect(await exists(rig.kv, '{many}-later'), 'a key after the clocks were corrected').toBe(false);
  },
};

export const inSteps: KeysTest = {
  name: 'many keys that expire together let other calls through',
  async run({ cluster, kv, jumpClocks }) {
    const last = (await putMany(kv, 2_000, 20_000)).at(-1) as number;
    jumpClocks(30_000);
    expect(await kv.count('{many}/')).toBe(0);
    // Each removal takes a revision.
    expect((await kv.put('{many}-other', 1)) - last, 'removals before a put').toBeLessThan(2_000);
    await cluster.sleep(1_000);
    expect((await kv.put('{many}-other', 2)) - last).toBe(2_002);
  },
};

export const idle: KeysTest = {
  name: 'a key that expires much later leaves the cluster idle',
  async run({ cluster, kv, groupOf }) {
    await kv.put('later', 1, { ttlMs: 10 * minuteMs });
    const group = await cluster.openGroup(groupOf('later'), { stateMachine: 'quorate-services' });
    const indexes = () => Object.values(group.status().nodes).map(({ commitIndex }) => commitIndex);
    await cluster.sleep(2_000);
    const before = indexes();
    await cluster.sleep(3_000);
    expect(indexes(), 'entries of an idle group').toEqual(before);
  },
};

export const moved: KeysTest = {
  name: 'a key keeps its expiry when all its members are exchanged',
  async run({ cluster, kv, jumpClocks }) {
    await kv.put('moved', 1, { ttlMs: 10 * minuteMs });
    const entry = await kv.get('moved');
    // Enough for two snapshots, so that the log no longer has the key and the new members get it from one of them.
    for (let round = 0; round < 6; round++) {
      await kv.put('{moved}/large', 'x'.repeat(2 ** 16));
      await cluster.sleep(300);
    }
    await cluster.reconfigure({ members: ['d', 'e', 'f'] }, patient);
    expect(await kv.get('moved', patient), 'the moved entry').toEqual(entry);
    jumpClocks(11 * minuteMs);
    expect(await exists(kv, 'moved')).toBe(false);
  },
};
