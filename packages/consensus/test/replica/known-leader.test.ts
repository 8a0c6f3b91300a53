/** Whom a replica names as the leader at the beginning of an epoch. Clients announce that node with the replica's reign. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { ballotOf } from '../../src/protocols/multi-paxos/ballot.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { EpochRun, type EpochRunParts } from '../../src/replica/epoch-run.ts';
import { firstEpoch } from './first-epoch.ts';

const members = ['a', 'b', 'c', 'd', 'e'] as NodeId[];
const [a, b, , d] = members as [NodeId, NodeId, NodeId, NodeId];

test('a follower that has promised a later ballot no longer names the designated leader', () => {
  const [base, reign] = [7 as LogIndex, 0 as Reign];
  const hardState = multiPaxos.foundingHardState({ members, appointed: a, base, reign });
  const protocolState = multiPaxos.start(
    {
      self: b,
      members,
      electionTimeoutMs: [150, 300],
      heartbeatMs: 50,
      appendBytesMax: 1_000,
      appendsInFlightMax: 4,
      uncommittedBytesMax: 1_000,
      seed: 1,
    },
    { hardState, snapshot: { index: base, reign }, entries: [] },
    0,
  );
  const unused = (): void => undefined;
  const run = new EpochRun({
    hasJustBegun: true,
    group: 0,
    epoch: { ...firstEpoch, number: 2, members, base, designatedLeader: a },
    votingRole: 'voter',
    clock: { nowMs: () => 1_000 },
    log: { append: unused },
    protocol: multiPaxos,
    protocolState,
    epochs: {},
    replica: { send: unused, roleChanged: unused, fail: expect.unreachable },
  } as unknown as EpochRunParts);
  expect(run.knownLeader).toBe(a);

  const ballot = ballotOf({ round: 2, ordinal: 3 });
  const message = { type: 'prepare', ballot, fromSlot: base + 1, transferredFrom: 0 };
  run.input({ type: 'receive', from: d, message });
  expect(run.status()).toMatchObject({ reign: 67, leader: undefined });
  expect(run.knownLeader).toBeUndefined();
});
