/** Nobody writes between the reads of a transaction and its commit, and writers get their turns in order. */
import { expect, test } from 'vitest';
import { renewsLeaseKey } from '../../consensus/src/state/machine-extensions.ts';
import { NotYet, type StateMachineDefinition } from '../../consensus/src/state-machine.ts';
import definition from '../src/database-machine.ts';
import { contextAt } from './replica.ts';

const lostTurn = 'has lost its turn';
const insert = (value: string) => ({ statements: [['insert into t values (?)', value]], limits: {} });

function database() {
  const machine = (definition as StateMachineDefinition).create();
  const notified: string[] = [];
  const notify = (topic: string): void => void notified.push(topic);
  let position = 0;
  const nextContext = () => ({ ...contextAt(++position), leaseTimeMs: 0, notify });
  const apply = (command: object) => machine.apply(command, nextContext());
  apply({ op: 'write', statements: [['create table t (v)']], limits: {} });
  return {
    machine,
    notified,
    apply,
    join: (ticket: string, isShared = false) => apply({ op: 'join', ticket, isShared }),
    commit: (ticket: string, turn: unknown) =>
      apply({ op: 'commit', ticket, turn, statements: [], seen: [], limits: {} }),
    turnOf: (ticket: string) => machine.query({ op: 'turn', ticket }),
  };
}

test('turns follow the order of joining, and each writer is notified once', () => {
  const { join, commit, turnOf, notified } = database();
  expect(turnOf('a')).toBeInstanceOf(NotYet);
  expect(['a', 'b', 'c', 'b', 'a'].map((ticket) => join(ticket))).toEqual([2, 0, 0, 0, 2]);
  expect(turnOf('b')).toBeInstanceOf(NotYet);
  for (const ticket of ['a', 'b', 'c']) commit(ticket, turnOf(ticket));
  expect(notified).toEqual(['a', 'b', 'c']);
});

test('only the holder can commit, and only once', () => {
  const { join, commit } = database();
  const turn = join('a');
  expect(() => commit('b', turn)).toThrow(lostTurn);
  commit('a', turn);
  expect(() => commit('a', turn)).toThrow(lostTurn);
});

test('a ticket that has joined again cannot commit what it read in its earlier turn', () => {
  const { apply, join, commit } = database();
  const turn = join('a');
  apply({ op: 'leave', ticket: 'a' });
  expect(apply({ op: 'renew', ticket: 'a' })).toBe(0);
  apply({ op: 'write', ...insert('between') });
  join('a');
  expect(() => commit('a', turn)).toThrow(lostTurn);
});

test('during a transaction a write waits, and one of version 1 ends the turn', () => {
  const { machine, apply, join, commit } = database();
  apply(insert('before'));
  const turn = join('a');
  expect(apply({ op: 'write', ...insert('new') })).toBe('busy');
  apply(insert('old'));
  expect(() => commit('a', turn)).toThrow(lostTurn);
  expect(machine.query(['select v from t'])).toMatchObject({ rows: [['before'], ['old']] });
});

test('a shared turn admits the writes of both versions, and outlasts them', () => {
  const { machine, apply, join, turnOf } = database();
  const turn = join('a', true);
  apply(insert('old'));
  apply({ op: 'write', ...insert('new') });
  expect(turnOf('a')).toBe(turn);
  expect(machine.query(['select v from t'])).toMatchObject({ rows: [['old'], ['new']] });
});

test('only a renewal may overtake the commands that a busy leader has refused', () => {
  const renews = Reflect.get(database().machine, renewsLeaseKey) as (command: object) => boolean;
  const commands = ['join', 'renew', 'leave', 'write', 'commit'].map((op) => ({ op }));
  expect([...commands, insert('old')].filter(renews)).toEqual([{ op: 'renew' }]);
});

test('a silent holder loses its turn at the fifth renewal of a waiter, and one that renews keeps it', () => {
  const { apply, join } = database();
  const turn = join('a');
  for (let round = 0; round < 3; round++) {
    expect(apply({ op: 'renew', ticket: 'a' })).toBe(turn);
    for (let count = 0; count < 5; count++) expect(join('b')).toBe(0);
  }
  expect(join('b')).toBeGreaterThan(0);
});
