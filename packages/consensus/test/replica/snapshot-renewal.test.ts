/**
 * A snapshot that cannot be read while its node runs is written anew of the state, for peers and for the node's own next
 * start; and nothing goes that may turn out whole.
 */
import type { ActorRef, NodeId } from '@quorate/core';
import { WriteAheadLog } from '@quorate/storage';
import { SnapshotStore } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { decodeReplicaMessage, encodeReplicaMessage } from '../../src/format/message-codec.ts';
import { encodeOpen } from '../../src/format/payload.ts';
import { encodeMessage } from '../../src/protocols/learner/message.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { restoreSnapshot, saveSnapshot } from '../../src/replica/snapshots/state-file.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { firstEpoch } from './first-epoch.ts';
import { machine, scriptedReplica, settled, time } from './scripted-replica.ts';

const path = '/snapshots/0-1-10-1.qsnap';

/** The snapshot at 10 was received and is in the state; the log is still writing that it counts from it. */
async function installedReplica() {
  const parts = await scriptedReplica();
  const { replica, snapshots, pending, blocked, state, memory, release } = parts;
  const source = new ReplicatedState(machine, firstEpoch);
  for (let at = 1; at <= 10; at++) {
    const payload = encodeOpen(undefined, `n${at}`);
    source.apply({ index: at as LogIndex, reign: 1 as Reign, timeMs: 0, payload });
  }
  for (const index of [5, 10])
    await saveSnapshot(snapshots, { group: 0, epoch: 1, index, reign: 1 }, source.snapshot());
  blocked.paths = [{ kind: 'datasync', pattern: /^\/log\// }];
  const snapshot = { index: 10 as LogIndex, reign: 1 as Reign };
  pending.push({ type: 'install', mark: 1, snapshot, discardsLog: true, thenSend: [] });
  replica.tick(true);
  await settled();
  expect(state.appliedIndex).toBe(10);
  /** A learner asks any member, and this one has forgotten what it lacks. */
  const ask = async (): Promise<void> => {
    const wire = encodeMessage({ type: 'ask', from: 1 as LogIndex, diskId: 'other' });
    const learner = { address: 'b/learner' } as unknown as ActorRef;
    const message = encodeReplicaMessage({ type: 'learning', group: 0, epoch: 1, wire });
    replica.receive(message, learner, 'b' as NodeId);
    await settled();
  };
  const damage = (): void => memory.overwrite(path, memory.image(path).byteLength - 32, new Uint8Array(32));
  /** Restores what the log names after a power failure. */
  const restart = async (): Promise<void> => {
    memory.detach();
    release();
    const fileSystem = memory.mount();
    const log = await WriteAheadLog.open({
      fileSystem,
      directory: '/log',
      clock: { defer: (run) => void setImmediate(run) },
      onFailure: () => undefined,
    });
    const store = await SnapshotStore.open({ fileSystem, directory: '/snapshots' });
    const position = { group: 0, epoch: 1, index: 0, reign: 0, ...log.recovered[0]?.snapshot };
    expect(position.index).toBe(10);
    await restoreSnapshot(store, position, new ReplicatedState(machine, firstEpoch));
  };
  return { ...parts, ask, damage, restart };
}

test('a damaged one is written anew as soon as that is known, though nobody asks again', async () => {
  const { ask, damage, release, restart } = await installedReplica();
  release();
  await settled();
  damage();
  await ask();
  await restart();
});

test('the file that is written anew does not go in the place of the damaged one', async () => {
  const { ask, damage, blocked, release, restart } = await installedReplica();
  damage();
  // It is renamed, and its directory is being synced, when the log comes to count from it and older files go.
  blocked.paths.push({ kind: 'sync-directory', pattern: /^\/snapshots/ });
  await ask();
  expect(blocked.waiting).toHaveLength(2);
  blocked.waiting.shift()?.();
  await settled();
  release();
  await settled();
  await restart();
});

test('one that could not be read once, and is whole, does not go', async () => {
  const { ask, disk, release, restart } = await installedReplica();
  disk.set({ fail: { errno: 'EIO', on: ['read', 'create'] } });
  await ask();
  disk.set({});
  release();
  await settled();
  await restart();
});

test('a disk that is full is not written full again each time that somebody asks', async () => {
  const { ask, damage, disk, release, failures, snapshots } = await installedReplica();
  release();
  await settled();
  damage();
  disk.set({ fail: { errno: 'ENOSPC', on: ['write'] } });
  for (let asked = 0; asked < 10; asked++) await ask();
  const full = failures.filter((error) => String(error).includes('ENOSPC'));
  expect(full).toHaveLength(1);
  disk.set({});
  time.nowMs += 60_000;
  await ask();
  expect(snapshots.latest(0)?.index).toBe(10);
});

test('who lacks what is forgotten up to a damaged one is not sent the one before again and again', async () => {
  const { ask, damage, disk, is, sent } = await installedReplica();
  is.snapshotIndex = 10;
  damage();
  disk.set({ fail: { errno: 'ENOSPC', on: ['write'] } });
  for (let asked = 0; asked < 10; asked++) await ask();
  const offers = sent.map(decodeReplicaMessage).filter(({ type }) => type === 'snapshot-offer');
  expect(offers).toEqual([]);
});
