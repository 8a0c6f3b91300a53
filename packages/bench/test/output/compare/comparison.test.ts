// @module-tag slow
// @module-tag nightly
import { type Random, seededRandom } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import type { BenchResult, RunResult } from '../../../src/measurement/result.ts';
import { type Comparison, compareResults, isNoWorse } from '../../../src/output/compare/comparison.ts';
import { comparisonText } from '../../../src/output/terminal/comparison-text.ts';
import { sampleResult, sampleRun } from '../../sample-result.ts';
import { unwrapped, wideLines } from '../../terminal-text.ts';

type Noise = (random: Random) => number;

const normal: Noise = (random) =>
  1 + 0.03 * Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());
const skewed: Noise = (random) => 1 - 0.1 * Math.log(1 - random.next());
const disturbed: Noise = (random) => normal(random) * (random.chance(0.1) ? 2 : 1);

function noisyRuns(count: number, random: Random, noise: Noise, rate = 30_000): RunResult[] {
  const around = (value: number): number => value * noise(random);
  return Array.from({ length: count }, () =>
    sampleRun({
      throughputPerSecond: around(rate),
      cpuMicrosecondsPerOperation: around(20),
      latencyMs: { p50: around(1), p90: around(2), p99: around(7), p999: around(30), max: 99 },
      durationSeconds: 10.01,
      timeline: Array.from({ length: 11 }, (_, second) => ({
        second,
        ok: second === 10 ? 3 : around(rate),
        p50Ms: around(1),
        p99Ms: around(7),
      })),
    }),
  );
}

function compared(
  a: readonly RunResult[],
  b: readonly RunResult[],
  ofB: Partial<BenchResult> = {},
): Comparison {
  return compareResults(
    { ...sampleResult({ runs: a }), file: 'a.json' },
    { ...sampleResult({ runs: b, ...ofB }), file: 'b.json' },
  );
}

const changesOf = ({ pairs }: Comparison) =>
  pairs.flatMap(({ figures }) => figures.map(({ change }) => change));

describe('seeded samples', () => {
  test.each([
    ['normal', 5, 5, normal],
    ['normal', 2, 10, normal],
    ['normal', 1, 5, normal],
    ['skewed', 3, 3, skewed],
    ['disturbed', 5, 5, disturbed],
  ])('of one %s distribution, %d against %d, are rarely called changed', (_, inA, inB, noise) => {
    const random = seededRandom(1);
    const alarms = Array.from({ length: 200 }, () =>
      changesOf(compared(noisyRuns(inA, random, noise), noisyRuns(inB, random, noise))),
    ).filter((changes) => changes.some((change) => change !== 'within noise'));
    // Ten are expected at 5 %, and more than 16 in one of forty seeds.
    expect(alarms.length).toBeLessThanOrEqual(16);
  });

  test.each([
    [0.88, 'worse'],
    [1.12, 'better'],
  ])('with %d times the throughput and 3 percent of noise are nearly always called %s', (factor, change) => {
    const random = seededRandom(2);
    const found = Array.from({ length: 100 }, () =>
      compared(noisyRuns(5, random, normal), noisyRuns(5, random, normal, 30_000 * factor)),
    ).filter((comparison) => changesOf(comparison)[0] === change);
    expect(found.length).toBeGreaterThanOrEqual(90);
    if (change === 'worse') expect(found.filter(isNoWorse)).toEqual([]);
  });
});

const thrice = (changes: Partial<RunResult> = {}): RunResult[] => [1, 2, 3].map(() => sampleRun(changes));

test('more CPU time is worse', () => {
  const comparison = compared(thrice(), thrice({ cpuMicrosecondsPerOperation: 30 }));
  expect(changesOf(comparison)).toEqual([...Array(5).fill('within noise'), 'worse', 'within noise']);
});

test.each([
  [2_000, 'worse'],
  [null, 'worse'],
  [0, 'better'],
])('a gap of %s ms after a fault is %s than one of 287', (firstAckAfterMs, change) => {
  const faults = sampleRun().faults.map((fault) => ({ ...fault, firstAckAfterMs }));
  const [pair] = compared(thrice(), thrice({ faults })).pairs;
  expect(pair?.figures.at(-1)).toMatchObject({ figure: 'gapMs', change });
});

test('runs without a fault have no gap to compare', () => {
  expect(changesOf(compared(thrice({ faults: [] }), thrice({ faults: [] })))).toHaveLength(6);
});

test('a swept time finds its partner, however that was typed', () => {
  const lasting = (...texts: string[]) => texts.map((duration) => sampleRun({ swept: { duration } }));
  const namesWith = (runs: RunResult[], ofB: Partial<BenchResult> = {}) =>
    compared(lasting('1s', '10s'), runs, ofB).pairs.map(({ name }) => name);
  expect(namesWith(lasting('1000ms', '2s'))).toEqual(['raft, duration 1s']);
  expect(namesWith([sampleRun()])).toEqual(['raft, duration 10s']);
  expect(namesWith([sampleRun()], { commandLine: 'run --duration 1.0s' })).toEqual(['raft, duration 1s']);
  expect(compared(lasting('1s'), [sampleRun()]).pairs).toHaveLength(1);
});

test('other timeouts, and a warm-up that only one side tells, are said', () => {
  const timeouts = { electionTimeoutMs: [500, 900], heartbeatMs: 50, operationTimeoutMs: 5 } as const;
  expect(compared(thrice(), thrice({ warmUpSeconds: 1.5 }), { timeouts }).caveats).toEqual(
    expect.arrayContaining([
      expect.stringContaining('the timeouts differ (election, operation)'),
      expect.stringContaining('A does not say its warm-up'),
    ]),
  );
});

test('a lease on only one side is said, unless the other side does not tell', () => {
  const isSaid = (ofB: Partial<RunResult>) =>
    compared(thrice({ leaseReads: true }), thrice(ofB))
      .caveats.join()
      .includes('lease');
  expect([{ leaseReads: false }, { leaseReads: true }, {}].map(isSaid)).toEqual([true, false, false]);
});

test('single runs give a hint from their whole seconds, and no verdict', () => {
  const random = seededRandom(3);
  const comparison = compared(noisyRuns(1, random, normal), noisyRuns(1, random, normal, 20_000));
  expect(changesOf(comparison)).toEqual(['maybe worse', ...Array(6).fill('too few runs')]);
  expect(isNoWorse(comparison)).toBe(true);
  expect(comparison.caveats.join()).toMatch(/understate.*--repeat/);
});

test('runs are paired by their conditions in any order, and the others are listed', () => {
  const [small, large] = [sampleRun(), sampleRun({ payloadBytes: 1_024, throughputPerSecond: 5 })];
  const comparison = compared(
    [small, large, sampleRun({ algorithm: 'multi-paxos' })],
    [sampleRun({ payloadBytes: 64 }), large, small],
  );
  expect(comparison).toMatchObject({ onlyInA: ['multi-paxos, payload 16'], onlyInB: ['raft, payload 64'] });
  expect(comparison.pairs.map(({ name, figures }) => [name, figures[0]?.ratio])).toEqual([
    ['raft, payload 16', 1],
    ['raft, payload 1024', 1],
  ]);
});

test('two algorithms are partners if each result has only one', () => {
  expect(compared(thrice(), thrice({ algorithm: 'multi-paxos' })).pairs).toMatchObject([
    { name: 'raft → multi-paxos' },
  ]);
});

test('Raft is the partner of each accept quorum, and delayed links are a condition', () => {
  const quorums = [2, 3].flatMap((acceptQuorum) => thrice({ algorithm: 'multi-paxos', acceptQuorum }));
  const namesOf = ({ pairs }: Comparison) => pairs.map(({ name }) => name);
  const names = ['multi-paxos, accept quorum 2', 'multi-paxos, accept quorum 3'];
  expect(namesOf(compared(thrice(), quorums))).toEqual(names.map((name) => `raft → ${name}`));
  expect(namesOf(compared(quorums, quorums))).toEqual(names);
  expect(() => compared(thrice(), thrice({ linkDelayMs: 20 }))).toThrow(/differ in latency$/);
});

test('a cost is compared if both sides have it, and a higher one is no regression', () => {
  const cost = { operations: 100, messages: 4, bytes: 300, syncs: null };
  const comparison = compared(thrice({ cost }), thrice({ cost: { ...cost, messages: 6 } }));
  expect(changesOf(comparison).slice(7)).toEqual(['higher', 'within noise']);
  expect(isNoWorse(comparison)).toBe(true);
  expect(changesOf(compared(thrice({ cost }), thrice()))).toHaveLength(7);
});

test('results without any partners are refused with the reason', () => {
  expect(() => compared(thrice(), thrice({ recorded: false, nodes: 5 }))).toThrow(/differ in nodes, history/);
});

test.each([
  [{ verified: false }, 'raft: a run failed its check'],
  [
    { throughputPerSecond: 0, operations: { ok: 0, failed: 9, unknown: 0 } },
    'raft: a run acknowledged nothing',
  ],
  [{ errors: { ERR_DISK_FULL: 9 } }, 'raft: a run lost its quorum for good'],
  [{ verified: false, clients: 7 }, 'raft, clients 7: a run failed its check'],
])('a run of B with %j is a failure', (changes, failure) => {
  const comparison = compared(thrice(), [sampleRun(), sampleRun(changes)]);
  expect(comparison.failures).toEqual([failure]);
  expect(isNoWorse(comparison)).toBe(false);
});

test('the text says that the machines differ, fits, and passes no control character on', () => {
  const machine = { ...sampleResult().machine, cpu: 'Other\u001b[2J', cores: 64 };
  const text = comparisonText(compared(thrice(), thrice({ throughputPerSecond: 12_345_678 }), { machine }));
  expect(unwrapped(text)).toContain('the machines differ (CPU, cores)');
  expect(text).toMatch(/ok\/s .* 30,554 .* 12,345,678 .* ×404 .* better/);
  expect(text).not.toContain('\u001b');
  expect(wideLines(text)).toEqual([]);
});
