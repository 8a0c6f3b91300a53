/** Where proposers compete, a leader may lose the index of a proposal, and may lack committed entries. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { encodeReplicaMessage } from '../../src/format/message-codec.ts';
import { encodeClose } from '../../src/format/payload.ts';
import type { Effect, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { recordingClient } from './recording-client.ts';
import { scriptedReplica, settled } from './scripted-replica.ts';

const first = { index: 1 as LogIndex, reign: 1 as Reign };
const committed = (payload: Uint8Array): Effect<unknown> => ({
  type: 'committed',
  entries: [{ ...first, timeMs: 0, payload }],
});

/** A leader whose protocol has accepted a client's request at index 1. */
async function waitingLeader() {
  const { is, protocol, replica, pending } = await scriptedReplica();
  const accepted: Uint8Array[] = [];
  const { step } = protocol;
  protocol.step = (state, input, nowMs, effects) => {
    if (input.type !== 'propose') return step(state, input, nowMs, effects);
    const index = accepted.push(...input.proposals.map(({ payload }) => payload)) as LogIndex;
    effects.push({ type: 'accepted', first: index, last: index });
  };
  is.role = 'leader';
  const client = recordingClient();
  const ask = (request: number, session = 1) =>
    replica.proposals.receive(client.asks(request), encodeClose(session));
  const emit = (effect: Effect<unknown>): void => {
    pending.push(effect);
    replica.run.input({ type: 'tick' });
  };
  ask(1);
  return { accepted, client, ask, emit };
}

test.each<[string, Effect<unknown>]>([
  ["a rival's entry", committed(encodeClose(9))],
  ['a no-op', committed(new Uint8Array())],
  ['a snapshot', { type: 'install', mark: 1, snapshot: first, discardsLog: false, thenSend: [] }],
])(
  'when %s takes the index of a proposal, the client is told, and its retry is appended',
  async (_, effect) => {
    const { accepted, client, ask, emit } = await waitingLeader();
    emit(effect);
    expect(client.told()).toEqual(['1: refused ERR_OUTCOME_UNKNOWN']);
    ask(2);
    expect(accepted).toHaveLength(2);
  },
);

test('a copy of the proposal that another proposer has committed is no loss', async () => {
  const { accepted, client, ask, emit } = await waitingLeader();
  ask(2, 2);
  emit(committed(Uint8Array.from(accepted[0] ?? [])));
  await settled();
  expect(client.told()).toEqual(['1: closed']);
});

test.each([true, undefined])(
  'a leader that is behind stops unless its protocol allows that: %s',
  async (leadsWhileBehind) => {
    const { is, protocol, replica, failures } = await scriptedReplica();
    Object.assign(protocol, { leadsWhileBehind });
    is.role = 'leader';
    const report = encodeReplicaMessage({
      type: 'state-hash',
      group: 0,
      epoch: 1,
      ...first,
      hash: '0',
      origin: undefined,
    });
    replica.receive(report, recordingClient().asks(1).client, 'b' as NodeId);
    expect(failures).toMatchObject(leadsWhileBehind ? [] : [{ code: 'ERR_STATE_DIVERGED' }]);
  },
);
