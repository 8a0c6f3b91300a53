/** Watches of one client that wait for the same changes share a query, and are independent in all else. */
import { whenAborted } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { Call } from '../../src/client/call.ts';
import { SharedReads } from '../../src/client/shared-reads.ts';
import { commandKind } from '../../src/format/message.ts';
import { Kv, servicesGroupName } from '../../src/index.ts';
import { codeOf, type Opened, onCalmCluster, take } from '../calm-cluster.ts';
import { next, range } from '../contract/steps.ts';
import { Hold, intercepted } from '../intercept.ts';

/** A client of its own, which counts its queries for changes. */
async function addWatcher({ cluster }: Opened, name = 'watcher') {
  const counts = { queries: 0 };
  const client = intercepted(cluster.addClient(name), ([kind]) => kind === 'changesOf' && counts.queries++);
  return Object.assign(counts, { kv: await Kv.open(client) });
}

test(
  'a change costs each client one query, however many watch it, and none for watches of other keys',
  onCalmCluster(async (opened) => {
    const { cluster, kv } = opened;
    const watchers = [await addWatcher(opened, 'one'), await addWatcher(opened, 'other')];
    const watches = watchers.flatMap((watcher) => range(50).map(() => watcher.kv.watch('hot')));
    for (const watcher of watchers) for (const at of range(10)) watcher.kv.watch(`cold/${at}`);
    await cluster.sleep(100);
    expect(watchers.map(({ queries }) => queries)).toEqual([11, 11]);
    for (const value of range(3)) {
      await kv.put('hot', value);
      for (const watch of watches) expect((await next(watch)).value).toBe(value);
      await cluster.sleep(100);
    }
    expect(watchers.map(({ queries }) => queries)).toEqual([14, 14]);
  }),
);

test(
  'watches that differ in their selector or position get their own changes',
  onCalmCluster(async ({ cluster, kv }) => {
    const [exact, all] = [kv.watch('a', { exact: true }), kv.watch('a')];
    await kv.put('ab', 1);
    const { cursor } = await next(all);
    await kv.put('ab', 2);
    const [late, resumed] = [kv.watch('a'), kv.watch('a', { from: cursor })];
    await cluster.sleep(100);
    await kv.put('a', 3);
    const valuesOf = async (watch: typeof all, count: number) =>
      (await take(watch, count)).map(({ value }) => value);
    expect(await valuesOf(exact, 1)).toEqual([3]);
    expect(await valuesOf(late, 1)).toEqual([3]);
    expect(await valuesOf(all, 2)).toEqual([2, 3]);
    expect(await valuesOf(resumed, 2)).toEqual([2, 3]);
  }),
);

test(
  'a watch that joins a query misses nothing, although the query is older and the leader changes',
  onCalmCluster(async (opened) => {
    const { cluster, kv } = opened;
    const watcher = await addWatcher(opened);
    const first = watcher.kv.watch('key');
    await cluster.sleep(1_000);
    const joined = watcher.kv.watch('key');
    await cluster.sleep(100);
    expect(watcher.queries).toBe(1);
    await cluster.faults.kill(await cluster.leader(servicesGroupName));
    for (const value of range(5)) await kv.put('key', value, { timeoutMs: 30_000 });
    for (const watch of [first, joined])
      expect((await take(watch, 5)).map(({ value }) => value)).toEqual(range(5));
  }),
);

test(
  'the watch that began a query can end in any way without ending the others',
  onCalmCluster(async (opened) => {
    const { cluster, kv } = opened;
    const watcher = await addWatcher(opened);
    const aborting = new AbortController();
    const aborted = watcher.kv.watch('key', { signal: aborting.signal });
    await cluster.sleep(100);
    const late = watcher.kv.watch('key', { timeoutMs: 200 });
    const [closed, staying] = [watcher.kv.watch('key'), watcher.kv.watch('key')];
    await cluster.sleep(100);
    aborting.abort();
    closed.close();
    expect([await codeOf(aborted.next()), await codeOf(late.next())]).toEqual([
      'ERR_ABORTED',
      'ERR_ASK_TIMEOUT',
    ]);
    await cluster.sleep(100);
    expect(watcher.queries, 'the first query, and one for each of the two that ended while it had it').toBe(
      3,
    );
    await kv.put('key', 1);
    expect((await next(staying)).value).toBe(1);
  }),
);

test(
  'a query is cancelled with its last call, and a call that comes at that moment still gets an answer',
  onCalmCluster(async ({ cluster }) => {
    const reads = new SharedReads();
    const signals: AbortSignal[] = [];
    const answer = new Hold();
    const begin = () => {
      const call = new Call(cluster.clock, {});
      const shared = reads.share('key', call, (signal) => {
        const number = signals.push(signal);
        const cancelled = new Promise((_, reject) => whenAborted(signal, () => reject(signal.reason)));
        return Promise.race([cancelled, answer.pass().then(() => number)]);
      });
      const end = async (): Promise<void> => {
        call.abort('ended');
        await codeOf(shared);
        await cluster.sleep(1);
      };
      return { shared, end };
    };
    const running = () => signals.filter(({ aborted }) => !aborted).length;
    const [one, other] = [begin(), begin()];
    await one.end();
    expect(running()).toBe(1);
    await other.end();
    expect(running()).toBe(0);
    const ending = begin().end();
    const later = begin();
    await ending;
    answer.release();
    expect(await later.shared).toBe(4);
  }),
);

test(
  'a watcher that changes its value does not change that of another',
  onCalmCluster(async ({ cluster, kv }) => {
    const values = () => [
      Uint8Array.of(1),
      Buffer.of(1),
      [1],
      [Uint8Array.of(1)],
      [Buffer.of(1), new Date(0)],
    ];
    const spoil = (value: unknown[]): void => {
      if (typeof value[0] === 'object') spoil(value[0] as unknown[]);
      value[0] = 9;
    };
    const [one, other] = [kv.watch<unknown[]>('key'), kv.watch('key')];
    await cluster.sleep(100);
    for (const value of values()) {
      await kv.put('key', value);
      spoil((await next(one)).value ?? []);
      expect((await next(other)).value).toEqual(value);
    }
  }),
);

test(
  'a watcher that does not read holds up no other, and catches up later',
  onCalmCluster(async ({ kv }) => {
    const [slow, quick] = [kv.watch('key'), kv.watch('key')];
    const revisions: number[] = [];
    for (const _ of range(7)) {
      await kv.put('key', 'x'.repeat(900_000));
      revisions.push((await next(quick)).revision);
    }
    expect((await take(slow, 7)).map(({ revision }) => revision)).toEqual(revisions);
  }),
);

test(
  'idle watches of one key ask together whether many changes have concerned them',
  onCalmCluster(async (opened) => {
    const { cluster, kv } = opened;
    const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    await group.propose([commandKind.limitHistory, { changesMax: 3_200, bytesMax: 2 ** 20 }]);
    const watcher = await addWatcher(opened);
    for (const _ of range(20)) watcher.kv.watch('quiet');
    await cluster.sleep(100);
    await kv.transact((t) => range(400).map((at) => t.put(`busy/${at}`, 1)));
    await cluster.sleep(100);
    expect(watcher.queries).toBe(2);
  }),
);
