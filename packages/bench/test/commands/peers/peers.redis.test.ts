/** Needs `redis-server` (Debian: `apt install redis-server`). `npm run test:redis` runs it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bullmq } from '../../../dist/commands/peers/jobs/bullmq.js';
import type { PeersResult } from '../../../src/commands/peers/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

const line = 'peers --workload jobs --algorithm raft --clients 8 --duration 500ms --warm-up 100ms';

test('both systems enqueue and complete jobs, and each row has the median of its runs', async () => {
  const { exit, stdout, result } = await startBench<PeersResult>(`${line} --repeat 3`).ended;
  expect(exit).toEqual(cleanExit);
  expect(stdout).toMatch(/BullMQ \S+ acknowledges after fdatasync on one Redis server/);
  const rows = result?.jobRows ?? [];
  expect(rows.map(({ system, operation }) => `${system.split(' ')[0]} ${operation}`)).toEqual([
    'Quorate enqueue',
    'BullMQ enqueue',
    'Quorate complete',
    'BullMQ complete',
  ]);
  for (const row of rows) {
    const rates = 'runs' in row ? row.runs.map(({ perSecond }) => perSecond).sort((a, b) => a - b) : [];
    expect([rates.length, Math.min(...rates) > 0]).toEqual([3, true]);
    expect(row).toHaveProperty('perSecond', rates[1]);
  }
});

test('waiting jobs all run at once in both systems, and their memory is reported', async () => {
  const waiting = line.replace('jobs', 'waiting-jobs');
  const { exit, result } = await startBench<PeersResult>(`${waiting} --repeat 1`).ended;
  expect(exit).toEqual(cleanExit);
  const perSecond = expect.toSatisfy((rate: number) => rate > 0 && rate < 8.1);
  const row = { operation: 'wait', atOnce: 8, addedBytes: expect.any(Number), perSecond };
  expect(result?.jobRows).toMatchObject([row, row]);
});

test('keys in Redis pass the same check, and it has no row for locks', async () => {
  const keys =
    'peers --algorithm raft --peer redis --clients 16 --keys 4 --cas 0.3 --duration 500ms --warm-up 100ms';
  const { exit, stdout, result } = await startBench<PeersResult>(`${keys} --repeat 2 --cold`).ended;
  expect(exit).toEqual(cleanExit);
  expect(stdout).toContain('synced on 1 of 1');
  expect(stdout).toContain('cold');
  const cold = { throughputPerSecond: expect.any(Number) };
  const good = { verified: true, cold, throughputsPerSecond: [expect.any(Number), expect.any(Number)] };
  expect(result?.rows).toMatchObject([
    { ...good, workload: 'kv', acknowledgement: { syncedCopies: 2 } },
    { ...good, workload: 'kv', system: expect.stringMatching(/^Redis \d/) },
    { ...good, workload: 'lock' },
  ]);
});

test('without Redis its rows say what to install, and Quorate runs', async () => {
  const { exit, stdout } = await startBench(`${line} --repeat 1`, { PATH: temporaryDirectory() }).ended;
  expect(exit).toEqual(cleanExit);
  expect(stdout).toContain('BullMQ is not installed: apt install redis-server');
});

test.each([
  ['enqueue', false],
  ['complete', true],
] as const)(
  'when %s is acknowledged, the log of Redis has that and no more',
  async (operation, hasResult) => {
    const directory = temporaryDirectory();
    await bullmq.withQueue(directory, { operation, clients: 1 }, async (operate) => {
      await operate();
      const folder = join(directory, 'appendonlydir');
      const log = readdirSync(folder)
        .map((name) => readFileSync(join(folder, name), 'latin1'))
        .join('');
      expect([log.includes('bull:peers:1'), log.includes('returnvalue')]).toEqual([true, hasResult]);
    });
  },
);
