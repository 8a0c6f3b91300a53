/** A state machine may keep the deepest command there is, in containers of its own, and is saved with it. */
import { encodeValue } from '@quorate/core';
import { stateLimits, valueDepthMax } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { SnapshotMap } from '../../src/state/snapshot-map.ts';
import { defineStateMachine, type StateMachineDefinition } from '../../src/state-machine.ts';
import { nested } from '../nested.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

/** Keeps each command as many levels down as it is told to. */
const inOnePiece = (levels: number) =>
  defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
    let kept: unknown = null;
    return {
      apply: (command) => {
        kept = Array.from({ length: levels }).reduce((inner) => ({ inner }), command);
      },
      query: () => kept,
      snapshot: () => kept,
      restore: (saved) => {
        kept = saved;
      },
    };
  });

const inMap = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
  const map = new SnapshotMap<string, unknown>();
  return {
    apply: (command) => void map.set('orders', { newest: command }),
    query: () => map.get('orders'),
    snapshot: () => map.snapshot(),
    restore: (saved) => map.restore(saved),
  };
});

function after(machine: StateMachineDefinition, command: unknown): ReplicatedState {
  const state = new ReplicatedState(machine, firstEpoch);
  const payloads = [
    encodeOpen(undefined, 'n'),
    encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [command]),
  ];
  for (const [at, payload] of payloads.entries())
    state.apply({ index: (at + 1) as LogIndex, reign: 1 as Reign, timeMs: 1, payload });
  return state;
}

test.each([
  ['in one piece', inOnePiece(10)],
  ['in a SnapshotMap', inMap],
])('%s', async (_, machine) => {
  const command = nested(valueDepthMax);
  expect(() => encodeValue(command)).not.toThrow();
  const state = after(machine as StateMachineDefinition, command);
  const restored = new ReplicatedState(machine as StateMachineDefinition, firstEpoch);
  await restored.restore(state.snapshot());
  expect(restored.ask(null)).toEqual(state.ask(null));
});

test('a state that is too deep even so is refused by the limit for states', () => {
  const state = after(inOnePiece(stateLimits.depthMax) as StateMachineDefinition, [1]);
  expect(() => state.snapshot()).toThrowError(`nesting deeper than ${stateLimits.depthMax} `);
});
