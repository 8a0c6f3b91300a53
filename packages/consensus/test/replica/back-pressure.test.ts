/** Committed entries that wait for a slow state machine are bounded: a leader takes nothing new, and a follower drops messages. */
import type { ActorRef, NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { ReplicaMessage } from '../../src/format/message.ts';
import { encodeReplicaMessage } from '../../src/format/message-codec.ts';
import { encodeClose, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { mayListen, mayPropose } from '../../src/replica/apply-queue.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { entry } from './entry.ts';
import { firstEpoch } from './first-epoch.ts';
import { recordingClient } from './recording-client.ts';
import { machine, scriptedReplica, settled, uncommittedBytesMax } from './scripted-replica.ts';

/** A replica whose state does not get on, while entries of so many bytes are committed. */
async function stuckReplica() {
  const parts = await scriptedReplica();
  const { replica, snapshots, blocked, pending, inputs } = parts;
  const source = new ReplicatedState(machine, firstEpoch);
  source.apply(entry(1, encodeOpen(undefined, 'one')));
  const writer = await snapshots.create({ group: 0, epoch: 1, index: 1, reign: 1 });
  for await (const chunk of source.snapshot()) await writer.append(chunk);
  await writer.commit();
  blocked.paths = [{ kind: 'read', pattern: /\.qsnap$/ }];
  const snapshot = { index: 1 as LogIndex, reign: 1 as Reign };
  pending.push({ type: 'install', mark: 1, snapshot, discardsLog: true, thenSend: [] });
  replica.tick(true);
  let last = 1;
  const commit = (bytes: number): void => {
    last += 1;
    // A batch without valid commands has this size and no effect.
    pending.push({ type: 'committed', entries: [entry(last, new Uint8Array(bytes).fill(1, 0, 1))] });
    replica.tick(true);
  };
  const tell = (message: ReplicaMessage, from: ActorRef): void =>
    replica.receive(encodeReplicaMessage(message), from, 'b' as NodeId);
  const toldOf = (type: string): number => inputs.filter((input) => input.type === type).length;
  return { ...parts, commit, tell, toldOf };
}

test('a leader may have as much waiting as uncommitted, a listener twice that', () => {
  expect([mayPropose(10, 10), mayPropose(11, 10)]).toEqual([true, false]);
  expect([mayListen(20, 10), mayListen(21, 10)]).toEqual([true, false]);
});

test('a leader whose own state is too far behind proposes nothing new, until it has caught up', async () => {
  const { is, toldOf, commit, tell, release } = await stuckReplica();
  is.role = 'leader';
  const client = recordingClient();
  const propose = (request: number): void =>
    tell({ type: 'propose', request, payload: encodeClose(request) }, client.asks(1).client);
  commit(uncommittedBytesMax);
  propose(1);
  commit(1);
  propose(2);
  expect(client.told()).toEqual(['2: refused ERR_OVERLOADED']);
  release();
  await settled();
  propose(3);
  expect(client.told()).toEqual([]);
  expect(toldOf('propose')).toBe(2);
});

test('a replica whose state is far too much behind lets the messages of its peers go by, until it has caught up', async () => {
  const { toldOf, commit, tell, release } = await stuckReplica();
  const hear = (): void =>
    tell({ type: 'protocol', group: 0, epoch: 1, wire: [] }, recordingClient().asks(1).client);
  commit(2 * uncommittedBytesMax);
  hear();
  commit(1);
  hear();
  expect(toldOf('receive')).toBe(1);
  release();
  await settled();
  hear();
  expect(toldOf('receive')).toBe(2);
});
