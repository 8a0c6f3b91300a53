/** Quorate's job queue among its peers. */
import { Cluster } from '@quorate/cluster';
import { defineTask, Jobs } from '@quorate/services';
import { withStarted } from '../../../platform/cleanup.ts';
import { unhurried } from '../../../workloads/kind.ts';
import { members } from '../peer.ts';
import { quorateWith } from '../quorate.ts';
import type { JobSystem } from './job-system.ts';

const url = new URL('./empty-task.js', import.meta.url);
const starting = { timeoutMs: 120_000 };

export function quorateJobsWith(algorithm: string): JobSystem {
  const { name, acknowledgement, find } = quorateWith(algorithm);
  return {
    name,
    algorithm,
    acknowledgement,
    find,
    withQueue: (directory, { operation, clients, task }, work) =>
      withStarted(
        Cluster.start({ algorithm, nodes: members, storage: { directory } }),
        (cluster) => cluster.stop(),
        async (cluster) => {
          const jobs = await Jobs.open(cluster, {
            ...unhurried,
            ...(operation === 'enqueue' && { work: [] }),
            ...(task && { threads: false, concurrency: clients, modules: { [url.href]: defineTask(task) } }),
          });
          const enqueue = (): Promise<string> => jobs.enqueue(url, null, unhurried);
          const complete = async (): Promise<unknown> => jobs.wait(await enqueue(), unhurried);
          const operate = operation === 'enqueue' ? enqueue : complete;
          // The first job waits for the upgrade of a new cluster, and for the start of a thread.
          const id = await jobs.enqueue(url, null, starting);
          if (operation !== 'enqueue') await jobs.wait(id, starting);
          return work(operate);
        },
      ),
  };
}
