/** What must become of the direct turns that `../../stored-data/write-direct-turns.mjs` has interrupted. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { Workflows, workflowActorUrl } from '@quorate/services';
import { expect } from 'vitest';
import { defineErrand } from '../../stored-data/errand.mjs';
import { patient } from '../contract.ts';

export const storedTurns = ['direct-turns', 'direct-turns-0.8.0', 'direct-turns-0.9.0'];

export async function expectTurnsContinue(options: ClusterOptions): Promise<void> {
  const stateMachines = { errand: workflowActorUrl };
  await using cluster = await Cluster.start({ ...options, stateMachines, startTimeoutMs: patient.timeoutMs });
  const trails: Record<string, string[]> = {};
  const errand = defineErrand((id, what) => {
    trails[id] = [...(trails[id] ?? []), what];
  });
  const cancelled = ['late and cancelled', 'lost and cancelled'];
  await using client = await Workflows.open(cluster, 'errand', errand, { ...patient, work: false });
  for (const id of cancelled) await client.at(id, patient).cancel();
  await using runs = await Workflows.open(cluster, 'errand', errand, patient);
  for (const id of ['late', 'lost']) await runs.at(id, patient).result();
  for (const id of cancelled)
    await expect(runs.at(id, patient).result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  const [continued, undone] = [
    ['book hotel', 'book car'],
    ['book hotel', 'unbook hotel', 'unbook flight'],
  ];
  expect(trails).toEqual({
    late: continued,
    lost: continued,
    'late and cancelled': undone,
    'lost and cancelled': undone,
  });
}
