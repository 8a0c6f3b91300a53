import { expect, test } from 'vitest';
import type { FaultRecord, MigrationRecord, RunResult } from '../../../src/measurement/result.ts';
import { headlineOf } from '../../../src/output/report/headline.ts';
import { sampleRun } from '../../sample-result.ts';

function fault(kind: string, firstAckAfterMs: number | null): FaultRecord {
  return { kind, target: 'a', atMs: 1_000, healedAtMs: 1_500, firstAckAfterMs };
}

const usual = { operations: { ok: 1_000, failed: 0, unknown: 0 }, faults: [fault('leader-kill', 35.2)] };
const back = 'a leader was killed, service was back in 36 ms';
const audit = { acknowledged: 500, lost: 0, doubled: 0, contradicted: 0 };
const { latencyMs } = sampleRun();
const migration: MigrationRecord = {
  newNode: 'new',
  atMs: 300,
  tookMs: 500,
  copies: { total: 30, toNewNode: 6, toOtherNodes: 0 },
  calmLatencyMs: latencyMs,
  movingLatencyMs: latencyMs,
  samples: [],
};

type Case = readonly [changes: readonly Partial<RunResult>[], sentence: string];

const good: readonly Case[] = [
  [[{}], `${back}, and every answer was right`],
  [[{ faults: [] }], 'no server was made to fail, 1,000 requests were served, and every answer was right'],
  [
    [{ faults: [] }, { faults: [] }],
    'in 2 runs no server was made to fail, 2,000 requests were served in all, and every answer was right',
  ],
  [
    [{}, { faults: [fault('leader-kill', 1_210)] }],
    'in each of 2 runs a leader was killed, service was back within 1.3 seconds, and every answer was right',
  ],
  [
    [{ faults: [fault('partition', 250), fault('leader-pause', 180)] }],
    'the network split, a leader froze, service was back within 250 ms, and every answer was right',
  ],
  [
    [{ faults: [fault('region-loss', 250), fault('region-loss:of=eu', 180)] }],
    'a region was lost twice, service was back within 250 ms, and every answer was right',
  ],
  [
    [{}, { faults: [] }],
    'in 2 runs a leader was killed once, service was back in 36 ms, and every answer was right',
  ],
  [
    [{ faults: [fault('follower-kill', 0)] }],
    'a standby server was killed, service went on, and every answer was right',
  ],
  [
    [{ shards: 8 }],
    'a leader was killed, at least part of the service was back in 36 ms, and every answer was right',
  ],
  [[{ reads: 0 }], `${back}, and no wrong answer was seen`],
  [[{ reads: 0, workload: 'kv', audit }], `${back}, nothing was lost, and every answer was right`],
  [[{ reads: 0.001, readLatencyMs: { ...latencyMs, p50: null } }], `${back}, and no wrong answer was seen`],
  [
    [{}, { workload: 'bank' }],
    'in each of 2 runs a leader was killed, service was back within 36 ms, and no wrong answer was seen',
  ],
  [
    [{ ratePerSecond: 2, faults: [fault('leader-kill', 0)] }],
    'a leader was killed, requests were too rare to show a short outage, and every answer was right',
  ],
  [[{ workload: 'bank' }], `${back}, and nothing was lost`],
  [[{ workload: 'lock' }], `${back}, and no lock had two holders`],
  [[{ faults: [], migration }], 'a server was added, 1,000 requests were served, and every answer was right'],
  [
    [{ operations: { ok: 990, failed: 4, unknown: 6 } }],
    `${back}, and every answer was right; 10 of 1,000 requests ended in an error`,
  ],
];

const unchecked: readonly Case[] = [
  [[], 'nothing was run'],
  [[{ verified: null }], `${back}, and it was not verified whether anything was lost`],
  [
    [{ faults: [] }, { verified: null }],
    'in 2 runs a leader was killed once, service was back in 36 ms, and it was not verified in 1 of the runs whether anything was lost',
  ],
  [
    [{ verified: null, consistency: 'eventual', faults: [fault('partition', 0)] }],
    'the network split, at least part of the service went on, and it was not verified whether anything was lost',
  ],
];

const bad: readonly Case[] = [
  [[{ verified: false }], `${back}, and the check found wrong results`],
  [[{ verified: null, audit: { ...audit, doubled: 1 } }], `${back}, and the check found wrong results`],
  [[{ verified: false, audit: { ...audit, lost: 3 } }], `${back}, and 3 confirmed writes were lost`],
  [
    [{}, { faults: [fault('leader-kill', null)] }],
    'in each of 2 runs a leader was killed, service never came back in 1 of the runs, and no wrong answer was seen',
  ],
  [
    [{ errors: { ERR_DISK_FULL: 1 } }],
    'a leader was killed, service stopped for good, and no wrong answer was seen',
  ],
  [
    [{ operations: { ok: 0, failed: 9, unknown: 0 } }],
    'a leader was killed, no request succeeded, and no wrong answer was seen',
  ],
  [
    [{ faults: [], migration: { ...migration, failure: 'timed out' } }],
    'a server was added, 1,000 requests were served, moving data to the new server went wrong, and every answer was right',
  ],
];

const cases = Object.entries({ good, unchecked, bad }).flatMap(([tone, all]) =>
  all.map(([changes, sentence]) => [tone, sentence, changes] as const),
);

test.each(cases)('%s: %s', (tone, sentence, changes) => {
  const runs = changes.map((change) => sampleRun({ ...usual, ...change }));
  expect(headlineOf(runs)).toEqual({
    tone,
    text: `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}.`,
  });
});
