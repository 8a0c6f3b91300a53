/** The check before a deploy, as the guide shows it for a store: from an instance that has only the workflow. */
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { afterAll, expect, test } from 'vitest';
import { patient, RealPostgres } from '../rows/site.ts';
import { all } from './contract.ts';

const server = await RealPostgres.start();
afterAll(() => server.stop());

const charging = (cents: number) =>
  defineWorkflow({
    steps: { charge: (_, amount: number) => amount },
    run: ({ steps, waitFor }) => steps.charge(cents).then(() => waitFor('shipped')),
  });

test.for(['log', 'rows'] as const)(
  "the guide's check finds a run in the %s that the new code does not fit",
  async (actors) => {
    const storage = { postgres: { url: server.url, prefix: `/${actors}`, actors } };
    const stateMachines = { checkout: workflowActorUrl, other: workflowActorUrl };
    await using app = await Cluster.start({ storage, stateMachines });
    await using deployed = await Workflows.open(app, 'checkout', charging(1), patient);
    await deployed.at('order-17', patient).start();
    await expect
      .poll(() => deployed.get('order-17'), { timeout: patient.timeoutMs })
      .toMatchObject({ waitingFor: ['notice shipped'] });

    await using cluster = await Cluster.start({ storage, stateMachines: { checkout: workflowActorUrl } });
    await using checkouts = await Workflows.open(cluster, 'checkout', charging(2), {
      ...patient,
      work: false,
    });
    expect(await all(checkouts.check('', patient))).toEqual([
      { id: 'order-17', problem: 'step charge #1 now has other arguments than in the history' },
    ]);
  },
);
