/** A batch holds its commands whole, and keeps its fields and results in every version. */
import { createHash } from 'node:crypto';
import { decodeValue, encodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { type BatchedCommand, canBeBatched, writeCommand } from '../../src/format/command-batch.ts';
import { type Command, commandKind } from '../../src/format/message.ts';
import { callsIn } from '../intercept.ts';
import { newState, runRandomCommands } from '../random-commands.ts';

const { prepare, decide, finish, forget, put } = commandKind;
const context = { leaseTimeMs: 0, notify: () => undefined };
const noReads = { keys: [], ranges: [] };

const overShards: readonly BatchedCommand[] = [
  [
    prepare,
    [0, 0],
    [1, 2],
    { keys: [['read', 0]], ranges: [['listed', null, 'z', 0, 0]] },
    [['a', 1], ['b']],
  ],
  [prepare, [1, 7], [], noReads, [['c', null]]],
  [put, 'a', 2, {}],
  [decide, [0, 1], true, {}],
  [decide, [0, 1], false, {}],
  [finish, [1, 7], true],
  [forget, [0, 1]],
  [decide, [0, 1], true, {}],
  [decide, [0, 1], true, { lock: ['none', 1] }],
];

function batchOf(commands: readonly BatchedCommand[]): Command {
  const fields: unknown[] = [];
  for (const command of commands) writeCommand(command, fields);
  return decodeValue(encodeValue([commandKind.batch, fields])) as Command;
}

test('commands come out of a batch as they went in, by way of the same bytes as ever', async () => {
  const commands = [...overShards];
  const noting = newState();
  const apply = noting.apply.bind(noting);
  noting.apply = (command, entry) => {
    if (canBeBatched(command)) commands.push(command);
    return apply(command, entry);
  };
  await runRandomCommands(1, async () => noting);
  expect(new Set(commands.map(([kind]) => kind)).size).toBe(9);
  const batch = batchOf(commands);
  expect(callsIn(batch)).toEqual(commands);
  expect(createHash('sha256').update(encodeValue(batch)).digest('hex')).toMatchInlineSnapshot(
    `"7f26eab16251dcb1fbde338700dc87660a9688aa5da3917107c0dcc18a7cf719"`,
  );
});

test('each command of a batch has its result', () => {
  expect(newState().apply(batchOf(overShards), context)).toMatchObject([
    1,
    7,
    { refused: 'ERR_LOCK_HELD' },
    true,
    [true, [1, 2]],
    null,
    null,
    false,
    { refused: 'ERR_LEASE_EXPIRED' },
  ]);
});

test.each([[[commandKind.grant, 1_000]], [[commandKind.commit, 2 ** 30]]])('%j is no batch', (fields) => {
  expect(() => newState().apply([commandKind.batch, fields], context)).toThrow(/allowed/);
});
