/**
 * What a seed runs. Each choice has its own fork of the seed, so every combination occurs, and a new feature changes no
 * other choice. Tests store the plan with the seed. A plan switches only workloads, faults and public options, so one that
 * names nothing runs the product's defaults.
 */
import { seededRandom } from '@quorate/core';
import { drawWeighted } from '@quorate/simulation/internal';

/** The share of the seeds that have each feature. */
export const featureShares = {
  /** Money moves between durable actors. */
  bank: 1,
  /** The accounts of the bank also use collections. */
  history: 0.3,
  /** The app has actors with migrations, and handlers that fail for a while. */
  catalog: 0.2,
  /** The app's own state machine keeps its state in SQLite. */
  sqlMachine: 0.2,
  /** The app also makes transfers in SQL transactions. */
  sqlBank: 0.2,
  /** Some locks are held for longer than their lease, which makes a seed take longer. */
  longLocks: 0.15,
  /** Several processes repeat calls with idempotency keys. */
  keyedCalls: 0.4,
  /** Several processes read the time in one actor. */
  auctions: 0.4,
  /** In a directory, the app sets this option, which rules out early elections. */
  takeOverLock: 0.3,
  /** On a store, the scratch files fill up or are damaged. */
  scratchFaults: 0.8,
  /** After the faults, a worker with long jobs is killed repeatedly. */
  killedWorkers: 0.2,
};

export const slowWorkWeights = { none: 5, handlers: 1, statements: 1, commands: 1 };

/** Most can go wrong on several machines. */
const wayWeights = { machines: 8, 'one-process': 4, 'shared-directory': 4, etcd: 2, postgres: 3 };

const drillsEverywhere = { crashAnyMember: 1, fillHeap: 1 };
const drillsOfMembers = { ...drillsEverywhere, crowdShards: 1, relyOnReplacement: 1 };
const diskFaults = { slowDisk: 1, fullDisk: 1, deletedDisk: 1 };
const inDirectory = {
  drills: { ...drillsOfMembers, askDeposedLeader: 1 },
  lastingFaults: { none: 3, ...diskFaults },
};
const onStore = { drills: drillsEverywhere, lastingFaults: { none: 1, drift: 1, appMemory: 1 } };

export const weightsByWay = {
  machines: {
    drills: { ...drillsOfMembers, crashAnyMember: 2, outrunFollower: 2 },
    lastingFaults: {
      isolation: 1,
      oneWay: 2,
      drift: 2,
      appMemory: 1,
      blockedPort: 1,
      memory: 1,
      ...diskFaults,
    },
  },
  'one-process': inDirectory,
  'shared-directory': inDirectory,
  etcd: onStore,
  postgres: { ...onStore, drills: { ...drillsEverywhere, loseCommits: 1 } },
};

type Choice<Weights> = Weights extends unknown ? Exclude<keyof Weights, 'none'> : never;

export type Way = keyof typeof wayWeights;
export type Feature = keyof typeof featureShares;
export type SlowWork = Choice<typeof slowWorkWeights>;
export type DiskFault = keyof typeof diskFaults;
export type Drill = Choice<(typeof weightsByWay)[Way]['drills']>;
type LastingFault = Choice<(typeof weightsByWay)[Way]['lastingFaults']>;

export interface Plan {
  readonly way: Way;
  readonly features: readonly Feature[];
  /** Some handlers and statements are slow during the faults, and this kind of work gets a drill before the other. */
  readonly slowWork?: SlowWork | undefined;
  /** Without a drill, the run ends after the operator's procedures. */
  readonly drill?: Drill | undefined;
  /** It follows the drill. */
  readonly lastingFault?: LastingFault | undefined;
}

export function planOf(seed: number): Plan {
  const forkFor = (choice: string) => seededRandom(seed).fork(`plan: ${choice}`);
  const draw = <Name extends string>(choice: string, weights: Partial<Record<Name, number>>): Name =>
    drawWeighted(forkFor(choice), Object.entries(weights) as [Name, number][]);
  const way = draw('way', wayWeights);
  const slowWork = draw('slow work', slowWorkWeights);
  const lastingFault = draw<LastingFault | 'none'>('lasting fault', weightsByWay[way].lastingFaults);
  return {
    way,
    features: (Object.keys(featureShares) as Feature[]).filter((one) =>
      forkFor(one).chance(featureShares[one]),
    ),
    ...(slowWork !== 'none' && { slowWork }),
    drill: draw<Drill>('drill', weightsByWay[way].drills),
    ...(lastingFault !== 'none' && { lastingFault }),
  };
}

export function isStore(way: Way): way is 'etcd' | 'postgres' {
  return way === 'etcd' || way === 'postgres';
}

export function isDiskFault(fault: Plan['lastingFault']): fault is DiskFault {
  return fault !== undefined && fault in diskFaults;
}
