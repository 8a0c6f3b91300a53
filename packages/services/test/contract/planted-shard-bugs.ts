/** The bugs for the tests of shards and of transactions over them. */

import { decodeValue } from '@quorate/core';
import { decodeReplicaMessage } from '../../../consensus/src/format/message-codec.ts';
import { answer } from '../../../consensus/src/replica/clients.ts';
import type { ReplicatedState } from '../../../consensus/src/state/replicated-state.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import type { ShardAccess } from '../../src/transactions/coordinator.ts';
import { doesNothing, onlyWrittenKeys, type PlantedBug, validatesOnly } from './planting.ts';
import * as shards from './shards.ts';
import type { TestCluster } from './test-cluster.ts';
import * as transactions from './transactions.ts';
import * as twoPhase from './two-phase-commit.ts';

const coordinator = 'services/src/transactions/coordinator.ts#Coordinator';
const participant = 'services/src/state/participant.ts#Participant';

/** A replica that a move has left behind keeps its state for a while, and answers reads from it. */
function formerMembersAnswer(cluster: () => TestCluster): Removal[] {
  const leftBehind = new Map<object, ReplicatedState>();
  let lastApplied: ReplicatedState;
  return [
    method('consensus/src/state/replicated-state.ts#ReplicatedState#apply', (apply) => (self, entry) => {
      lastApplied = self;
      return apply.call(self, entry);
    }),
    method('consensus/src/replica/replica.ts#Replica#sealed', (sealed) => (self, next) => {
      if (!next.members.includes(self.status().node)) leftBehind.set(self, lastApplied);
      sealed.call(self, next);
    }),
    method(
      'cluster/src/node/replica-slot.ts#ReplicaSlot#place',
      (place) => (self, placement) => cluster().clock.after(20_000, () => place.call(self, placement)),
    ),
    method('consensus/src/replica/replica.ts#Replica#receive', (receive) => (self, wire, client, from) => {
      const message = decodeReplicaMessage(wire);
      const state = leftBehind.get(self);
      if (message.type !== 'read' || state === undefined) return receive.call(self, wire, client, from);
      const { request } = message;
      const answers = state.query(decodeValue(message.queries) as unknown[]);
      answer({ client, request }, { type: 'answers', request, index: state.appliedIndex, answers });
    }),
  ];
}

export const plantedShardBugs: readonly PlantedBug[] = [
  {
    test: shards.rebalanceUnderLoad,
    bug: 'a former member still answers',
    plant: formerMembersAnswer,
    red: /not linearizable/,
  },
  {
    test: shards.lostNode,
    bug: 'the ring is not asked anew',
    plant: () => [
      method(
        'services/src/shard/placement.ts#PlacementPlan#replicate',
        (replicate) => (self, replicas) => replicate.call(self, replicas, []),
      ),
    ],
    red: /copies are still on the lost node/,
  },
  {
    test: shards.oldMap,
    bug: 'a client asks only the members that it knows',
    plant: () => [
      method(
        'consensus/src/client/leader-view.ts#LeaderView#heard',
        (heard) => (self, status) =>
          status.role !== 'absent' && self.nodes.includes(status.node) && heard.call(self, status),
      ),
    ],
    red: /a shard was not found/,
  },
  {
    test: twoPhase.deadCoordinator,
    bug: 'the decision is told before it is durable',
    plant: () => [
      method(`${coordinator}#decide`, (decide) => async (self, ...given) => {
        decide.call(self, ...given).catch(() => undefined);
        return true;
      }),
    ],
    red: /dead before step 3/,
  },
  {
    test: twoPhase.slowCoordinator,
    bug: 'an abort overwrites a commit',
    plant: () => [
      method(`${participant}#decide`, (decide) => (self, id, commits) => [
        commits,
        decide.call(self, id, commits)[1],
      ]),
    ],
    red: /the commit was overturned/,
  },
  {
    test: twoPhase.slowCoordinator,
    bug: 'a commit overwrites an abort',
    plant: () => [
      method(`${participant}#decide`, (decide) => (self, id, commits) => {
        const [isCommitted, others] = decide.call(self, id, commits);
        return [isCommitted || commits, others];
      }),
    ],
    red: /the abort was overturned/,
  },
  {
    test: twoPhase.latePrepare,
    bug: 'all shards are asked at once',
    plant: () => {
      let number = 0;
      return [
        method(`${coordinator}#prepareAll`, () => async (self, home, others: ShardAccess[], call) => {
          const id = [home.shard, ++number];
          return self.prepare(
            [home, ...others],
            id,
            others.map(({ shard }) => shard),
            call,
          );
        }),
      ];
    },
    red: /after the late prepare/,
  },
  {
    test: twoPhase.noSplit,
    bug: 'a shard decides by timeout',
    plant: () => [
      method(`${participant}#markOverdue`, (markOverdue) => (self) => {
        markOverdue.call(self);
        for (const id of self.unfinished().overdue) self.finish(id, false);
      }),
    ],
    red: /it has decided alone/,
  },
  {
    test: twoPhase.watcherFinishes,
    bug: 'a watcher does not sweep',
    plant: () => [doesNothing('services/src/transactions/recovery.ts#Recovery#keepSweeping')],
    red: /a change did not come/,
  },
  {
    test: transactions.listAppend,
    bug: 'the revisions that were read are not checked',
    plant: () => [validatesOnly(() => ({ keys: [], ranges: [] }))],
    red: /not serializable/,
  },
  {
    test: transactions.shardedBank,
    bug: 'reads ignore locks',
    plant: () => [doesNothing(`${participant}#checkGet`)],
    red: /the sum has changed/,
  },
  {
    test: transactions.shardedWriteSkew,
    bug: 'only the written keys are checked, over shards',
    plant: () => [onlyWrittenKeys],
    red: /two are on leave/,
  },
  {
    test: transactions.shardedPhantoms,
    bug: 'a listed prefix is not locked',
    plant: () => [
      doesNothing(`${participant}#checkList`),
      method('services/src/state/key-locks.ts#KeyLocks#holderOf', () => (self, key) => self.writerOf(key)),
    ],
    red: /the room is booked twice/,
  },
];
