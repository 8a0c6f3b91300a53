/** No command that a proposer accepts, and no query, stops a replica of a database. */
import { inspect } from 'node:util';
import { type NodeId, systemClock } from '@quorate/core';
import { expect, onTestFinished, test } from 'vitest';
import { checkCommandKey, pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import type { SideHost } from '../../consensus/src/state/pages/side-host.ts';
import type { StateMachineDefinition } from '../../consensus/src/state-machine.ts';
import { fuzzRandom, misshapen, mutations, oddTypedValues } from '../../core/test/wire/fuzzing.ts';
import definition from '../src/database-machine.ts';
import { checkCommand } from '../src/database-shapes.ts';
import type { SqlState } from '../src/sql-state.ts';

const context = { position: 2, timeMs: 2e12, leaseTimeMs: 0, random: () => 0, notify: () => undefined };
const insert = ['insert into t values (?, ?)', 1, 'text'];
const held = { ticket: 'holder', turn: 2 };
const step = {
  ...held,
  number: 1,
  after: 0,
  writes: [insert],
  statement: insert,
  limits: {},
  timeoutMs: 1_000,
};

const commands = [
  [insert],
  { statements: [insert], limits: { memoryMiB: 256 } },
  { op: 'write', statements: [insert], limits: {} },
  { op: 'commit', ...held, statements: [insert], seen: [1], limits: { work: 100 } },
  { op: 'join', ticket: 'waiter', isShared: true },
  { op: 'renew', ticket: 'holder' },
  { op: 'leave', ticket: 'holder' },
];
const queries = [
  ['select ?', 1],
  { op: 'turn', ticket: 'holder' },
  { op: 'step', ...step },
  { op: 'stream', ...step },
];

function succeeds(call: () => unknown): boolean {
  try {
    call();
    return true;
  } catch {
    return false;
  }
}

function newDatabase() {
  const machine = (definition as StateMachineDefinition).create();
  const state = Reflect.get(machine, pagedKey) as SqlState;
  const side: SideHost = { node: 'a' as NodeId, clock: systemClock, queue: new Set(), calls: new Map() };
  onTestFinished(() => {
    for (const call of side.calls.values()) call.stop();
  });
  machine.apply([['create table t (a, b)']], context);
  const takeTurn = (): void => {
    state.pages.tickets = [];
    machine.apply({ op: 'join', ticket: 'holder', isShared: false }, context);
  };
  return { machine, state, side, takeTurn };
}

test('a database survives a malformed form of each command', () => {
  const { machine, state, takeTurn } = newDatabase();
  const random = fuzzRandom('commands');
  expect(Reflect.get(machine, checkCommandKey)).toBe(checkCommand);
  for (const command of commands) checkCommand(command);
  let accepted = 0;
  for (let round = 0; round < mutations / 5; round++) {
    const command = misshapen(commands[round % commands.length], random, oddTypedValues);
    if (!succeeds(() => checkCommand(command))) continue;
    accepted += 1;
    takeTurn();
    succeeds(() => machine.apply(command, context));
    const { fault, pages } = state;
    expect(fault, inspect(command)).toBeUndefined();
    // The head of a snapshot holds the tickets as JSON.
    expect(JSON.parse(JSON.stringify(pages.tickets)), inspect(command)).toEqual(pages.tickets);
  }
  expect(accepted).toBeGreaterThan(mutations / 50);
});

test('a database survives a malformed form of each query', () => {
  const { machine, state, side, takeTurn } = newDatabase();
  const random = fuzzRandom('queries');
  takeTurn();
  state.home.side = side;
  const { statement: _, ...withoutStatement } = step;
  expect(() => machine.query({ op: 'step', ...withoutStatement })).toThrow(
    'query.statement: expected an array',
  );
  let answered = 0;
  for (let round = 0; round < mutations / 5; round++) {
    const valid = queries[round % queries.length] as object;
    const query = misshapen('number' in valid ? { ...valid, number: round } : valid, random, oddTypedValues);
    if (succeeds(() => machine.query(query))) answered += 1;
    expect(state.fault, inspect(query)).toBeUndefined();
  }
  expect(answered).toBeGreaterThan(mutations / 50);
  expect(machine.query(['select count(*) from t'])).toMatchObject({ rows: [[0]] });
});
