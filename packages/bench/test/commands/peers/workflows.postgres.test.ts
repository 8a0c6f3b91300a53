// @module-tag long
import { chmodSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { PeersResult } from '../../../src/commands/peers/result.ts';
import { cleanExit, startBench } from '../../start-bench.ts';

test('workflows run on the log and on rows, and the rows of missing peers say what to install', async () => {
  const line = 'peers --workload workflows --clients 2 --duration 1s --warm-up 0s --repeat 1';
  const { directory, ended } = startBench<PeersResult>(line);
  // Under root the server runs as another user, who has to reach its data.
  chmodSync(directory, 0o711);
  const { exit, result } = await ended;
  expect(exit).toEqual(cleanExit);
  const perSecond = expect.toSatisfy((rate: number) => rate > 0);
  const measured = (operation: string, ...systems: string[]) =>
    systems.map((system) => ({ operation, system, perSecond }));
  const dbos = { install: 'npm install @dbos-inc/dbos-sdk' };
  expect(result?.workflowRows).toMatchObject([
    ...measured('workflow', 'Quorate', 'Quorate on rows'),
    dbos,
    { install: expect.stringContaining('@restatedev/restate-server') },
    ...measured('workflow-undos', 'Quorate', 'Quorate on rows'),
    ...measured('workflow-distant', 'Quorate on rows'),
    dbos,
  ]);
});
