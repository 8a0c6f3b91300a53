// @module-tag slow
/** A script that starts a run begins its first step. When the script ends, the app's worker has to get the run. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { Children, patient } from '../../processes/child.ts';

/** With this lease, a run continues only if the script has handed it back. */
const hourMs = 3_600_000;

const errand = defineWorkflow({
  steps: { work: () => 'app' },
  run: async ({ steps }) => [await steps.work(), await steps.work()],
});

test('a script that closes finishes its step, one that stops hands it back, and one that exits loses its lease', async ({
  onTestFinished,
  signal,
}) => {
  const directory = new Children(onTestFinished).folder;
  await using app = await Cluster.start({
    nodes: 1,
    storage: { directory, shared: true },
    stateMachines: { errand: workflowActorUrl },
    startTimeoutMs: patient.timeoutMs,
  });
  // Its own lease is long, so it cannot be what ends that of a script.
  await using errands = await Workflows.open(app, 'errand', errand, { ...patient, ttlMs: hourMs });
  const resultAfter = async (way: string, ttlMs: number): Promise<string[]> => {
    const script = join(import.meta.dirname, 'script.mjs');
    await promisify(execFile)(process.execPath, [script, directory, way, `${ttlMs}`], { signal });
    return await errands.at(way, { timeoutMs: 30_000 }).result();
  };
  expect(await resultAfter('close', hourMs)).toEqual(['script', 'app']);
  expect(await resultAfter('stop', hourMs)).toEqual(['app', 'app']);
  expect(await resultAfter('exit', 1_000)).toEqual(['app', 'app']);
});
