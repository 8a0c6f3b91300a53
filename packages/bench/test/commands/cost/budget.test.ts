import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { codeOverruns, overruns, runtime } from '../../../src/commands/cost/budget.ts';
import { costCommand } from '../../../src/commands/cost/command.ts';
import { perOperation, type ThreadCounts } from '../../../src/commands/cost/counts.ts';
import { temporaryDirectory } from '../../start-bench.ts';

const row = { algorithm: 'raft', operation: 'put-1', calls: 200, bytes: 1_000 };

test.each([
  [{ calls: 220, bytes: 1_100 }, []],
  [{ calls: 221 }, ['raft, put-1: 221 calls, 10.5 % above the budget of 200']],
  [{ calls: 100, bytes: 1_500 }, ['raft, put-1: 1,500 bytes, 50.0 % above the budget of 1,000']],
  [{ algorithm: 'multi-paxos' }, ['multi-paxos, put-1: not in the budget']],
])('a count with %j is reported as %j', (change, lines) => {
  expect(overruns({ runtime, rows: [row] }, { ...row, ...change })).toEqual(lines);
});

test('a budget of another version of Node limits only the calls', () => {
  const lines = overruns({ runtime: 'Node 18', rows: [row] }, { ...row, calls: 400, bytes: 2_000 });
  expect(lines).toEqual([expect.stringContaining('400 calls')]);
});

test('the code of a start is limited only by a budget that has counted it', () => {
  expect(codeOverruns({ runtime, rows: [] }, 2_000)).toEqual([]);
  expect(codeOverruns({ runtime, rows: [], codeBytes: 1_000 }, 2_000)).toEqual([
    "the cart's start: 2,000 bytes of code, 100.0 % above the budget of 1,000",
  ]);
});

test.each([1_000, 9_000])('the work of timers is not counted in a run of %i ms', (runMs) => {
  const threads = (elapsedMs: number, puts: number): ThreadCounts[] =>
    Array(2).fill({
      elapsedMs,
      bytes: 8 * (elapsedMs + puts),
      calls: Object.entries({ tick: elapsedMs, put: puts }),
    });
  const rests = [threads(500, 70), threads(500, 0)];
  expect(perOperation(threads(runMs, 300), rests, 100)).toMatchObject({ calls: 6, bytes: 48 });
});

test.each([
  ['--update', 'only with --budget'],
  ['--budget @/missing', 'ENOENT'],
  ['--budget @/other --update', 'is not a budget'],
  ['--budget @/old --update', 'a run on Node 18'],
  ['--budget @/old --json @/old', 'a file other than'],
])('cost %s is refused', async (line, reason) => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'other'), '{}');
  writeFileSync(join(directory, 'old'), JSON.stringify({ runtime: 'Node 18', rows: [row] }));
  const typed = line.split(' ').map((word) => word.replace('@', directory));
  await expect(costCommand().parseAsync(typed, { from: 'user' })).rejects.toThrow(reason);
});
