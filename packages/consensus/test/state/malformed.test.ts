/** No payload that a leader accepts from a client stops a replica of the default group. */
import { decodeValue, encodeValue, type NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { fuzzRandom, misshapen, mutated, mutations } from '../../../core/test/wire/fuzzing.ts';
import {
  completedIn,
  encodeBatch,
  encodeClose,
  encodeCreateGroup,
  encodeOpen,
  encodeRemoveGroup,
  isBatch,
  payloadIdentity,
} from '../../src/format/payload.ts';
import { groupsMax } from '../../src/format/tuning.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

const echo = defineStateMachine({ version: 1 }, () => ({
  apply: (command: unknown) => command,
  query: () => null,
  snapshot: () => null,
  restore() {},
}));

const payloads = [
  encodeOpen('named', 'nonce'),
  encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [1]),
  encodeCreateGroup({ name: 'one', key: 'key', version: 1 }),
  encodeCreateGroup({ name: 'placed', key: 'key', version: 1 }, undefined, ['a' as NodeId]),
  encodeRemoveGroup({ name: 'one', number: groupsMax }),
  encodeClose(1),
];

/** As the leader would append it, or undefined if it rejects it. */
function proposed(payload: Uint8Array): Uint8Array | undefined {
  try {
    payloadIdentity(payload);
    return completedIn(firstEpoch, payload);
  } catch {
    return undefined;
  }
}

test('sessions and the catalog survive a malformed form of each payload', async () => {
  const random = fuzzRandom('payloads');
  const damaged = (valid: Uint8Array): Uint8Array =>
    isBatch(valid) || random.chance(0.3)
      ? mutated(valid, payloads, random)
      : Buffer.concat([valid.subarray(0, 1), encodeValue(misshapen(decodeValue(valid.subarray(1)), random))]);
  let accepted = 0;
  for (let round = 0; round < mutations / 5; round++) {
    const at = round % payloads.length;
    const odd = proposed(damaged(payloads[at] as Uint8Array));
    if (odd === undefined) continue;
    accepted += 1;
    const state = new ReplicatedState(echo, firstEpoch);
    for (const [place, valid] of payloads.entries()) {
      const payload = place === at ? odd : completedIn(firstEpoch, valid);
      state.apply({ index: (place + 1) as LogIndex, reign: 1 as Reign, timeMs: 1_000, payload });
    }
    const restored = new ReplicatedState(echo, firstEpoch);
    await restored.restore(state.snapshot());
    expect(restored.stateHash()).toBe(state.stateHash());
  }
  expect(accepted).toBeGreaterThan(mutations / 50);
});
