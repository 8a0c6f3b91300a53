import { expect, test } from 'vitest';
import { type LinkFlags, linksOf, placesOf } from '../../src/conditions/latency/link-options.ts';
import { readRoundTrips } from '../../src/conditions/latency/read-latency.ts';
import { electionTimes } from '../../src/conditions/latency/timing-options.ts';
import {
  algorithmToRun,
  type Deployment,
  handsOver,
  mayReadFromLease,
  timeoutsOf,
} from '../../src/conditions/machines.ts';
import { readVariant } from '../../src/conditions/variants/read-variant.ts';

const reads = { algorithm: 'raft', consistency: 'linearizable', nodes: 3 } as const;
const networked = { electionTimeoutMs: [500, 1_000], heartbeatMs: 100 } as const;
const defaultsOf = (deployment: Deployment) =>
  [mayReadFromLease, handsOver, timeoutsOf].map((decide) => decide({ ...reads, ...deployment }));

test.each([
  { linkDelayMs: 1 },
  { jitterMs: 1 },
  { loss: 0.1 },
  { simulated: { syncMs: 1 } },
  { processes: 3 },
])('%j has the defaults of separate machines', (deployment) =>
  expect(defaultsOf(deployment)).toEqual([false, true, networked]),
);

test('one process keeps its own defaults', () => expect(defaultsOf({})).toEqual([true, false, undefined]));

test('distant threads lose their lease unless it is asked for', () => {
  const distant = { ...reads, linkDelayMs: 1 };
  const leased = readVariant('--algorithm', 'raft:lease=on');
  expect(algorithmToRun(distant)).toBe(readVariant('--algorithm', 'raft:lease=off'));
  expect(algorithmToRun({ ...distant, algorithm: leased })).toBe(leased);
  expect(algorithmToRun({ ...distant, consistency: 'lease' })).toBe('raft');
});

test('a heartbeat that was not given fits the election timeout', () => {
  expect(electionTimes({ electionTimeout: [150, 300] }, networked).heartbeatMs).toBe(50);
  expect(electionTimes({ electionTimeout: [900, 1_800] }, networked).heartbeatMs).toBe(100);
});

const roundTrips = readRoundTrips('--round-trips', 'us,2,80;eu,90,4');

test('each direction between two nodes takes half the round trip of their regions', () => {
  const links = linksOf({ roundTrips, regions: ['eu', 'US', 'us'] });
  expect(links).toEqual({
    regions: ['eu', 'us', 'us'],
    linkDelayMs: [
      [0, 45, 45],
      [40, 0, 1],
      [40, 1, 0],
    ],
  });
  expect(placesOf(['us', 'b', 'c', 'eu'], links)).toEqual(['b', 'c', 'a']);
});

test.each<[LinkFlags, string]>([
  [{ regions: ['us'] }, 'only with --round-trips'],
  [{ roundTrips, regions: ['us', 'asia'] }, 'us, eu'],
  [{ roundTrips, latency: 1 }, 'only without --round-trips'],
  [{ roundTrips, nodes: 5 }, 'the region of each node'],
])('links are rejected: %#', (flags, allowed) => expect(() => linksOf(flags)).toThrow(allowed));

test.each(['1,80;80,1', 'us,1,80;US,80,1'])('the round trips %s lack a name for each region', (text) => {
  expect(() => readRoundTrips('--round-trips', text)).toThrow('a name for each region');
});
