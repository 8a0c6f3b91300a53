/** A whole simulated process, for tests of jobs that need its warnings or its shutdown. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { defineTask, type JobsOptions, type TaskContext } from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';

export const taskUrl = new URL('no-such-file.js', import.meta.url);

export function withTask<In>(run: (input: In, context: TaskContext) => unknown): JobsOptions {
  return { threads: false, modules: { [taskUrl.href]: defineTask(run) } };
}

export async function inWorld(
  script: (app: { world: World; cluster: Cluster; warnings: string[] }) => Promise<void>,
  modules = simulatedWorkerModules([]),
  options: Pick<ClusterOptions, 'stateMachines'> = {},
): Promise<void> {
  const world = new World({ seed: 1 });
  const process = world.machine('host').spawn({ modules, services: builtInServices });
  const play = async (): Promise<void> => {
    const cluster = await process.start({ nodes: 1, storage: 'memory', ...options });
    const warnings: string[] = [];
    cluster.on('warning', ({ message }) => warnings.push(message));
    await script({ world, cluster, warnings });
  };
  await world.complete('the script', play(), 3_600_000).finally(() => world.end());
}
