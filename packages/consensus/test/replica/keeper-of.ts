/** A keeper of snapshots on a log and files in memory, and what it tells its replica. */
import { WriteAheadLog } from '@quorate/storage';
import { MemoryFileSystem, SnapshotStore } from '@quorate/storage/internal';
import { NodeBudgets } from '../../src/replica/node-budgets.ts';
import { SnapshotKeeper, type SnapshotKeeperOptions } from '../../src/replica/snapshots/snapshot-keeper.ts';
import type { ReplicatedState } from '../../src/state/replicated-state.ts';

export const stillClock = { nowMs: () => 0, after: () => ({ cancel: () => undefined }), defer: setImmediate };

export async function keeperOf(
  state: ReplicatedState,
  options: Partial<SnapshotKeeperOptions> = {},
  disk = new MemoryFileSystem(),
) {
  const fileSystem = disk.mount();
  const log = await WriteAheadLog.open({
    fileSystem,
    directory: '/log',
    clock: { defer: (run) => setImmediate(run) },
    onFailure: (error) => {
      throw error;
    },
  });
  const snapshots = await SnapshotStore.open({ fileSystem, directory: '/snapshots' });
  const seen: string[] = [];
  const budgets = new NodeBudgets(stillClock);
  const keeper = new SnapshotKeeper({
    budgets,
    group: 0,
    state,
    snapshots,
    log,
    countsFrom: undefined,
    standsAt: undefined,
    everyBytes: 10,
    clock: stillClock,
    pauseMs: 0,
    standstillMsMax: 75,
    waitMsMax: 1_200,
    replica: {
      applyQueue: { holdUntil: () => undefined },
      exchange: { taken: () => seen.push(`taken ${snapshots.latest(0)?.index}`) },
      compacted: ({ index }) => seen.push(`forgets up to ${index}`),
      releaseEntries: ({ index }) => seen.push(`releases up to ${index}`),
    },
    warn: (message) => seen.push(message),
    ...options,
  });
  return { keeper, log, budgets, snapshots, seen };
}
