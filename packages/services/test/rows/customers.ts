/** Instances whose actors also send messages and enqueue jobs. */
import type { ClusterOptions, PostgresOptions } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import customer from './modules/customer.mjs';
import { patient, type Site } from './site.ts';

export const customerModule = new URL('./modules/customer.mjs', import.meta.url);

export async function startCustomers(
  site: Site,
  postgres: PostgresOptions,
  more: Partial<ClusterOptions> = {},
) {
  const { cluster, warnings } = await site.start(postgres, customerModule, more);
  const jobs = await Jobs.open(cluster, { ...patient, threads: false });
  const actors = await DurableActors.open(cluster, 'account', customer, { ...patient, jobs });
  return {
    cluster,
    warnings,
    actors,
    /** Waits for so many replies. @returns the ids of their jobs */
    async jobsOf(id: string, count: number): Promise<string[]> {
      for await (const state of actors.watch(id)) if (state && state.jobs.length >= count) return state.jobs;
      throw new Error('the watch has ended');
    },
    async linesOf(id: string): Promise<unknown[]> {
      const lines = [];
      for await (const [, line] of actors.entries(id, 'lines', patient)) lines.push(line);
      return lines;
    },
  };
}
