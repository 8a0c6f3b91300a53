/** The settings of a cluster's workers. The first `Jobs.open` after the cluster starts decides them. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { heapLimitWarning } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { checkWhole, invalid } from '../format/limits.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { openRoot } from '../shard/layout.ts';
import { linkedAppRoot } from './module-path.ts';
import { usableCores } from './process/usable-cores.ts';

/**
 * The settings of the workers. The first {@link Jobs.open} after the cluster starts sets them. Later calls
 * must omit them or pass the same values. With addresses, they apply to the members of the calling process.
 */
export interface WorkerOptions {
  /**
   * How many tasks each node runs at a time, each in its own thread, from 1 to 256. Default: the number of
   * cores, or the CPU quota of the container if that is less, divided by the number of nodes in this process
   * and rounded up. With `threads: false`, it is the number of tasks in this process, up to 10,000, and the default is 100.
   */
  readonly concurrency?: number;
  /**
   * How long a node can be unresponsive before its tasks move to other nodes, from 1 second to 1 hour.
   * Default: 5,000.
   */
  readonly ttlMs?: number;
  /**
   * The heap limit of each thread, at least 32 MiB. A task that exceeds it fails. Node's `--max-old-space-size` overrides
   * it, and the cluster then emits a `warning`. Default: 1,024.
   */
  readonly heapMiB?: number;
  /**
   * The folder from which the workers load tasks, if this process is not part of the app that submits them. Default: the
   * folder whose `node_modules` contains Quorate. A caller always names a task relative to its own default.
   */
  readonly root?: URL;
}

export interface WorkerSettings extends Required<Omit<WorkerOptions, 'root'>> {
  /** A URL that ends in a slash. */
  readonly root?: string;
  /** The default of `root`, if the app's `node_modules` is a link or does not exist. */
  readonly appRoot?: string;
}

const decided = new WeakMap<GroupSource, WorkerSettings>();

/** With `work` or `threads: false`, the settings are those of one worker, and independent of all others. @throws CodedError ERR_OPTION_INVALID */
export async function settingsOf(
  cluster: GroupSource,
  wanted: WorkerOptions & { readonly work?: unknown; readonly threads?: boolean },
  call: Call,
): Promise<WorkerSettings> {
  const { concurrency, ttlMs = 5_000, heapMiB = 1_024, threads = true } = wanted;
  if (concurrency !== undefined) checkWhole('concurrency', concurrency, 1, threads ? 256 : 10_000);
  if (!threads && wanted.heapMiB !== undefined)
    throw invalid(
      'heapMiB',
      heapMiB,
      'none with threads: false, because the tasks share the heap of the app',
    );
  checkWhole('heapMiB', heapMiB, 32, 2 ** 20);
  const root = wanted.root === undefined ? undefined : folderOf(wanted.root);
  const appRoot = linkedAppRoot();
  const given = {
    ttlMs: ttlMsOf({ ttlMs }),
    heapMiB,
    ...(root !== undefined && { root }),
    ...(appRoot !== undefined && { appRoot }),
  };
  if (!threads) return { ...given, concurrency: concurrency ?? 100 };
  if (wanted.work !== undefined) {
    warnIfOverridden(cluster, wanted);
    return { ...given, concurrency: concurrency ?? Math.ceil(usableCores()) };
  }
  const { ownMembers } = environmentOf(cluster);
  // Only this step tells a missing quorum from data that is loading, so it comes before any other that needs a leader.
  if (ownMembers === undefined) await openRoot(cluster, call);
  const { length } = ownMembers ?? (await call.step((options) => cluster.members(options)));
  const settings = decided.get(cluster) ?? {
    ...given,
    concurrency: concurrency ?? Math.ceil(usableCores() / Math.max(1, length)),
  };
  if (!decided.has(cluster)) warnIfOverridden(cluster, wanted);
  decided.set(cluster, settings);
  const asked = { ...wanted, root };
  for (const option of ['concurrency', 'ttlMs', 'heapMiB', 'root'] as const) {
    if (asked[option] !== undefined && asked[option] !== settings[option])
      throw invalid(
        option,
        asked[option],
        `${settings[option] ?? 'the default'}, which the first Jobs.open() of this cluster set`,
      );
  }
  return settings;
}

function warnIfOverridden(cluster: GroupSource, { heapMiB }: WorkerOptions): void {
  const warning = heapMiB === undefined ? undefined : heapLimitWarning(heapMiB);
  if (warning !== undefined) environmentOf(cluster).warn(warning);
}

function folderOf(root: unknown): string {
  if (!(root instanceof URL) || root.protocol !== 'file:' || root.search !== '' || root.hash !== '')
    throw invalid('root', root, "the file URL of a folder, such as new URL('./app/', import.meta.url)");
  return root.href.endsWith('/') ? root.href : `${root.href}/`;
}
