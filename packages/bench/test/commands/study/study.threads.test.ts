// @module-tag slow
// @module-tag nightly
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chartNames } from '../../../src/commands/study/findings.ts';
import type { BenchResult } from '../../../src/measurement/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

/** Only lower bounds are asserted, which hold however slow the machine is. */
test('a quick study runs every experiment, and writes the charts and tables of the manual', async () => {
  const out = temporaryDirectory();
  const { exit, result } = await startBench<BenchResult>(`study --quick --out ${out}`).ended;
  expect(exit).toEqual(cleanExit);
  const runs = result?.runs ?? [];
  const read = (name: string): string => readFileSync(join(out, name), 'utf8');
  expect(read('runs.csv').trimEnd().split('\r\n')).toHaveLength(1 + 13);
  expect(read('tables.md').match(/^\| (Steady load|Three regions)/gm)).toHaveLength(5);
  expect(read('tables.md')).toMatch(/^- raft: [a-c], then [a-c]/m);
  for (const name of chartNames) expect(read(name)).toMatch(/^<svg xmlns.*>raft<.*>multi-paxos</s);

  // A write cannot commit before a round trip to the nearest member of its quorum.
  const [raft, majority, flexible] = runs.filter(({ nodes }) => nodes === 5);
  for (const run of [raft, majority]) expect(run?.latencyMs.p50).toBeGreaterThan(17);
  expect(flexible).toMatchObject({ algorithm: 'multi-paxos', acceptQuorum: 2 });

  // A lone write goes to a follower and is answered, and two nodes sync it. One may be in flight at each reading.
  const costs = runs.flatMap(({ clients, cost }) => (clients === 1 && cost !== undefined ? cost : []));
  expect(costs).not.toEqual([]);
  for (const { operations, messages, bytes, syncs } of costs) {
    const share = (operations - 3) / operations;
    expect(Math.min(messages, syncs ?? 0)).toBeGreaterThan(1.5 * share);
    expect(bytes).toBeGreaterThan(16 * share);
  }
}, 300_000);
