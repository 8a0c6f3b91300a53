/** How many copies of a state are made for snapshots and upgrades. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { systemClock } from '@quorate/core';
import { expect, test, vi } from 'vitest';
import { encodeBatch, encodeOpen, encodeStop } from '../../../consensus/src/format/payload.ts';
import type { Entry } from '../../../consensus/src/protocols/protocol.ts';
import { ReplicatedState } from '../../../consensus/src/state/replicated-state.ts';
import { firstEpoch } from '../../../consensus/test/replica/first-epoch.ts';
import { commandKind } from '../../src/format/message.ts';
import services, { verifiedServices } from '../../src/machine.ts';
import { ServicesState } from '../../src/state/services-state.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** Applies a command under version 1, upgrades to the newest as a leader does, and takes a snapshot. */
async function upgraded(definition: StateMachineDefinition, command: unknown): Promise<ReplicatedState> {
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1);
  const apply = (payload: Uint8Array) =>
    state.apply({ index: state.appliedIndex + 1, reign: 1, timeMs: 0, payload } as Entry);
  apply(encodeOpen(undefined, 'nonce'));
  apply(encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [command]));
  await state.tryMigration(definition.version, systemClock);
  apply(
    encodeStop(
      {
        ...firstEpoch,
        number: 2,
        designatedLeader: firstEpoch.members[0],
        machineVersion: definition.version,
      },
      'nonce',
    ),
  );
  await state.migrate();
  await state.trials.tryNow({ clock: systemClock });
  return state;
}

test.each([
  ['never copied in production', services, false],
  ['verified on a copy in simulations', verifiedServices, true],
])('the services are %s', async (_, definition, isCopied) => {
  using restore = vi.spyOn(ServicesState.prototype, 'restore');
  const state = await upgraded(definition, [commandKind.put, 'key', 'value']);
  expect([state.version, state.ask(['get', 'key'])]).toEqual([definition.version, ['key', 1, 'value']]);
  expect(restore.mock.calls.length > 0).toBe(isCopied);
});

test("an app's state has one extra copy at a time in an upgrade over several versions", async () => {
  const copies: WeakRef<object>[] = [];
  let aliveMax = 0;
  const create = () => {
    let data = {};
    const keep = (value: unknown): void => {
      data = value as object;
      copies.push(new WeakRef(data));
    };
    return {
      apply: keep,
      query: () => data,
      snapshot: () => data,
      async restore(saved: unknown) {
        keep(saved);
        await nextTurn();
        collectGarbage();
        aliveMax = Math.max(aliveMax, copies.filter((copy) => copy.deref() !== undefined).length);
      },
    };
  };
  const second = defineStateMachine(
    { version: 2, previous: defineStateMachine({ version: 1 }, create) },
    create,
  );
  const state = await upgraded(defineStateMachine({ version: 3, previous: second }, create), {
    some: 'data',
  });
  expect([state.ask(null), aliveMax]).toEqual([{ some: 'data' }, 2]);
});
