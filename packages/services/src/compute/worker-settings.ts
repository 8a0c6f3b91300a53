/** How the workers of a cluster are set up. The first `Jobs.open` after its start decides that. */
import { availableParallelism } from 'node:os';
import type { GroupSource } from '@quorate/consensus';
import type { Call } from '../client/call.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { checkWhole, invalid } from '../limits.ts';

/** For a later opening, an option that is given has to be what it was. */
export interface WorkerOptions {
  /** How many tasks each node runs at a time, each in a thread: 1 to 256. Default: the cores divided by the nodes, rounded up. */
  readonly concurrency?: number;
  /** After so long the tasks of a silent node go to others: 1 s to 1 h. Default 5,000. */
  readonly ttlMs?: number;
  /** The heap of each thread: at least 32. A task that needs more fails. Default 1,024. */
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
  const { length } = await call.step((options) => cluster.members(options));
  const settings = decided.get(cluster) ?? {
    ...given,
    concurrency: concurrency ?? Math.ceil(availableParallelism() / length),
  };
  decided.set(cluster, settings);
  for (const option of ['concurrency', 'ttlMs', 'heapMiB'] as const) {
    if (wanted[option] !== undefined && wanted[option] !== settings[option])
      throw invalid(option, wanted[option], `${settings[option]}, as at the first Jobs.open of this cluster`);
  }
  return settings;
}
