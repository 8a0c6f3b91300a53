/** The checks of `previous` and `migrate`, and the replicated state on either side of a STOP that names a version. */
import { type NodeId, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import type { EpochRecord } from '../../src/format/epoch.ts';
import { encodeBatch, encodeOpen, encodeStop } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { firstVersionOf } from '../../src/state/machine-versions.ts';
import { noMachine } from '../../src/state/no-machine.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import {
  defineStateMachine,
  type StateMachineDefinition,
  type StateMachineOptions,
} from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

function counter(step: number, flaws = {}) {
  return () => {
    let value = 0;
    return {
      apply: () => (value += step),
      query: () => value,
      digest: () => value,
      snapshot: () => value,
      restore(saved: unknown) {
        value = saved as number;
      },
      ...flaws,
    };
  };
}

const previous = defineStateMachine({ version: 1 }, counter(1));
const next = defineStateMachine(
  { version: 2, previous, migrate: (saved: number) => 100 * saved },
  counter(100),
);
const stop = encodeStop(
  { ...firstEpoch, number: 2, designatedLeader: 'a' as NodeId, machineVersion: 2 },
  'nonce',
);

function apply(state: ReplicatedState, payload: Uint8Array): void {
  const entry: Entry = { index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 0, payload };
  state.apply(entry);
}

/** A state that has applied one command under version 1. */
function begunUnder(definition: StateMachineDefinition): ReplicatedState {
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1);
  apply(state, encodeOpen(undefined, 'nonce'));
  apply(state, encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [null]));
  return state;
}

test.each<[object, RegExp]>([
  [{ version: 2, migrate: () => null }, /option previous: undefined/],
  [{ version: 2, previous: { default: previous } }, /option previous: .* what defineStateMachine returned/],
  [{ version: 1, previous }, /option previous: .* a version below 1/],
  [{ version: 2, previous, migrate: 'yes' }, /option migrate: .* a function/],
])('options that could not upgrade are refused: %#', (options, message) => {
  expect(() => defineStateMachine(options as StateMachineOptions, counter(1))).toThrow(message);
});

test.each<[string, number, object, RegExp]>([
  ['omits what the digest covers', 1, { snapshot: () => 0 }, /version 1: .* digest\(\) returns a different/],
  ['omits what the digest covers', 2, { snapshot: () => 0 }, /version 2: .* digest\(\) returns a different/],
  ['omits what the digest covers', 3, { snapshot: () => 0 }, /version 3: .* digest\(\) returns a different/],
  ['is null', 3, { snapshot: () => null }, /version 3: .* returned null/],
])('an upgrade fails if the snapshot %s in version %i of 3', async (_, flawed, flaws, message) => {
  const code = (version: number) => counter(version, version === flawed ? flaws : {});
  const one = defineStateMachine({ version: 1 }, code(1));
  const two = defineStateMachine({ version: 2, previous: one }, code(2));
  const state = begunUnder(defineStateMachine({ version: 3, previous: two }, code(3)));
  await expect(state.tryMigration(3, systemClock)).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringMatching(message),
  });
  expect([state.version, state.ask(null)]).toEqual([1, 1]);
});

test('without migrate the state is taken over as it is', async () => {
  const state = begunUnder(defineStateMachine({ version: 2, previous }, counter(100)));
  apply(state, stop);
  await state.migrate();
  apply(state, encodeBatch({ session: 1, batch: 2, acknowledgedBelow: 2 }, [null]));
  expect(state.ask(null)).toBe(101);
});

const broken = (): never => {
  throw new Error('broken');
};

test.each<[string, (saved: unknown) => unknown, object, RegExp]>([
  ['throws', broken, {}, /in migrate\(\): broken \(.*migration\.test/],
  ['rejects', async () => broken(), {}, /in migrate\(\): broken/],
  ['gives nothing', () => undefined, {}, /result of migrate\(\).* nothing was returned/],
  [
    'gives what cannot be saved',
    () => ({ at: new WeakSet() }),
    {},
    /result of migrate\(\).*\.at .*cannot be saved/,
  ],
  [
    'meets a restore that throws',
    (saved) => saved,
    { restore: broken },
    /in restore\(\) of version 2: broken/,
  ],
  [
    'meets no machine',
    (saved) => saved,
    { query: undefined },
    /in create\(\) of version 2: .* no method query/,
  ],
])('a migration that %s says where, and leaves the state as it is', async (_, migrate, flaws, message) => {
  const state = begunUnder(defineStateMachine({ version: 2, previous, migrate }, counter(100, flaws)));
  const hash = state.stateHash();
  await expect(state.tryMigration(2, systemClock)).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringMatching(message),
  });
  expect([state.version, state.stateHash()]).toEqual([1, hash]);
});

test('snapshots from before the STOP, at it and after the migration all lead to the same state', async () => {
  const state = begunUnder(next);
  const blank = (): ReplicatedState => new ReplicatedState(next, firstEpoch);
  const [before, at, after] = [blank(), blank(), blank()];
  await before.restore(state.snapshot());
  for (const one of [state, before]) apply(one, stop);
  await at.restore(state.snapshot());
  for (const one of [state, before]) await one.migrate();
  await after.restore(state.snapshot());
  for (const one of [before, at, after])
    expect([one.version, one.ask(null), one.stateHash()]).toEqual([2, 100, state.stateHash()]);
});

test('a module that lacks the version of a STOP says so', async () => {
  const state = begunUnder(previous);
  apply(state, stop);
  await expect(state.migrate()).rejects.toMatchObject({
    code: 'ERR_FOREIGN_DATA',
    details: { found: 2, expected: 1 },
  });
});

test('a log stays under the version with which it began, unless it cannot hold a command', () => {
  const record: EpochRecord = {
    epoch: firstEpoch,
    votingRole: 'voter',
    previousEpochs: [],
    machineVersion: 1,
  };
  const alone = defineStateMachine({ version: 2 }, counter(100));
  expect(firstVersionOf(record, next, false)).toBe(1);
  expect(firstVersionOf(record, alone, true)).toBe(1);
  expect(firstVersionOf({ ...record, votingRole: 'learner' }, alone, false)).toBe(1);
  expect(firstVersionOf({ ...record, votingRole: 'learner' }, alone, true)).toBe(2);
  expect(firstVersionOf({ ...record, machineVersion: noMachine.version }, next, false)).toBe(0);
  expect(() => firstVersionOf(record, noMachine, false)).toThrow('the option stateMachine is missing');
});

const command = encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [null]);

test('a replica without a module stops at a command instead of skipping it', () => {
  const state = new ReplicatedState(noMachine, firstEpoch);
  apply(state, encodeOpen(undefined, 'nonce'));
  expect(() => apply(state, command)).toThrow('the option stateMachine is missing');
  expect([state.appliedIndex, state.position]).toEqual([1, 0]);
});

test.each([0, 1])(
  'a log that got its state machine without a STOP keeps its hash, with first version %i',
  async (first) => {
    const before = new ReplicatedState(noMachine, firstEpoch);
    apply(before, encodeOpen(undefined, 'nonce'));
    const state = new ReplicatedState(next, firstEpoch, undefined, first);
    await state.restore(before.snapshot());
    expect(state.version).toBe(0);
    apply(state, command);
    expect([state.version, state.stateHash()]).toEqual([1, begunUnder(next).stateHash()]);
  },
);
