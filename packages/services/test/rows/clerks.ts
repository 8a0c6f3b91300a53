/** Instances that run the clerk under some names. */
import type { PostgresOptions } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import clerk from './modules/clerk.mjs';
import { patient, type Site } from './site.ts';

const module = new URL('./modules/clerk.mjs', import.meta.url);

/** It opens the first name. */
export async function startClerks(
  site: Site,
  postgres: PostgresOptions,
  names: readonly [string, ...string[]],
  { relays = true } = {},
) {
  const stateMachines = Object.fromEntries(names.map((name) => [name, module]));
  const { cluster, warnings } = await site.start(postgres, module, { stateMachines });
  const jobs = relays ? await Jobs.open(cluster, { ...patient, threads: false }) : undefined;
  const actors = await DurableActors.open(cluster, names[0], clerk, { ...patient, ...(jobs && { jobs }) });
  return { cluster, warnings, jobs, actors };
}

/** SQL after which it seems that many jobs have been relayed, so that the cursor of the new ones is moved. */
export function skipJobs(schema: string): string {
  return `UPDATE ${schema}.actor_outboxes SET last = last + 1000, relayed = relayed + 1000 WHERE last > 0`;
}
