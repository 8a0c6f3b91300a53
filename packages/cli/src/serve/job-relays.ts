/** Clients with restricted rights may not move the jobs of durable actors to their queues, so `quorate serve` does. */
import { realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { hasCode, messageOf } from '@quorate/core';
import { existingModuleUrl, pause, RareWarnings } from '@quorate/core/internal';
import { DurableActors, Jobs } from '@quorate/services';
import { hasTasks, queueClientOf } from '@quorate/services/internal';

export interface JobRelayParts {
  readonly cluster: Cluster;
  /** The option `jobs.root`, from which the workers load the tasks. Without it, their paths are unknown. */
  readonly root: URL | undefined;
  readonly signal: AbortSignal;
  readonly warn: (line: string) => void;
}

const lookEveryMs = 1_000;

/**
 * Keeps the actors of one module open until the signal aborts, if they have tasks. It waits for their group and does not
 * create it, because during a rollout the other members may lack the module. It never rejects.
 */
export async function relayJobsOf(name: string, module: URL, parts: JobRelayParts): Promise<void> {
  const { cluster, root, signal } = parts;
  const warnings = new RareWarnings(cluster.clock, parts.warn);
  let appRoot: URL | undefined;
  let jobs: Jobs | undefined;
  let opened: { readonly number: number; readonly actors: DurableActors } | undefined;
  for (; !signal.aborted; await pause(cluster.clock, lookEveryMs, signal)) {
    try {
      const { default: definition } = await import(existingModuleUrl(module.href));
      if (!hasTasks(definition)) return;
      // Node has resolved the symbolic links in the URL of the module, and so in those of its tasks.
      appRoot ??= root && pathToFileURL(`${realpathSync(root)}/`);
      const group = (await observerOf(cluster).namedGroups({ signal })).find((one) => one.name === name);
      // A group that was removed and created again has a new number.
      if (group === undefined || group.number === opened?.number) continue;
      await opened?.actors.close();
      // Without `jobs`, the actors only warn if no other process passes on their jobs.
      if (appRoot !== undefined) {
        jobs ??= await Jobs.open(cluster, { work: [], signal });
        queueClientOf(jobs).appRoot = appRoot;
      }
      opened = { ...group, actors: await DurableActors.open(cluster, name, definition, { jobs, signal }) };
    } catch (error) {
      if (!signal.aborted && !hasCode(error, 'ERR_NO_QUORUM'))
        warnings.warn(name, `this member cannot pass on the jobs of "${name}": ${messageOf(error)}`);
    }
  }
}
