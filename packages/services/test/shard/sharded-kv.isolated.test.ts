// @module-tag slow
/** What each call does on a store of several shards. */
import { pause } from '@quorate/core/internal';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { commandKind } from '../../src/format/message.ts';
import { type Change, Kv, Locks, Names, serviceStateMachines } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { Hold, intercepted, keyIn } from '../intercept.ts';

function onFourNodes(run: (cluster: WorkloadCluster) => Promise<void>): () => Promise<unknown> {
  const tuning = { snapshotEveryBytes: 2 ** 28, segmentBytes: 2 ** 24 };
  return () =>
    simulateCluster({ seed: 1, nodes: 4, faults: false, stateMachines: serviceStateMachines, tuning }, run);
}

function onShards(run: (kv: Kv, cluster: WorkloadCluster) => Promise<void>): () => Promise<unknown> {
  return onFourNodes(async (cluster) => run(await Kv.open(cluster, { shards: 8 }), cluster));
}

const keysOf = (entries: readonly { key: string }[]): string[] => entries.map(({ key }) => key);

/** A `Kv` whose transactions stop when all shards have prepared. */
async function undecided(cluster: WorkloadCluster): Promise<{ held: Kv; hold: Hold }> {
  const hold = new Hold();
  return {
    hold,
    held: await Kv.open(intercepted(cluster, ([kind]) => kind === commandKind.decide && hold.pass())),
  };
}

test(
  'the first opening fixes the layout, also after locks and names were opened',
  onFourNodes(async (cluster) => {
    await Locks.open(cluster);
    await (await Names.open(cluster)).write('/a', 1);
    for (const options of [
      { shards: 0 },
      { shards: 257 },
      { replicas: 5 },
      { replicas: 1.5 },
      { lostAfterMs: 5 },
    ])
      expect(await codeOf(Kv.open(cluster, options))).toBe('ERR_OPTION_INVALID');
    await Kv.open(cluster, { shards: 4, replicas: 2 });
    const other = cluster.addClient('other');
    await expect(Kv.open(other, { shards: 1 })).rejects.toThrow(/shards.*4, which was fixed/);
    await expect(Kv.open(other, { replicas: 3 })).rejects.toThrow(/replicas.*2, which was fixed/);
    expect((await (await Kv.open(other)).shards()).map(({ members }) => members.length)).toEqual([
      2, 2, 2, 2,
    ]);
  }),
);

test(
  'a list is in key order over all shards, however unevenly they are filled',
  onShards(async (kv) => {
    const keys = [...range(5_000).map((at) => `k/${at}`), ...range(1_500).map((at) => `k/3{one}${at}`)];
    await Promise.all([...keys, 'j', 'l'].map((key) => kv.put(key, 1)));
    expect(keysOf(await take(kv.list('k/')))).toEqual(keys.sort());
    expect(await take(kv.list('k/3{one}'))).toHaveLength(1_500);
    const listed = await kv.transact((t) => {
      t.delete('k/0');
      t.put('k/new', 1);
      return take(t.list('k/'));
    });
    expect(keysOf(listed)).toEqual([...keys.slice(1), 'k/new']);
    expect((await kv.shards()).reduce((sum, shard) => sum + (shard.keys ?? 0), 0)).toBe(6_502);
  }),
);

test(
  'a watch resumes from the cursor of each present entry and of each change',
  onShards(async (kv) => {
    const keys = range(10).map((at) => `k/${at}`);
    await Promise.all(keys.map((key) => kv.put(key, 'present')));
    const seen: Change[] = [];
    while (seen.length < 30) {
      if (seen.length === 10)
        for (const value of [1, 2]) await Promise.all(keys.map((key) => kv.put(key, value)));
      seen.push(...(await take(kv.watch('k/', { initial: true, from: seen.at(-1)?.cursor }), 2)));
    }
    for (const key of keys)
      expect(seen.filter((one) => one.key === key).map(({ value }) => value)).toEqual(['present', 1, 2]);
    await kv.put('{ann}', 1);
    const [{ cursor: from } = { cursor: '' }] = await take(kv.watch('{ann}', { initial: true }), 1);
    kv.watch('{ann}', { from }).close();
    expect(() => kv.watch('{bob}', { from })).toThrow(/the cursor of a change/);
    expect(() => kv.watch('k/', { from: '7' })).toThrow(/the cursor of a change/);
  }),
);

test(
  'a watch that is too far behind in one shard names a cursor that works in all',
  onShards(async (kv) => {
    await kv.put('first', 1);
    const [first] = await take(kv.watch('', { initial: true }), 1);
    for (const key of [keyIn(kv, 0), keyIn(kv, 1)])
      await Promise.all(range(12_501).map((at) => kv.put(key, at)));
    const error = await take(kv.watch('', { from: first?.cursor })).catch((thrown) => thrown);
    expect(error.code).toBe('ERR_COMPACTED');
    expect(await take(kv.watch('', { from: error.details.oldest }), 25_000)).toHaveLength(25_000);
  }),
);

test(
  'a lease holds its keys in all shards, and takes them along',
  onShards(async (kv, cluster) => {
    const other = await Kv.open(cluster.addClient('other'));
    const [revoked, dying] = [await kv.lease({ ttlMs: 1_000 }), await other.lease({ ttlMs: 1_000 })];
    await Promise.all(range(8).map((shard) => kv.put(keyIn(kv, shard, 'a'), 1, { lease: revoked })));
    await other.transact((t) => range(8).map((shard) => t.put(keyIn(kv, shard, 'b'), 1, { lease: dying })));
    await cluster.sleep(2_000);
    expect(await take(kv.list(''))).toHaveLength(16);
    await revoked.revoke();
    expect(await take(kv.list(''))).toHaveLength(8);
    expect(await codeOf(kv.put('a', 1, { lease: revoked }))).toBe('ERR_LEASE_EXPIRED');
    await cluster.faults.kill('other');
    await cluster.sleep(2_000);
    expect(await take(kv.list(''))).toEqual([]);
  }),
);

test(
  'a lock guards the keys of its tag, and a transaction over any',
  onShards(async (kv, cluster) => {
    const [locks, names] = [await Locks.open(cluster), await Names.open(cluster)];
    const lock = await locks.acquire('ann');
    await kv.put('{ann}/cart', 1, { lock });
    await expect(kv.put('bob', 1, { lock })).rejects.toThrow(/same \{tag\}/);
    await expect(names.write('/a', 1, { lock })).rejects.toThrow(/allowed: a lock from Names/);
    await expect(kv.put('/a', 1, { lock: await names.lock('/a') })).rejects.toThrow(
      /allowed: a lock from Locks/,
    );
    const elsewhere = keyIn(kv, (kv.shardOf('ann') + 1) % 8);
    await kv.transact((t) => t.put(elsewhere, 'held'), { lock });
    const { held, hold } = await undecided(cluster);
    const outcome = codeOf(held.transact((t) => t.put(elsewhere, 'lost'), { lock }));
    await hold.reached;
    await lock.release();
    hold.release();
    expect([await outcome, (await kv.get(elsewhere))?.value]).toEqual(['ERR_LEASE_EXPIRED', 'held']);
  }),
);

test(
  'calls wait for the keys of a prepared transaction, and for no others',
  onShards(async (kv, cluster) => {
    const [written, read, free] = [keyIn(kv, 0), keyIn(kv, 1), keyIn(kv, 0, 'free')];
    const { held, hold } = await undecided(cluster);
    const done = held.transact(async (t) =>
      t.put(written, [await t.get(read), await take(t.list('listed/'))]),
    );
    await hold.reached;
    const soon = { timeoutMs: 300 };
    const waiting = [
      kv.get(written, soon),
      take(kv.list('key/', soon)),
      kv.delete(read, soon),
      kv.put('listed/new', 1, soon),
      kv.put(written, 1, soon),
    ];
    const passing = [
      kv.put(free, 1, soon),
      kv.get(read, soon),
      kv.get(written, { ...soon, consistency: 'eventual' }),
    ];
    const conflict = kv.transact((t) => t.put(read, 1), soon);
    expect(await Promise.all([...waiting, ...passing, conflict].map(codeOf))).toEqual([
      ...waiting.map(() => 'ERR_LOCK_HELD'),
      ...passing.map(() => undefined),
      'ERR_CONFLICT',
    ]);
    const later = kv.put(written, 'later');
    await cluster.sleep(100);
    hold.release();
    await done;
    const revision = await later;
    expect(await kv.get(written)).toMatchObject({ value: 'later', revision });
  }),
);

test(
  'a key whose lease ends under a lock goes after the transaction, and is not read meanwhile',
  onShards(async (kv, cluster) => {
    const [kept, read, added] = [keyIn(kv, 1, 'first'), keyIn(kv, 0), keyIn(kv, 2)];
    const hold = new Hold();
    const held = await Kv.open(intercepted(cluster, ([kind]) => kind === commandKind.finish && hold.pass()));
    const lease = await held.lease();
    for (const key of [read, kept]) await held.put(key, 'leased', { lease });
    const done = held.transact(async (t) => {
      t.put(kept, (await t.get(read))?.value);
      t.put(added, 1, { lease });
    });
    await hold.reached;
    await lease.revoke();
    expect(await codeOf(kv.get(read, { timeoutMs: 300 }))).toBe('ERR_LOCK_HELD');
    hold.release();
    await done;
    expect(keysOf(await take(kv.list('')))).toEqual([kept]);
  }),
);

test(
  'a reader does not miss a key that keeps changing shards behind its back',
  onShards(async (kv, cluster) => {
    const keys = [keyIn(kv, 0), keyIn(kv, 1)];
    let evasions = 4;
    let turn: Promise<unknown> = Promise.resolve();
    const leave = (shard: number) =>
      kv.transact((t) => {
        t.delete(keys[shard] as string);
        t.put(keys[1 - shard] as string, 'here');
      });
    const evaded = intercepted(cluster, ([kind], shard) => {
      if ((kind === 'get' || kind === 'validate') && evasions-- > 0)
        turn = turn.then(() => cluster.sleep(50)).then(() => leave(shard));
      return turn;
    });
    const seen = await (await Kv.open(evaded)).transact((t) => Promise.all(keys.map((key) => t.get(key))));
    expect(seen.filter((entry) => entry !== undefined)).toHaveLength(1);
  }),
);

test(
  'no record of a transaction stays, whether it commits or not',
  onShards(async (kv, cluster) => {
    const keys = range(3).map((shard) => keyIn(kv, shard));
    const addOne = (first: number) =>
      kv.transact(async (t) => {
        for (const key of [...keys.slice(first), ...keys.slice(0, first)])
          t.put(key, ((await t.get<number>(key))?.value ?? 0) + 1);
      });
    await Promise.all(range(9).map((at) => addOne(at % 3)));
    expect((await take(kv.list(''))).map(({ value }) => value)).toEqual([9, 9, 9]);
    await cluster.sleep(200);
    for (const shard of await kv.shards()) {
      const group = await cluster.openGroup(shard.group, { stateMachine: 'quorate-services' });
      expect(await group.query(['unfinished'])).toEqual({ count: 0, overdue: [] });
    }
  }),
);

test(
  'a rebalance shows what moves, can be ended, and the next goes on',
  onShards(async (kv, cluster) => {
    await cluster.reconfigure({ members: [...'abcde'] });
    const ending = new AbortController();
    let during: ReturnType<Kv['shards']> | undefined;
    const onProgress = ({ moved }: { moved: number }): void => {
      during ??= kv.shards();
      if (moved === 1) ending.abort();
    };
    expect(await codeOf(kv.rebalance({ signal: ending.signal, onProgress }))).toBe('ERR_ABORTED');
    expect((await during)?.filter(({ movingTo }) => movingTo?.includes('e'))).toHaveLength(4);
    await kv.rebalance();
    const shards = await kv.shards();
    expect(shards.filter(({ members }) => members.includes('e'))).toHaveLength(4);
    for (const { members, leader, movingTo } of shards)
      expect([members.includes(leader ?? ''), movingTo]).toEqual([true, undefined]);
  }),
);

test(
  'a rebalance moves one shard at a time',
  onShards(async (kv, cluster) => {
    await cluster.reconfigure({ members: [...'abcde'] });
    const move = vi.spyOn(ServiceGroup.prototype, 'move');
    onTestFinished(() => move.mockRestore());
    const begun: number[] = [];
    await kv.rebalance({ onProgress: () => begun.push(move.mock.calls.length) });
    expect(begun).toEqual([0, 1, 2, 3, 4]);
  }),
);

test(
  'a rebalance rests between its moves while the cluster answers slowly',
  onShards(async (_, cluster) => {
    const { clock } = cluster;
    let delayMs = 0;
    const members = () => pause(clock, delayMs).then(() => cluster.members());
    const kv = await Kv.open({ ...intercepted(cluster, () => undefined), members });
    await cluster.reconfigure({ members: [...'abcde'] });
    const times: number[] = [];
    await kv.rebalance({
      onProgress({ moved }) {
        times.push(clock.nowMs());
        delayMs = moved < 2 ? 0 : 40;
      },
    });
    const hasRested = times.slice(1).map((ms, at) => ms - (times[at] as number) > 1_000);
    expect(hasRested).toEqual([false, false, true, true]);
  }),
);

test(
  'a shard without a quorum is named, and keeps nobody from the others',
  onFourNodes(async (cluster) => {
    const [first] = await (await Kv.open(cluster, { shards: 4, replicas: 1 })).shards();
    await cluster.faults.kill(first?.leader as string);
    const kv = await Kv.open(cluster.addClient('other'));
    await kv.put(keyIn(kv, 1), 1);
    expect(await kv.shards()).toMatchObject([
      { keys: undefined, members: first?.members },
      { keys: 1 },
      {},
      {},
    ]);
    await expect(kv.rebalance()).rejects.toMatchObject({ code: 'ERR_NO_QUORUM', details: { shards: [0] } });
  }),
);

test(
  'the puts of callers that scatter over the shards still share their commands',
  onShards(async (_, cluster) => {
    let commands = 0;
    const kv = await Kv.open(
      intercepted(cluster, ([kind], _, at) => kind === commandKind.put && at === 0 && commands++),
    );
    await Promise.all(
      range(400).map(async () => {
        for (const value of range(10)) await kv.put(`k/${cluster.random.below(1_000)}`, value);
      }),
    );
    expect(4_000 / commands).toBeGreaterThan(15);
  }),
);

test(
  'overlapping transactions starve neither a put of what they read nor a list of what they write',
  onShards(async (kv, cluster) => {
    const slow = await Kv.open(
      intercepted(cluster, ([kind]) => kind === commandKind.decide && cluster.sleep(100)),
    );
    const config = keyIn(kv, (kv.shardOf('own') + 1) % 8);
    let isOver = false;
    const loops = range(8).map(async (at) => {
      await cluster.sleep(13 * at);
      while (!isOver) await slow.transact(async (t) => t.put(`{own}/${at}`, await t.get(config)));
    });
    await cluster.sleep(300);
    expect(await take(kv.list('{own}/', { timeoutMs: 1_000 }))).toHaveLength(8);
    await cluster.sleep(1_000);
    await kv.put(config, 'new', { timeoutMs: 1_000 });
    isOver = true;
    await Promise.all(loops);
  }),
);

test(
  'a page waits also for a lock that was taken while it waited for another',
  onShards(async (kv, cluster) => {
    const elsewhere = (kv.shardOf('page') + 1) % 8;
    const prepare = async (key: string) => {
      const { held, hold } = await undecided(cluster);
      const done = held.transact((t) =>
        [`{page}/${key}`, keyIn(kv, elsewhere, key)].map((one) => t.put(one, 1)),
      );
      await hold.reached;
      return () => Promise.all([hold.release(), done, cluster.sleep(100)]);
    };
    const commitFirst = await prepare('a');
    const page = take(kv.list('{page}/'));
    const commitSecond = await prepare('b');
    await commitFirst();
    await commitSecond();
    expect(await page).toHaveLength(2);
  }),
);

test(
  'rivals that write their keys in different orders have one home',
  onShards(async (kv, cluster) => {
    const homes = new Set<number>();
    const seen = await Kv.open(
      intercepted(cluster, ([kind], shard) => kind === commandKind.decide && homes.add(shard)),
    );
    for (const shards of [
      [0, 1],
      [1, 0],
    ])
      await seen.transact((t) => shards.map((shard) => t.put(keyIn(kv, shard), 1)));
    expect(homes.size).toBe(1);
  }),
);

test(
  'the size of a transaction is counted in bytes, over all shards',
  onShards(async (kv) => {
    const large = kv.transact((t) => range(20).map((at) => t.put(`k/${at}`, '€'.repeat(300_000))));
    await expect(large).rejects.toThrow(/too large/);
  }),
);

test(
  'a rebalance plans anew soon when the new node dies in the middle of a move',
  onShards(async (kv, cluster) => {
    await cluster.reconfigure({ members: [...'abcde'] });
    await kv.rebalance({
      timeoutMs: 15_000,
      onProgress({ moved }) {
        if (moved === 1) void cluster.faults.kill('e');
      },
    });
    expect((await kv.shards()).flatMap(({ members }) => members)).not.toContain('e');
  }),
);

test(
  'copies that an interrupted change has left outside the cluster come back by themselves',
  onFourNodes(async (cluster) => {
    const kv = await Kv.open(cluster, { shards: 24, lostAfterMs: 1_000 });
    const holders = async () => (await kv.shards()).flatMap(({ members }) => members);
    const ending = new AbortController();
    const change = codeOf(cluster.reconfigure({ members: [...'bcde'] }, { signal: ending.signal }));
    while (!(await holders()).includes('e')) await cluster.sleep(1);
    ending.abort();
    expect(await change).toBeDefined();
    await cluster.sleep(10_000);
    expect(new Set(await holders())).toEqual(new Set('abcd'));
    await cluster.reconfigure({ members: [...'abcd'] });
  }),
);

test(
  'a lost node gets its share from a rebalance that is called the moment it is back',
  onFourNodes(async (cluster) => {
    const kv = await Kv.open(cluster, { shards: 8, lostAfterMs: 1_000 });
    const copiesOnD = async () => (await kv.shards()).filter(({ members }) => members.includes('d')).length;
    await cluster.faults.isolate('d');
    while ((await copiesOnD()) > 0) await cluster.sleep(500);
    await cluster.faults.heal();
    await kv.rebalance();
    expect(await copiesOnD()).toBe(6);
  }),
);

test(
  'the copies of a lost node are replaced although no Kv is open',
  onFourNodes(async (cluster) => {
    await (await Kv.open(cluster, { shards: 8, lostAfterMs: 1_000 })).close();
    await cluster.faults.isolate('d');
    await cluster.sleep(15_000);
    const shards = await (await Kv.open(cluster)).shards();
    expect(shards.flatMap(({ members }) => members)).not.toContain('d');
  }),
);
