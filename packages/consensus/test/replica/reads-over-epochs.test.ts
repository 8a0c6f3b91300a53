/**
 * Reads over the end of an epoch, in a whole replica: no lease outlives the order that ends it, and what a leader has
 * confirmed there does not count for what comes after. [StoppablePaxos], [RaftThesis §6.4]
 */
import { encodeValue, type NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { ReplicaMessage } from '../../src/format/message.ts';
import { encodeReplicaMessage } from '../../src/format/message-codec.ts';
import { encodeOpen, encodeStop } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { entry } from './entry.ts';
import { firstEpoch } from './first-epoch.ts';
import { recordingClient } from './recording-client.ts';
import { machine, scriptedReplica, settled } from './scripted-replica.ts';

const node = (name: string): NodeId => name as NodeId;
const stop = (next: number): Uint8Array =>
  encodeStop({ ...firstEpoch, number: next, designatedLeader: node('a') }, `to epoch ${next}`);

/** Replica a leads, and a client asks it for a linearizable read. */
async function askedLeader() {
  const parts = await scriptedReplica();
  const { replica, is, inputs, pending } = parts;
  is.role = 'leader';
  const client = recordingClient();
  const tell = (message: ReplicaMessage, from = 'app'): void =>
    replica.receive(encodeReplicaMessage(message), client.asks(1).client, node(from));
  const reads = (): readonly number[] =>
    inputs.flatMap((input) => (input.type === 'read' ? [input.read] : []));
  const confirm = (index: number): void => {
    const [read = 0] = reads();
    pending.push({ type: 'read-ready', read, index: index as LogIndex });
    replica.tick(true);
  };
  tell({
    type: 'read',
    request: 1,
    consistency: 'linearizable',
    isLocal: false,
    atLeast: 0 as LogIndex,
    queries: encodeValue([null]),
  });
  return { ...parts, client, tell, reads, confirm };
}

test('the protocol is told that its lease ends before it is given the command that ends the epoch', async () => {
  const { tell, inputs, pending, replica, reads } = await askedLeader();
  const change = { ...firstEpoch, fromEpoch: 1, algorithm: 'multi-paxos', renewed: [] };
  tell({ type: 'reconfigure', request: 2, withinMs: 1_000, change });
  await settled();
  for (const read of reads()) pending.push({ type: 'read-ready', read, index: 0 as LogIndex });
  replica.tick(true);
  await settled();
  expect(inputs.map(({ type }) => type).filter((type) => type !== 'read')).toEqual(['seal', 'propose']);
});

test('a read that was confirmed up to where the epoch ends is retried in the next, and answered there', async () => {
  const { client, reads, confirm, pending, replica, failures } = await askedLeader();
  confirm(3);
  const [one, two] = [entry(1, encodeOpen(undefined, 'one')), entry(2, encodeOpen(undefined, 'two'))];
  pending.push({ type: 'committed', entries: [one, two, entry(3, stop(2))] });
  replica.tick(true);
  await settled();
  expect(replica.run.epoch.number).toBe(2);
  expect(client.told()).toEqual([]);
  const [asked, ...anew] = reads();
  expect(anew).toHaveLength(1);
  expect(anew).not.toContain(asked);
  pending.push({ type: 'read-ready', read: anew[0] as number, index: 3 as LogIndex });
  replica.tick(true);
  expect(client.told()).toEqual(['1: answers']);
  expect(failures).toEqual([]);
});

test('a read that was confirmed in an epoch which a snapshot skips is retried', async () => {
  const { client, reads, confirm, tell, replica, failures } = await askedLeader();
  confirm(2);
  const ahead = new ReplicatedState(machine, firstEpoch);
  ahead.apply(entry(1, stop(2)));
  ahead.apply(entry(2, stop(3)));
  const chunks: Uint8Array[] = [];
  for await (const chunk of ahead.snapshot()) chunks.push(chunk);
  const chunk = new Uint8Array(Buffer.concat(chunks));
  const last = { index: 2 as LogIndex, reign: 1 as Reign };
  const offer = { transfer: 7, epoch: 2, brings: 3, reign: 1 as Reign, leads: true, last };
  tell({ type: 'snapshot-offer', group: 0, ...offer, sizeBytes: chunk.byteLength }, 'b');
  await settled();
  tell({ type: 'snapshot-chunk', transfer: 7, offset: 0, chunk }, 'b');
  await settled();
  expect(replica.run.epoch.number).toBe(3);
  expect(client.told()).toEqual([]);
  expect(reads()).toHaveLength(2);
  expect(failures).toEqual([]);
});
