/** The stored forms of tickets and commits, and what the disk guard makes of them. */
import { createReadStream } from 'node:fs';
import { createGunzip } from 'node:zlib';
import { expect, test } from 'vitest';
import { databaseMachine } from '../../cluster/src/app/app-modules.ts';
import { pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import type { Paged } from '../../consensus/src/state/paged.ts';
import type { StateMachineDefinition } from '../../consensus/src/state-machine.ts';
import definition from '../src/database-machine.ts';

const context = { position: 9, timeMs: 2e12, leaseTimeMs: 0, random: () => 0, notify: () => undefined };
const commitOf = (texts: string[], seen: number[] = []) => ({
  op: 'commit',
  ticket: 'holder',
  turn: 2,
  statements: texts.map((text) => [text]),
  seen,
  limits: { work: 100, memoryMiB: 256 },
});
const writes = [
  'savepoint s',
  'insert into t values (random() % 1000 + unixepoch()) returning v',
  'drop table absent',
];

/** It has the empty table `t (v)`, and the tickets `holder` and `waiter`. */
async function stored() {
  const machine = (definition as StateMachineDefinition).create();
  await machine.restore(
    createReadStream(`${import.meta.dirname}/image-with-tickets.gz`).pipe(createGunzip()),
  );
  return machine;
}

test('a stored image keeps its queue, and a logged commit keeps its outcome', async () => {
  const machine = await stored();
  expect(machine.digest?.()).toBe(4111387123);
  expect(machine.apply({ op: 'renew', ticket: 'holder' }, context)).toBe(2);
  expect(machine.digest?.()).not.toBe(4111387123);
  expect(machine.apply({ op: 'write', statements: [], limits: {} }, context)).toBe('busy');
  machine.apply(commitOf(writes, [382056712, 1312145705, 6735159]), context);
  expect(machine.query(['select v from t'])).toMatchObject({ rows: [[999999684]] });
  expect(machine.apply({ op: 'join', ticket: 'waiter', isShared: true }, context)).toBe(9);
});

test('a commit whose results differ from those that its caller saw changes nothing', async () => {
  const machine = await stored();
  expect(() => machine.apply(commitOf(writes.slice(1), [7]), context)).toThrow('write 1 had another result');
  expect(machine.query(['select v from t'])).toMatchObject({ rows: [] });
});

test('on a full disk, a transaction can take its turn and delete, and its growth is measured', async () => {
  const machine = await stored();
  const growing = commitOf([...writes, 'insert into t values (zeroblob(100000))']);
  const commands = [
    { op: 'join', ticket: 'third' },
    commitOf(['savepoint s', 'delete from t', 'create table if not exists t (v)']),
    growing,
  ];
  expect(commands.map((command) => machine.addsData?.(command))).toEqual([false, false, true]);
  expect((Reflect.get(machine, pagedKey) as Required<Paged>).bytesChangedBy(commands, 9)).toBeGreaterThan(
    100_000,
  );
});

test('processes that have not loaded the module tell its version', () => {
  expect(databaseMachine.version).toBe(definition.version);
});
