import type { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { carryOut } from '../../src/measurement/load/workload.ts';
import { planRuns, type RunPlan, settingsOf } from '../../src/runner/run/plan.ts';
import { registerKind } from '../../src/workloads/register.ts';
import { registerOptions } from '../runner/run/register-options.ts';

test.each([true, false])('with spread %s, that is what a read asks of the cluster', async (spread) => {
  let asked: { readonly spread?: boolean } = {};
  const query = async (_: unknown, options: typeof asked): Promise<null> => {
    asked = options;
    return null;
  };
  const [plan] = planRuns({ ...registerOptions, reads: 1, spread });
  const cluster = { query, group: () => undefined } as unknown as Cluster;
  const { load } = await registerKind.open(cluster, settingsOf(plan as RunPlan));
  expect(await carryOut(load.operations, 0)).toBe('ok');
  expect(asked.spread ?? false).toBe(spread);
});
