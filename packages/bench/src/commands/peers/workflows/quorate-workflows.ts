/** Quorate's workflows among their peers: on the log of one node, and in rows of PostgreSQL. */
import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { unhurried } from '../../../workloads/kind.ts';
import { type JobOperation, workflowOperations } from '../jobs/job-system.ts';
import { missingForPostgres, withPostgres } from '../postgres-server.ts';
import { type RunWorkflow, stepCount, syncedOnce, type WorkflowSystem } from './workflow-system.ts';

export const quorateOnLog: WorkflowSystem = {
  name: 'Quorate',
  acknowledgement: syncedOnce("one node in the app's process"),
  operations: ['workflow', 'workflow-undos'],
  find: async () => ({ system: quorateOnLog.name }),
  withServer: (directory, work) => work(join(directory, 'data')),
  openApp: (directory, operation) => openApp({ nodes: 1, storage: { directory } }, operation),
};

export const quorateOnRows: WorkflowSystem = {
  name: 'Quorate on rows',
  acknowledgement: syncedOnce('one PostgreSQL server'),
  operations: workflowOperations,
  find: async () => missingForPostgres('pg') ?? { system: quorateOnRows.name },
  withServer: withPostgres,
  openApp: (url, operation) => openApp({ storage: { postgres: { url, actors: 'rows' } } }, operation),
};

async function openApp(options: ClusterOptions, operation: JobOperation): Promise<RunWorkflow> {
  const undo = operation === 'workflow-undos' && { undo: () => undefined };
  const flow = defineWorkflow({
    steps: { add: { run: (_, sum: number) => sum + 1, ...undo } },
    async run({ steps }, input: number) {
      let sum = input;
      for (let step = 0; step < stepCount; step++) sum = await steps.add(sum);
      return sum;
    },
  });
  const cluster = await Cluster.start({ ...options, stateMachines: { flow: workflowActorUrl } });
  const runs = await Workflows.open(cluster, 'flow', flow, unhurried);
  return async (id, input) => {
    const run = runs.at(id, unhurried);
    await run.start(input);
    return run.result();
  };
}
