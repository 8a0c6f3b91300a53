/** The settings of a cluster's workers. The first `Jobs.open` after the cluster starts decides them. */
import { availableParallelism } from 'node:os';
import type { GroupSource } from '@quorate/consensus';
import { networkRoleOf } from '@quorate/consensus/internal';
import type { Call } from '../client/call.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { checkWhole, invalid } from '../limits.ts';

/**
 * The settings of the workers. The first {@link Jobs.open} after the cluster starts sets them. Later calls
 * must omit them or pass the same values. With addresses, they apply to the members of the calling process.
 */
export interface WorkerOptions {
  /**
   * How many tasks each node runs at a time, each in its own thread, from 1 to 256. Default: the number of
   * cores divided by the number of nodes in this process, rounded up.
   */
  readonly concurrency?: number;
  /**
   * How long a node can be unresponsive before its tasks move to other nodes, from 1 second to 1 hour.
   * Default: 5,000.
   */
  readonly ttlMs?: number;
  /** The heap limit of each thread, at least 32 MiB. A task that exceeds it fails. Default: 1,024. */
  readonly heapMiB?: number;
}

export type WorkerSettings = Required<WorkerOptions>;

const decided = new WeakMap<GroupSource, WorkerSettings>();

/** @throws CodedError ERR_OPTION_INVALID */
export async function settingsOf(
  cluster: GroupSource,
  wanted: WorkerOptions,
  call: Call,
): Promise<WorkerSettings> {
  const { concurrency, ttlMs = 5_000, heapMiB = 1_024 } = wanted;
  if (concurrency !== undefined) checkWhole('concurrency', concurrency, 1, 256);
  checkWhole('heapMiB', heapMiB, 32, 2 ** 20);
  const given = { ttlMs: ttlMsOf({ ttlMs }), heapMiB };
  const { length } =
    networkRoleOf(cluster)?.ownMembers ?? (await call.step((options) => cluster.members(options)));
  const settings = decided.get(cluster) ?? {
    ...given,
    concurrency: concurrency ?? Math.ceil(availableParallelism() / Math.max(1, length)),
  };
  decided.set(cluster, settings);
  for (const option of ['concurrency', 'ttlMs', 'heapMiB'] as const) {
    if (wanted[option] !== undefined && wanted[option] !== settings[option])
      throw invalid(
        option,
        wanted[option],
        `${settings[option]}, which the first Jobs.open() of this cluster set`,
      );
  }
  return settings;
}
