/** @module-tag slow */
import { Jobs, serviceStateMachines } from '@quorate/services';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { changeJob } from '../src/data/jobs.ts';

test('the refusal to retry a delayed job says what cancelling it would do to its actor', async () => {
  await simulateCluster({ seed: 1, faults: false, stateMachines: serviceStateMachines }, async (cluster) => {
    await using jobs = await Jobs.open(cluster, { work: [] });
    const id = await jobs.enqueue(new URL(import.meta.url), null, { delayMs: 3_600_000 });
    const limits = { signal: new AbortController().signal };
    await expect(changeJob(jobs, 'retry', id, limits)).rejects.toThrow(/is delayed;.*cannot be retried/);
    await expect(changeJob(jobs, 'remove', id, limits)).rejects.toThrow(/a job that is finished$/);
  });
});
