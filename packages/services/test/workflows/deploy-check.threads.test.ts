// @module-tag slow
/** The check before a deploy, as the guide shows it: from a client of a shared directory. */
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { Children } from '../processes/child.ts';

const patient = { timeoutMs: 60_000 };

test("the guide's check finds a waiting run that the new code does not fit", async ({ onTestFinished }) => {
  const directory = new Children(onTestFinished).folder;
  const charging = (cents: number) =>
    defineWorkflow({
      steps: { charge: (_, amount: number) => amount },
      run: ({ steps, waitFor }) => steps.charge(cents).then(() => waitFor('shipped')),
    });
  const stateMachines = { checkout: workflowActorUrl };
  await using app = await Cluster.start({ nodes: 1, storage: { directory, shared: true }, stateMachines });
  await using deployed = await Workflows.open(app, 'checkout', charging(1), patient);
  await deployed.at('order-17', patient).start();
  await expect
    .poll(() => deployed.get('order-17'), { timeout: patient.timeoutMs })
    .toMatchObject({ waitingFor: ['notice shipped'] });
  const checkout = charging(2);

  await using cluster = await Cluster.connect({ directory });
  await using checkouts = await Workflows.open(cluster, 'checkout', checkout, { work: false });
  const misfits = [];
  for await (const { id, problem } of checkouts.check()) misfits.push(`${id}: ${problem}`);

  expect(misfits).toEqual(['order-17: step charge #1 now has other arguments than in the history']);
});
