// @module-tag slow
/** The test in the guide to the simulation. `workflowActor` loads the built module, so it cannot run on the sources. */
import { defineWorkflow, serviceStateMachines, Workflows, workflowActor } from '@quorate/services';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';

test("the guide's test sees a run time out", async () => {
  const checkout = defineWorkflow({
    run: ({ scope, waitFor }, _: { cents: number }) =>
      scope(() => waitFor('shipped'), { timeoutMs: 7 * 86_400_000 }),
  });
  const stateMachines = { ...serviceStateMachines, checkout: workflowActor };
  await simulateCluster({ seed: 1, faults: false, stateMachines }, async (cluster) => {
    const checkouts = await Workflows.open(cluster, 'checkout', checkout);
    await checkouts.at('order-17').start({ cents: 1_200 });
    await cluster.skip(8 * 86_400_000);
    expect(await checkouts.get('order-17')).toMatchObject({ status: 'failed' });
  });
});
