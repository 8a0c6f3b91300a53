/** What the keeper of snapshots must not write, or not name in the log. */
import { MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { restoreSnapshot, type SnapshotPlace, saveSnapshot } from '../../src/replica/snapshots/state-file.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';
import { keeperOf } from './keeper-of.ts';
import { machine, settled } from './scripted-replica.ts';

const place = (index: number): SnapshotPlace => ({
  epoch: 1,
  index: index as LogIndex,
  reign: 1 as Reign,
});

function stateAt(index: number, of = machine): ReplicatedState {
  const state = new ReplicatedState(of, firstEpoch);
  for (let at = 1; at <= index; at++) {
    const payload = encodeOpen(undefined, `n${at}`);
    state.apply({ index: at as LogIndex, reign: 1 as Reign, timeMs: 0, payload });
  }
  return state;
}

test('a state that is still being restored is not saved in the place of the snapshot that it comes from', async () => {
  let restored: () => void = () => undefined;
  const slow = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null as never,
    snapshot: () => null,
    restore: () =>
      new Promise<void>((resolve) => {
        restored = resolve;
      }),
  }));
  const state = new ReplicatedState(slow, firstEpoch);
  const { keeper, snapshots, seen } = await keeperOf(state);
  const isInstalled = state.restore(stateAt(10, slow).snapshot());
  keeper.countsFrom(place(10));
  await settled();
  // The file that was received has turned out damaged, and a peer needs one.
  keeper.want();
  await settled();
  expect(seen).toEqual([]);

  restored();
  await isInstalled;
  keeper.takeIfDue();
  await settled();
  expect(seen).toEqual(['taken 10']);
  const again = new ReplicatedState(machine, firstEpoch);
  await restoreSnapshot(snapshots, { group: 0, ...place(10) }, again);
});

test('one that was received while an older one was being written stays what the log counts from', async () => {
  const renames: (() => void)[] = [];
  let isHeld = true;
  const disk = new MemoryFileSystem({
    settle: ({ kind }) =>
      kind === 'rename' && isHeld ? new Promise((resolve) => renames.push(resolve)) : Promise.resolve(),
  });
  const { keeper, snapshots, seen } = await keeperOf(stateAt(5), {}, disk);
  keeper.applied(place(5), 10);
  keeper.takeIfDue();
  await settled();
  expect(renames).toHaveLength(1);
  isHeld = false;
  await saveSnapshot(snapshots, { group: 0, ...place(10) }, stateAt(10).snapshot());
  keeper.countsFrom(place(10));
  renames.pop()?.();
  await settled();
  expect(seen).toEqual([]);
  expect(keeper.newest).toEqual(place(10));
});

test('one that is whole is not written again, whoever wants one', async () => {
  const { keeper, seen } = await keeperOf(stateAt(5));
  keeper.applied(place(5), 10);
  keeper.takeIfDue();
  await settled();
  for (let asked = 0; asked < 3; asked++) {
    keeper.want();
    await settled();
  }
  expect(seen).toEqual(['taken 5']);
});

test('the groups of a node are saved early when their entries together pass its budget', async () => {
  const everyBytes = 2 ** 20;
  const { log, budgets, snapshots } = await keeperOf(stateAt(1));
  const groups = [1, 2, 3, 4, 5];
  for (const group of groups) {
    const { keeper } = await keeperOf(stateAt(1), { group, log, budgets, snapshots, everyBytes });
    keeper.applied(place(1), group === 5 ? everyBytes / 4 : everyBytes / 2);
    keeper.takeIfDue();
    await keeper.written;
  }
  expect(groups.filter((group) => snapshots.latest(group) !== undefined)).toEqual([4]);
});
