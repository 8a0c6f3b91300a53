// @module-tag slow
// @module-tag nightly
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { BenchResult } from '../../src/measurement/result.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../start-bench.ts';
import { unwrapped } from '../terminal-text.ts';

test('a sweep runs each value, and keeps the runs that had ended when it is interrupted', async () => {
  const histories = temporaryDirectory();
  const { child, ended } = startBench<BenchResult>(
    `run --algorithm raft --storage memory --clients 2 --sweep duration=500ms,501ms,1h --history ${histories}/h --no-verify`,
  );
  // The history of the second run shows that the first has ended.
  const second = join(histories, 'h-duration-501ms');
  const bytesOfSecond = () => statSync(second, { throwIfNoEntry: false })?.size ?? 0;
  await expect.poll(bytesOfSecond, { timeout: 50_000 }).toBeGreaterThan(0);
  child.kill('SIGINT');
  const { exit, result } = await ended;
  expect(exit).toMatchObject({ ...cleanExit, status: expect.toSatisfy((status) => status !== 0) });
  expect(result?.incomplete).toBe(true);
  expect(result?.runs[0]).toMatchObject({ swept: { duration: '500ms' }, recorded: true });
  expect(result?.runs[0]?.operations.ok).toBeGreaterThan(0);
});

test('spread reads are linearizable, and a run and its limit have the warm-up that was asked for', async () => {
  const line = 'run --algorithm raft --storage memory --duration 500ms --warm-up 100ms --spread --limit';
  const { exit, result, stdout } = await startBench<BenchResult>(line).ended;
  expect(exit).toEqual(cleanExit);
  const asked = { warmUpSeconds: 0.1 };
  expect(result).toMatchObject({
    runs: [{ ...asked, spread: true, verified: true }],
    limits: [asked, asked],
  });
  expect(unwrapped(stdout)).toContain('reads spread · warm-up 0.1 s');
});

test('compare exits with 0 if nothing is worse, 1 if something is, and 2 with one line for a bad file', () => {
  const cwd = temporaryDirectory();
  const runs = [1, 2, 3].flatMap(() => [
    sampleRun(),
    sampleRun({ algorithm: 'multi-paxos', throughputPerSecond: 9 }),
  ]);
  writeFileSync(join(cwd, 'both.json'), JSON.stringify(sampleResult({ runs })));
  const cli = fileURLToPath(new URL('../../dist/cli.js', import.meta.url));
  const compare = (line: string) =>
    spawnSync(process.execPath, [cli, 'compare', ...line.split(' ')], { cwd, encoding: 'utf8' });
  expect(compare('both.json both.json')).toMatchObject({ status: 0, stderr: '' });
  expect(compare('both.json both.json --algorithm raft,multi-paxos --json out.json').status).toBe(1);
  expect(JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8')).pairs[0].figures[0].change).toBe('worse');
  expect(compare('both.json out.json')).toMatchObject({
    status: 2,
    stderr: 'quorate-bench: "out.json" is not a result of run --json: runs is missing or invalid\n',
  });
});
