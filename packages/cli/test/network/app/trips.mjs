/** A workflow whose result says whether its step has run in a direct turn. */
import { DurableActors, defineWorkflow, Workflows, workflowActorUrl } from 'quorate/services';

export async function openTrips(cluster, options) {
  const limits = { timeoutMs: options.timeoutMs };
  const runs = await DurableActors.open(cluster, 'trips', (await import(workflowActorUrl)).default, limits);
  const trip = defineWorkflow({
    steps: { look: async (_, id) => ('direct' in (await runs.get(id, limits)) ? 'directly' : 'as a job') },
    run: ({ id, steps }) => steps.look(id),
  });
  return Workflows.open(cluster, 'trips', trip, options);
}
