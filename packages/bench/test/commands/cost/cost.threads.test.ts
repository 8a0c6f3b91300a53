// @module-tag slow
// @module-tag nightly
/** `quorate-bench cost` on real threads. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Budget } from '../../../src/commands/cost/budget.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

test('an update rewrites only the counted rows, and a count above its budget fails', async () => {
  const file = join(temporaryDirectory(), 'budget.json');
  const row = { algorithm: 'raft', operation: 'write-256', calls: 1, bytes: 1e9 };
  const other = { ...row, operation: 'put-1' };
  const runtime = `Node ${process.versions.node.split('.')[0]}`;
  writeFileSync(file, JSON.stringify({ runtime, rows: [row, other] }));
  const line = `cost --algorithm raft --operation write-256 --budget ${file}`;

  const { exit } = await startBench(line, {}, []).ended;
  expect(exit).toMatchObject({ status: 1, left: [] });
  expect(exit.stderr).toMatch(/^raft, write-256: \S+ calls, \S+ % above the budget.*--update\n$/s);

  const update = await startBench<Budget>(`${line} --update --top 200`, {}, []).ended;
  expect(update.exit).toEqual(cleanExit);
  // The state machine calls this function once for each write, in each of the three threads.
  expect(update.stdout).toMatch(/ (2\.9|3\.0)\d {2}registerOf\n/);
  const { calls, bytes } = update.result?.rows[0] ?? row;
  expect(JSON.parse(readFileSync(file, 'utf8')).rows).toEqual([{ ...row, calls, bytes }, other]);
});
