import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { readFaults, type Scene } from '../../../src/conditions/faults/faults.ts';
import { scheduleFaults } from '../../../src/conditions/faults/inject.ts';
import { LoadMeter } from '../../../src/measurement/load-meter.ts';
import { ManualClock } from '../../manual-clock.ts';

/** Strikes five nodes, and keeps track of those that are delayed or paused. */
async function strike(text: string) {
  const [clock, ended, slow] = [new ManualClock(), new AbortController(), new Set<string>()];
  const cluster = { leader: 'a' };
  const unused = () => Promise.reject(new Error('a slow fault stops nothing'));
  const scene: Scene = {
    faults: {
      ...{ kill: unused, restart: unused, partition: unused, heal: unused },
      pause: async (node) => void slow.add(node),
      resume: async (node) => void slow.delete(node),
      delaySending: async (node, ms) => void (ms > 0 ? slow.add(node) : slow.delete(node)),
    },
    leader: 'a',
    followers: ['b', 'c', 'd', 'e'],
    isDurable: true,
    random: seededRandom(1),
    clock,
    signal: ended.signal,
    currentLeader: () => cluster.leader,
  };
  const struck = await readFaults(text)[0]?.strike(scene);
  const slowAfter = async (ms: number): Promise<string> => {
    await clock.advanceTo(clock.nowMs() + ms);
    return [...slow].sort().join('');
  };
  return { cluster, ended, slowAfter, mend: struck?.mend };
}

test.each(['any', 'leader'])(
  'an attack on=%s delays another minority every 5 s, until it is mended',
  async (on) => {
    const { cluster, slowAfter, mend } = await strike(`delay-attack:on=${on}`);
    const withLeader = new Set<boolean>();
    for (const leader of 'aaaaaaaaaabcdeeeeeeeeeee') {
      const before = await slowAfter(4_999);
      cluster.leader = leader;
      const now = await slowAfter(1);
      expect(now).toHaveLength(2);
      expect(now).not.toBe(before);
      withLeader.add(now.includes(leader));
    }
    expect(withLeader.has(false)).toBe(on === 'any');
    await mend?.();
    expect(await slowAfter(10_000)).toBe('');
  },
);

test.each([
  ['leader', 'a'],
  ['every-leader', 'c'],
  ['all', 'abcde'],
])('after c has succeeded a, on=%s slows %s', async (on, expected) => {
  const { cluster, slowAfter } = await strike(`slow-links:on=${on}`);
  cluster.leader = 'c';
  expect(await slowAfter(100)).toBe(expected);
});

test('a throttled node runs for its part of each period, and freely once the load has ended', async () => {
  const { ended, slowAfter } = await strike('slow-process:runs=20ms:of=50ms');
  expect([await slowAfter(29), await slowAfter(2), await slowAfter(18), await slowAfter(2)]).toEqual([
    'a',
    '',
    '',
    'a',
  ]);
  ended.abort();
  expect([await slowAfter(1), await slowAfter(50)]).toEqual(['', '']);
});

test('a fault with a duration of its own ends within its part of the run', () => {
  const [scheduled] = scheduleFaults(readFaults('slow-disk:for=9s'), 10_000, {
    periodMs: 5_000,
    random: seededRandom(1),
  });
  expect(scheduled).toMatchObject({
    lastsMs: 9_000,
    strikeAtMs: expect.toSatisfy((ms) => ms >= 500 && ms < 800),
  });
});

test('an operation that outlasts a fault counts for its latency, but not for its throughput', () => {
  const meter = new LoadMeter();
  meter.begin(0);
  const period = meter.beginPeriod(100);
  meter.record('ok', 90, 101);
  meter.record('failed', 110, 120);
  period.end(600);
  meter.record('ok', 599, 601);
  meter.record('ok', 599, 601);
  meter.record('ok', 601, 700);
  expect(meter.end(1_000).periods).toEqual([
    {
      operations: { ok: 2, failed: 1, unknown: 0 },
      throughputPerSecond: 2,
      p50Ms: 2,
      p99Ms: null,
      amongFailed: ['p99Ms'],
      writes: { p50Ms: 2, p99Ms: null, amongFailed: ['p99Ms'] },
    },
  ]);
});

test.each([
  ['slow-links:delay=1s', 'the keys by, on, for'],
  ['slow-links:by=100', 'a duration such as'],
  ['slow-links:by=1s:by=2s', 'each key once'],
  ['slow-disk:on=b', 'leader, follower, all, every-leader'],
  ['slow-process:runs=100ms', 'from 101ms'],
  ['delay-attack:on=all', 'any, leader'],
  ['leader-kill:by=1s', 'without settings'],
  ['slow-link', 'slow-links, slow-disk'],
])('%s is rejected with what is allowed', (text, allowed) => {
  expect(() => readFaults(text)).toThrow(allowed);
});
