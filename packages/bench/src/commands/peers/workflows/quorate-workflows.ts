/** Quorate's workflows among their peers: on the log of one node, and in rows of PostgreSQL. */
import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/consensus';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { unhurried } from '../../../workloads/kind.ts';
import { type JobOperation, workflowOperations } from '../jobs/job-system.ts';
import { missingForPostgres, withPostgres } from '../postgres-server.ts';
import { type RunWorkflow, stepCount, syncedOnce, type WorkflowSystem } from './workflow-system.ts';

export function quorateOnLog(eager: boolean): WorkflowSystem {
  const name = eager ? 'Quorate, eager' : 'Quorate';
  return {
    name,
    acknowledgement: syncedOnce("one node in the app's process"),
    operations: ['workflow', 'workflow-undos'],
    find: async () => ({ system: name }),
    withServer: (directory, work) => work(join(directory, 'data')),
    openApp: (directory, operation) => openApp({ nodes: 1, storage: { directory } }, eager, operation),
  };
}

export function quorateOnRows(eager: boolean): WorkflowSystem {
  const name = eager ? 'Quorate on rows, eager' : 'Quorate on rows';
  return {
    name,
    acknowledgement: syncedOnce('one PostgreSQL server'),
    operations: workflowOperations,
    find: async () => missingForPostgres('pg') ?? { system: name },
    withServer: withPostgres,
    openApp: (url, operation) =>
      openApp({ storage: { postgres: { url, actors: 'rows' } } }, eager, operation),
  };
}

async function openApp(
  options: ClusterOptions,
  eager: boolean,
  operation: JobOperation,
): Promise<RunWorkflow> {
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
  const runs = await Workflows.open(cluster, 'flow', flow, { ...unhurried, eager });
  return async (id, input) => {
    const run = runs.at(id, unhurried);
    await run.start(input);
    return run.result();
  };
}
