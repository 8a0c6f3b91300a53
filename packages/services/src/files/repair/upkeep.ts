/** The background work of the file store. The controller of a cluster runs it, whether or not a `Files` is open. */
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import type { ControlledService } from '@quorate/cluster/groups/service-registry';
import type { CallOptions } from '@quorate/consensus';
import { Call } from '../../client/call.ts';
import { ServiceGroup } from '../../client/service-group.ts';
import { TunedWork } from '../../client/tuned-work.ts';
import { type BlockActors, type BlockMessage, blockActorName } from '../block-message.ts';
import { filesGroupName } from '../needed-blocks.ts';
import { settingsOf } from '../options.ts';
import { BlockHandOver } from './block-hand-over.ts';
import { NodePoller, type RepairSettings } from './node-poll.ts';
import { RepairLock } from './repair-lock.ts';
import { Repairer, type RepairerParts } from './repairer.ts';

/** What the controller and all `Files` objects of one client share. */
export interface FileStore extends RepairerParts {
  readonly repairer: Repairer;
  readonly background: TunedWork<RepairSettings>;
}

const opened = new WeakMap<ServiceGroup, FileStore>();

export function spawnBlockActors(cluster: ActorSource, options: CallOptions): Promise<BlockActors> {
  return cluster.spawn<BlockMessage>(
    blockActorName,
    new URL('../node/block-actor.js', import.meta.url),
    options,
  );
}

export async function openFileStore(cluster: ActorSource, call: Call): Promise<FileStore> {
  const [group, actors] = await Promise.all([
    ServiceGroup.open(cluster, filesGroupName, call.forOpening()),
    spawnBlockActors(cluster, call.remaining()),
  ]);
  const store = opened.get(group) ?? fileStoreOf(cluster, group, actors);
  opened.set(group, store);
  return store;
}

function fileStoreOf(cluster: ActorSource, group: ServiceGroup, actors: BlockActors): FileStore {
  const { lostAfterMs, scrubEveryMs, ttlMs } = settingsOf({});
  const parts = { group, actors, poller: new NodePoller(cluster, actors), lock: new RepairLock(group) };
  const background = new TunedWork({ lostAfterMs, scrubEveryMs, ttlMs });
  return { ...parts, repairer: new Repairer(parts), background };
}

export async function startUpkeep(
  cluster: ActorSource,
  signal: AbortSignal,
  { isForHandOver }: { readonly isForHandOver: boolean },
): Promise<ControlledService> {
  using opening = new Call(cluster.clock, { signal });
  const store = await openFileStore(cluster, opening);
  const { repairer, background } = store;
  if (!isForHandOver)
    void background.run(cluster, signal, (settings, call) => repairer.keepRepaired(settings, call));
  return {
    handOver: (step) => new BlockHandOver({ ...store, settings: background.settings }, step).run(),
    async problems(timeoutMs) {
      const problem = await repairer.problem(timeoutMs);
      return problem === null ? [] : [problem];
    },
    copies() {
      const count = repairer.currentCount;
      return count === undefined ? null : (count.copies ?? { missing: 0 });
    },
  };
}
