// @module-tag slow
/** Prepared transactions are a function of their commands, on every replica and in every version. */
import { createHash } from 'node:crypto';
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import {
  type Command,
  commandKind,
  type EntryRow,
  type ReadSet,
  type TransactionId,
  type Write,
} from '../../src/format/message.ts';
import { newState } from '../random-commands.ts';

/** Every result, with the state after it. */
async function runTransactions(seed: number, restores: boolean): Promise<string[]> {
  const random = seededRandom(seed);
  const oneOf = <T>(...items: T[]): T => items[random.below(items.length)] as T;
  const context = { leaseTimeMs: 0, notify: () => undefined };
  const ids: TransactionId[] = [];
  const told: string[] = [];
  let state = newState();
  let lease = 0;
  state.apply([commandKind.layOut, null], context);
  for (let step = 1; step <= 1_500; step++) {
    const [key, other] = [`k${random.below(4)}`, `k${random.below(4)}`];
    const revision = (state.query(['get', other, 0]) as EntryRow | null)?.[1] ?? 0;
    const reads = oneOf<ReadSet>(
      { keys: [[other, revision]], ranges: [] },
      { keys: [], ranges: [[other, null, null, Math.sign(revision), revision]] },
    );
    const writes = oneOf<Write[]>([], [[key]], [[key, Uint8Array.of(1)]], [[key, step, lease]]);
    const commands: Command[] = [
      [commandKind.prepare, oneOf<TransactionId>([0, 0], [1, step]), [2], reads, writes],
      oneOf<Command>(
        [commandKind.put, key, step, { lease }],
        [commandKind.putAll, [key, other], [1, 2]],
        [commandKind.grant, 1_500],
      ),
    ];
    if (step % 13 === 0) commands.push([commandKind.reserve, key, random.chance(0.7)]);
    if (step % 500 === 0)
      commands.push(
        [commandKind.layOut, { shards: step, replicas: 3 }],
        [commandKind.limitHistory, { changesMax: 9, bytesMax: 99 }],
      );
    for (const id of ids.splice(random.below(6), 1)) {
      if (id[0] === 1) commands.push([commandKind.finish, id, random.chance(0.7)]);
      else
        commands.push(
          [commandKind.decide, id, random.chance(0.7), {}],
          [commandKind.decide, id, random.chance(0.5), {}],
        );
      if (random.chance(0.9)) commands.push([commandKind.forget, id]);
    }
    context.leaseTimeMs += random.below(400);
    if (state.wakeAtMs() <= context.leaseTimeMs) state.wake(context);
    for (const command of commands) {
      const result = state.apply(command, context);
      if (command[0] === commandKind.grant) lease = result as number;
      if (command[0] === commandKind.prepare && Array.isArray(result)) ids.push([result[0], result[1]]);
      told.push(
        JSON.stringify([
          result,
          state.wakeAtMs(),
          state.query(['list', '', null, true]),
          state.query(['oldest']),
        ]),
      );
    }
    if (!restores || step % 7 !== 0) continue;
    const snapshot = state.snapshot();
    // Nothing of this may get into the snapshot, which is read afterwards.
    state.wake({ ...context, leaseTimeMs: 2 ** 40 });
    state = newState();
    await state.restore(snapshot);
  }
  return told;
}

test.each(oneInCi([1, 2]))(
  'a replica that restores snapshots goes on like one that never does, seed %i',
  async (seed) => {
    expect(await runTransactions(seed, true)).toEqual(await runTransactions(seed, false));
  },
);

test('the commands that logs hold have the results that they had when they were written', async () => {
  const told = await runTransactions(1, false);
  expect(createHash('sha256').update(told.join()).digest('hex')).toMatchInlineSnapshot(
    `"d877c12379ee8638ce0593920900de3528e456b59ab9ce83ca878b6095ef25f2"`,
  );
});
