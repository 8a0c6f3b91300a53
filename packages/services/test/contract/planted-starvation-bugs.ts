/** The bugs for the tests of starvation. */
import { method } from '../../../simulation/test/guards/removal.ts';
import { commandKind } from '../../src/format/message.ts';
import { inBoth } from './planted-set-bugs.ts';
import { doesNothing, type PlantedBug } from './planting.ts';
import * as starvation from './starvation.ts';

const claims = 'services/src/state/fairness/claims.ts#Claims';
const priority = 'services/src/transactions/priority.ts#Priority';
const snapshot = 'services/src/transactions/snapshot.ts#Snapshot';

export const plantedStarvationBugs: readonly PlantedBug[] = [
  {
    test: starvation.oneMoment,
    bug: 'a snapshot is not used',
    plant: () => [method(`${snapshot}#recorder`, () => (_, source) => source)],
    red: /the reader keeps losing/,
  },
  {
    test: starvation.shardedOneMoment,
    bug: 'a read that the snapshot lacks is not validated',
    plant: () => [
      method(`${snapshot}#read`, (read) => (self, wanted, ask) => {
        return wanted.name === 'cyd' ? ask() : read.call(self, wanted, ask);
      }),
    ],
    red: /the sum is of two moments/,
  },
  {
    test: starvation.loserWins,
    bug: 'claims hold back no write',
    plant: () => [doesNothing(`${claims}#checkWrite`)],
    red: /it keeps losing/,
  },
  {
    test: starvation.shardedLoserWins,
    bug: 'only the keys of the last attempt are claimed',
    plant: () => [method(`${priority}#read`, () => (_, __, ask) => ask())],
    red: /it keeps losing/,
  },
  ...inBoth([starvation.putPassesQueue, starvation.shardedPutPassesQueue], {
    bug: 'a put that has waited is as young as a new one',
    plant: () => [
      method(
        'services/src/state/services-state.ts#ServicesState#apply',
        (apply) => (self, command, context) => {
          const isPut = command[0] === commandKind.asClaimant && command[2][0] === commandKind.put;
          return apply.call(self, isPut ? [command[0], [2 ** 52, 0], command[2]] : command, context);
        },
      ),
    ],
    red: /the put has starved/,
  }),
  {
    test: starvation.claimsEnd,
    bug: 'a claim does not lapse',
    plant: () => [
      method(
        `${claims}#add`,
        (add) =>
          (self, [claimant, footprint]) =>
            add.call(self, [claimant, footprint, 2 ** 40]),
      ),
    ],
    red: /a claim blocks its key/,
  },
  {
    test: starvation.shardedClaimsEnd,
    bug: 'a function that hangs keeps its claims',
    plant: () => [
      method(`${priority}#claim`, (claim) => (self, accessed) => claim.call(self, accessed, 2 ** 30)),
    ],
    red: /a claim blocks its key/,
  },
  ...inBoth([starvation.deadWaiters, starvation.shardedDeadWaiters], {
    bug: 'the waiters are not called',
    plant: () => [doesNothing('services/src/state/fairness/roll-call.ts#RollCall#call')],
    red: /a dead waiter has the lock/,
  }),
];
