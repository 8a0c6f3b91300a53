/** For each test of the contract, a bug that has to turn it red. Methods are replaced: the product has no hooks for this. */
import { once } from 'node:events';
import { clockRateRatioMax, NotYet } from '@quorate/consensus';
import { CodedError, type Timer } from '@quorate/core';
import { stampsByWallClock } from '../../../simulation/test/guards/lease-time.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { commandKind } from '../../src/format/message.ts';
import type { LockTable } from '../../src/state/lock-table.ts';
import { openServicesGroup } from './counting-machine.ts';
import * as keys from './keys.ts';
import * as leases from './leases.ts';
import * as locks from './locks.ts';
import * as names from './names.ts';
import { plantedSetBugs } from './planted-set-bugs.ts';
import { plantedShardBugs } from './planted-shard-bugs.ts';
import { plantedStarvationBugs } from './planted-starvation-bugs.ts';
import { doesNothing, onlyWrittenKeys, type PlantedBug, validatesOnly } from './planting.ts';
import type { TestCluster } from './test-cluster.ts';
import * as transactions from './transactions.ts';

const kv = 'services/src/kv/kv.ts#Kv';
const state = 'services/src/state/services-state.ts#ServicesState';
const lockTable = 'services/src/state/lock-table.ts#LockTable';
const certainForMs = 'services/src/lease/lease-keeper.ts#LeaseKeeper#certainForMs';

const noWakeEntries = doesNothing('consensus/src/replica/proposals.ts#Proposals#proposeWake');

const requestsOf = (table: LockTable) => [...table.rows()].filter((row) => row[0] === 'request');

const anyToken = (table: LockTable) => requestsOf(table).find(([, , , , token]) => token !== 0)?.[4];

const anyTokenWillDo = method(
  `${lockTable}#heldWith`,
  (heldWith) => (self) => heldWith.call(self, anyToken(self)),
);

/** The leader sets a timer at each renewal, and when that fires it has the lease revoked by whoever leads then. */
function leaderEndsLeases(cluster: () => TestCluster): Removal[] {
  const timers = new Map<object, Timer>();
  let ttlMs = 0;
  let position = 0;
  const revoke = async (lease: number) =>
    (await openServicesGroup(cluster().addClient())).propose([commandKind.revoke, lease]);
  return [
    method(`${state}#apply`, (apply) => (self, command, context) => {
      const result = apply.call(self, command, context);
      const [kind, given] = command;
      if (kind === commandKind.grant) ttlMs = given;
      else if (kind !== commandKind.renew) return result;
      timers.get(self)?.cancel();
      // The leader is the first to apply an entry.
      if (context.position > position)
        timers.set(
          self,
          cluster().clock.after(ttlMs, () => void revoke(result ?? given)),
        );
      position = Math.max(position, context.position);
      return result;
    }),
  ];
}

function newLeaderEndsLeases(): Removal[] {
  let isNewLeader = false;
  return [
    method('consensus/src/state/lease-time.ts#LeaseTime#apply', (apply) => (self, stamp) => {
      isNewLeader = stamp.reign > self.reign;
      apply.call(self, stamp);
    }),
    method(`${state}#wakeAtMs`, (wakeAtMs) => (self) => (isNewLeader ? 0 : wakeAtMs.call(self))),
    method('services/src/state/lease-table.ts#LeaseTable#due', (due) => (self) => {
      if (!isNewLeader) return due.call(self);
      isNewLeader = false;
      return [...self.rows()].map(([lease]) => lease);
    }),
  ];
}

export const plantedBugs: readonly PlantedBug[] = [
  {
    test: keys.linearizable,
    bug: 'the client checks ifRevision',
    plant: () => [
      method(`${kv}#put`, (put) => async (self, key, value, { ifRevision, ...options }) => {
        if (ifRevision !== undefined && ifRevision !== ((await self.get(key, options))?.revision ?? 0))
          throw new CodedError('ERR_CONFLICT', 'another revision', {});
        return put.call(self, key, value, options);
      }),
    ],
    red: /not linearizable/,
  },
  {
    test: keys.watchersAgree,
    bug: 'a watch resumes at its cursor, not after it',
    plant: () => [
      method(
        `${kv}#watch`,
        (watch) =>
          (self, prefix, { from }) =>
            watch.call(self, prefix, { from: from && String(from - 1) }),
      ),
    ],
    red: /change 17 was .*, and the watcher got/,
  },
  {
    test: keys.longWatch,
    bug: 'a new leader goes on from its own last change',
    plant: () => {
      const asked = new Set<object>();
      return [
        method(
          'services/src/state/history.ts#History#changesOf',
          (changesOf) => (self, selector, position, bytesMax) => {
            const [prefix] = selector;
            if (asked.has(self) || position === self.startFor(prefix) || position === 0)
              return changesOf.call(self, selector, position, bytesMax);
            const isFirstLeader = asked.add(self).size === 1;
            return { rows: [], through: isFirstLeader ? position : self.startFor(prefix) };
          },
        ),
      ];
    },
    red: /change \d{5} was .*, and the watcher got/,
  },
  {
    test: keys.compactedAtDelete,
    bug: 'the floor of the history is off by one',
    plant: () => [
      method(
        'services/src/state/history.ts#History#changesOf',
        (changesOf) => (self, selector, position, bytesMax) => {
          const answer = changesOf.call(self, selector, position, bytesMax);
          return answer.refused ? changesOf.call(self, selector, position + 1, bytesMax) : answer;
        },
      ),
    ],
    red: /the delete was skipped/,
  },
  {
    test: keys.getSeesChange,
    bug: 'the session does not learn how far the watch is',
    plant: (cluster) => [
      method(
        'services/src/client/service-group.ts#ServiceGroup#waitTogether',
        () =>
          async (_, query, { signal }) => {
            const apart = await openServicesGroup(cluster().addClient());
            return apart.query(query, { wait: true, signal });
          },
      ),
    ],
    red: /a get is older than the change/,
  },
  {
    test: leases.outlivesLeaders,
    bug: 'entries are stamped by the wall clock',
    // Without the invariant of the simulation, which would notice it before the test does.
    plant: () => [
      stampsByWallClock,
      doesNothing('simulation/src/workload/lease-time-watch.ts#LeaseTimeWatch#observeState'),
    ],
    red: /a lease that was renewed has ended/,
  },
  {
    test: leases.deadHolder,
    bug: 'only commands end leases',
    plant: () => [noWakeEntries],
    red: /the lease did not end/,
  },
  {
    test: leases.idleGroups,
    bug: 'only half of the idle time counts',
    plant: () => [
      method(
        'consensus/src/state/lease-time.ts#LeaseTime#apply',
        (apply) => (self, stamp) => apply.call(self, { ...stamp, timeMs: Math.floor(stamp.timeMs / 2) }),
      ),
    ],
    red: /it ended late/,
  },
  {
    test: leases.deposedLeader,
    bug: 'the leader decides that a lease ends',
    plant: leaderEndsLeases,
    red: /a lease that was renewed has ended/,
  },
  {
    test: leases.holderGivesUpFirst,
    bug: 'the holder allows for no drift of clocks',
    plant: () => [
      method(certainForMs, (original) => (self) => original.call(self, 2_000 * (clockRateRatioMax - 1))),
    ],
    red: /the lease ended before its signal aborted/,
  },
  {
    test: transactions.bank,
    bug: 'no read is validated',
    plant: () => [validatesOnly(() => ({ keys: [], ranges: [] }))],
    red: /the sum has changed/,
  },
  {
    test: transactions.writeSkew,
    bug: 'only the written keys are validated',
    plant: () => [onlyWrittenKeys],
    red: /two are on leave/,
  },
  {
    test: transactions.phantoms,
    bug: 'a listing that found nothing is not validated',
    plant: () => [
      validatesOnly((reads) => ({ ...reads, ranges: reads.ranges.filter(([, , , count]) => count > 0) })),
    ],
    red: /the room is booked twice/,
  },
  {
    test: locks.pausedHolder,
    bug: 'a write does not check the token',
    plant: () => [anyTokenWillDo],
    red: /a write with the old token: expected 'done'/,
  },
  {
    test: locks.expiredWaiter,
    bug: 'a waiter is granted though its lease has ended',
    plant: () => [
      method(`${lockTable}#leasesEnded`, () => (self, ended) => {
        for (const [, lease, number, , token] of requestsOf(self))
          if (ended.includes(lease) && token !== 0) self.release(lease, number);
      }),
    ],
    red: /the next waiter was not granted/,
  },
  {
    test: locks.lostReply,
    bug: 'each attempt of an acquire has a new number',
    plant: () => [
      method(`${lockTable}#acquire`, (acquire) => (self, lease, number, wish) => {
        const isRepeated = requestsOf(self).some((row) => row[1] === lease && row[2] === number);
        return acquire.call(self, lease, isRepeated ? number + 1 : number, wish);
      }),
    ],
    red: /an orphan holds the lock/,
  },
  {
    test: locks.oneWakeUp,
    bug: 'waiters are notified by the name of the lock',
    plant: () => [
      method(`${lockTable}#grantsAfter`, (grantsAfter) => (self, lease, token) => {
        const answer = grantsAfter.call(self, lease, token);
        return answer instanceof NotYet ? new NotYet('holders/invoices') : answer;
      }),
    ],
    red: /releases cost 200, 199, 198/,
  },
  {
    test: locks.writerNotStarved,
    bug: 'readers overtake the queue',
    plant: () => [
      method(`${lockTable}#acquire`, (acquire) => (self, lease, number, wish) => {
        if (wish.mode !== 'shared' || self.heldWith(anyToken(self))?.mode !== 'shared')
          return acquire.call(self, lease, number, wish);
        const token = 1_000 * lease + number;
        self.add(['request', lease, number, wish, token]);
        return token;
      }),
    ],
    red: /granted out of turn: expected \[ 'reader'/,
  },
  {
    test: locks.abortedAcquire,
    bug: 'an abort only rejects the promise',
    plant: () => [
      method(
        'services/src/lock/locks.ts#Locks#acquire',
        (acquire) =>
          (self, name, { signal, ...options } = {}) => {
            const granted = acquire.call(self, name, options);
            if (signal === undefined) return granted;
            return Promise.race([
              granted,
              once(signal, 'abort').then(() => Promise.reject(new CodedError('ERR_ABORTED', 'aborted', {}))),
            ]);
          },
      ),
    ],
    red: /an orphan holds the lock/,
  },
  {
    test: locks.tokensGrow,
    bug: 'the leader counts the tokens',
    plant: () => {
      const counts = new Map<object, number>();
      return [
        method(`${lockTable}#acquire`, (acquire) => (self, ...request) => {
          acquire.call(self, ...request);
          // So the client asks the leader for its token.
          return 0;
        }),
        method(`${lockTable}#grantsAfter`, (grantsAfter) => (self, lease) => {
          const answer = grantsAfter.call(self, lease, 0);
          const counted = () => counts.set(self, (counts.get(self) ?? 0) + 1).get(self);
          return answer instanceof NotYet ? answer : [answer[0], answer[0].map(counted)];
        }),
      ];
    },
    red: /a token did not grow/,
  },
  {
    test: locks.exclusion,
    bug: 'a holder trusts its lease for too long',
    plant: () => [method(certainForMs, (original) => (self) => original.call(self, 20_000))],
    red: /two hold the lock/,
  },
  {
    test: names.failover,
    bug: 'the lock is free before the ephemeral file is gone',
    plant: () => [
      method(`${state}#apply`, (apply) => (self, command, context) => {
        const [kind, path, contents] = command;
        if (kind !== commandKind.writeNode) return apply.call(self, command, context);
        const lease = apply.call(self, [commandKind.grant, 2_500], context);
        return apply.call(self, [kind, path, contents, { lease }], context);
      }),
    ],
    red: /the address of the dead primary/,
  },
  {
    test: names.formerSequencer,
    bug: 'the token of a sequencer is not compared',
    plant: () => [anyTokenWillDo],
    red: /the former sequencer: expected true/,
  },
  {
    test: names.gracePeriod,
    bug: 'a new leader knows no sessions',
    plant: newLeaderEndsLeases,
    red: /under the new leader: expected 'expired'/,
  },
  {
    test: names.lockDelay,
    bug: 'the lock-delay never holds',
    plant: () => [
      method(
        `${lockTable}#leasesEnded`,
        (leasesEnded) => (self, ended) => leasesEnded.call(self, ended, 'revoked'),
      ),
    ],
    red: /not delayed after an expiry/,
  },
  {
    test: names.lockDelay,
    bug: 'the lock-delay always holds',
    plant: () => [
      method(`${lockTable}#release`, () => (self, lease) => self.leasesEnded([lease], 'expired')),
    ],
    red: /delayed after a release/,
  },
  ...plantedShardBugs,
  ...plantedSetBugs,
  ...plantedStarvationBugs,
];
