// @module-tag slow
/** The state of the services is a function of its commands, on every replica and in every version. */
import { createHash } from 'node:crypto';
import { snapshotTables } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { type ChangePage, commandKind } from '../../src/format/message.ts';
import { wishOf } from '../../src/lock/lock.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { ServicesState } from '../../src/state/services-state.ts';
import { newState, runRandomCommands, runRandomJobCommands } from '../random-commands.ts';

const context = { leaseTimeMs: 0, notify: () => undefined };

test.each([1, 2].flatMap((seed) => [runRandomCommands, runRandomJobCommands].map((run) => ({ seed, run }))))(
  'a replica that restores snapshots goes on like one that never does, $run.name, seed $seed',
  async ({ seed, run }) => {
    const restoring = await run(seed, async (state) => {
      const snapshot = state.snapshot();
      // Nothing of this may get into the snapshot, which is read afterwards.
      for (const key of ['/a', '/b']) state.apply([commandKind.put, key, 'later'], context);
      state.wake({ ...context, leaseTimeMs: 2 ** 40 });
      const restored = newState();
      await restored.restore(snapshot);
      return restored;
    });
    expect(restoring).toEqual(await run(seed));
  },
);

test('the commands that logs hold have the results that they had when they were written', async () => {
  const told = [await runRandomCommands(1), await runRandomCommands(2)];
  expect(createHash('sha256').update(told.join()).digest('hex')).toMatchInlineSnapshot(
    `"e0d3bcbc1d499fe670b98ecf2574914bc871ac44b80890493a2ccd2e48fecfae"`,
  );
});

test('so have the commands of jobs', async () => {
  const told = [await runRandomJobCommands(1), await runRandomJobCommands(2)].join();
  for (const type of ['result', 'progress', 'fail', 'invalid', 'ERR_CONFLICT']) expect(told).toContain(type);
  expect(createHash('sha256').update(told).digest('hex')).toMatchInlineSnapshot(
    `"5fe34a1ca8ab028806cd1137483d2783f43be53363b18a3eb36f3b73269cbc8d"`,
  );
});

test('a key that is written again and again is in a snapshot as it was then', async () => {
  const state = newState();
  for (const value of [1, 2, 3]) state.apply([commandKind.put, 'a', value], context);
  const snapshot = state.snapshot();
  state.apply([commandKind.put, 'a', 4], context);
  const restored = newState();
  await restored.restore(snapshot);
  expect(restored.query(['get', 'a'])).toEqual(['a', 3, 3]);
});

test('a floor that is told again, as after an upgrade, changes nothing', async () => {
  const bytesOf = async (state: ServicesState): Promise<Buffer> => {
    const chunks = [];
    for await (const chunk of state.snapshot()) chunks.push(chunk);
    return Buffer.concat(chunks);
  };
  const state = newState();
  state.countFrom(1_000);
  state.apply([commandKind.put, 'watched', 1], context);
  const upgraded = newState();
  await upgraded.restore(state.snapshot());
  upgraded.countFrom(1_000);
  expect(await bytesOf(upgraded)).toEqual(await bytesOf(state));
});

test('a snapshot that lacks parts is restored', async () => {
  const state = newState();
  await state.restore(snapshotTables({ revision: [7], entries: [['a', 7, 'kept', 0]] }));
  expect(state.query(['get', 'a'])).toEqual(['a', 7, 'kept']);
  expect(state.apply([commandKind.grant, 1_000], context)).toBe(8);
});

test('an acquire that its own release has overtaken takes nothing', () => {
  const state = newState();
  const lease = state.apply([commandKind.grant, 1_000], context) as number;
  state.apply([commandKind.release, lease, 2], context);
  expect(
    [2, 1].map((number) =>
      state.apply([commandKind.acquire, lease, number, wishOf('lock', 'a', {})], context),
    ),
  ).toEqual([0, 2]);
});

test('each of many watchers finds its changes among those of the others', () => {
  const state = new ServicesState(defaultHistoryLimits);
  for (let at = 0; at < 5_000; at++)
    state.apply([commandKind.put, `${Math.floor(at / 50)}/${at}`, at], context);
  for (let watcher = 0; watcher < 100; watcher++)
    expect((state.query(['changes', 'kv', `${watcher}/`, 0]) as ChangePage).rows).toHaveLength(50);
});

test('a watcher is too far behind only when a change under its own prefix was dropped', () => {
  const state = newState();
  const put = (key: string): unknown => state.apply([commandKind.put, key, 1], context);
  for (const prefix of ['quiet', 'mine']) state.query(['position', 'kv', prefix]);
  for (const key of ['mine/1', ...Array(200).fill('busy'), 'quiet/1']) put(key);
  expect(state.query(['changes', 'kv', 'quiet', 0])).toMatchObject({ rows: [{ 1: 'quiet/1' }] });
  expect(state.query(['changes', 'kv', 'mine', 1])).toEqual({ rows: [], through: 202 });
  for (const prefix of ['mine', 'unknown'])
    expect(state.query(['changes', 'kv', prefix, 0])).toMatchObject({ refused: 'ERR_COMPACTED' });
});

test('the history is trimmed for memory only if it holds values that the store has dropped', () => {
  const state = new ServicesState(defaultHistoryLimits, 4);
  for (const key of 'abcd') state.apply([commandKind.put, key, key.repeat(2 ** 20)], context);
  expect(state.reliefCommand()).toBeUndefined();
  for (const key of 'abcd') state.apply([commandKind.delete, key, {}], context);
  const trim = [commandKind.trimHistory, 'kv', 4] as const;
  expect(state.reliefCommand()).toEqual(trim);
  for (const _member of 'abc') state.apply(trim, context);
  expect([state.query(['oldest']), state.reliefCommand()]).toEqual([4, undefined]);
});

test('a history above its budget in etcd is trimmed to half of it, even if all its values are current', () => {
  const state = new ServicesState(defaultHistoryLimits, 4);
  const trimsFor = (mib: number) => state.trimCommands({ bytesMax: mib * 2 ** 20, includesResults: false });
  for (const key of 'abcdefgh') state.apply([commandKind.put, key, new Uint8Array(2 ** 19)], context);
  expect([trimsFor(5), trimsFor(3.5)]).toEqual([[], [[commandKind.trimHistory, 'kv', 5]]]);
  for (const trim of trimsFor(0)) state.apply(trim, context);
  expect([state.query(['oldest']), trimsFor(0)]).toEqual([7, []]);
});
