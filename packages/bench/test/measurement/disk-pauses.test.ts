import { observerOf } from '@quorate/cluster/monitoring/observer';
import { defineStateMachine } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { collectSlowSyncs, type SlowSync, withDiskPauses } from '../../src/measurement/disk-pauses.ts';
import { headlineOf } from '../../src/output/report/headline.ts';
import { renderReport } from '../../src/output/report/page.ts';
import { resultText, summaryText } from '../../src/output/terminal/run-text.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';

const stateMachine = new URL('simulated:machine');
const definition = defineStateMachine({ version: 1 }, () => ({
  apply: () => null,
  query: () => null,
  snapshot: () => null,
  restore: () => undefined,
}));
const outages = [
  { atMs: 1_000, durationMs: 90 },
  { atMs: 3_000, durationMs: 250 },
];
const fault = {
  kind: 'leader-kill',
  target: 'a',
  atMs: 1_000,
  healedAtMs: 2_000,
  firstAckAfterMs: 90,
  outages,
};
const sync = (node: string, fromMs: number, toMs: number): SlowSync => ({ node, fromMs, toMs });
const runWith = (...syncs: SlowSync[]) => sampleRun(withDiskPauses([fault], syncs));
const [first, later] = [sync('b', 1_020, 1_085), sync('a', 3_005, 3_245)];
const blamed = 'was back within 250 ms of each interruption, and';

test.each([
  ['a later pause', [later], 'was back in 90 ms, a pause of the disk caused an outage of 250 ms, and'],
  [
    'a pause in the failover',
    [first],
    'within 250 ms unless the disk paused, a pause of the disk caused an outage of 90 ms',
  ],
  ['both', [first, later], 'service came back, pauses of the disk caused outages of up to 250 ms'],
  ['a slow sync at another time', [sync('b', 2_500, 2_900)], blamed],
  ['a sync that covers little of the outage', [sync('b', 3_000, 3_100)], blamed],
  ['a sync of the frozen target', [sync('a', 999, 2_001)], blamed],
])('the headline after %s', (_, syncs, words) => {
  expect(headlineOf([runWith(...syncs)]).text).toContain(words);
});

test('every output marks the outage and names the slowest sync', () => {
  const result = sampleResult({ runs: [runWith(later, sync('a', 999, 2_001))] });
  for (const text of [resultText(result), summaryText(result), renderReport(result)]) {
    const plain = text.replaceAll(/<\/?span[^>]*>/g, '').replaceAll(/\s+/g, ' ');
    expect(plain).toContain('250 ms (disk)');
    expect(plain).toContain('the slowest sync took 240 ms');
  }
});

test('each slow sync of a long run is collected once, with its time', async () => {
  const world = new World({ seed: 1 });
  const disk = { writeMs: [0, 0], datasyncMs: [30, 30], slowRate: 0 } as const;
  const process = world.machine('a', disk).spawn({ modules: { [stateMachine.href]: definition } });
  const script = async () => {
    const cluster = await process.start({ nodes: 1, storage: { directory: '/data' }, stateMachine });
    await cluster.propose(0);
    await world.sleep(2_000);
    const syncCount = async () => (await cluster.metrics()).nodes['a']?.syncs.total ?? 0;
    const [before, ended, beganMs] = [await syncCount(), new AbortController(), world.time.nowMs];
    const collecting = collectSlowSyncs(observerOf(cluster), cluster.clock, ended.signal);
    // These are more than a node keeps.
    for (let count = 0; count < 100; count++) await cluster.propose(count);
    const lastMs = world.time.nowMs - beganMs;
    ended.abort();
    const syncs = await collecting;
    expect(syncs).toHaveLength((await syncCount()) - before);
    expect(syncs.at(-1)?.fromMs).toBeCloseTo(lastMs - 30, -1);
  };
  await world.complete('the script', script()).finally(() => world.end());
});
