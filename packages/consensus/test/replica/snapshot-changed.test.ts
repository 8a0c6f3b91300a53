/** A snapshot file that changes while it is sent: another takes its place, or it rots. */
import { type NodeId, seededRandom } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import {
  faultyFileSystem,
  MemoryFileSystem,
  type SnapshotMeta,
  SnapshotStore,
} from '@quorate/storage/internal';
import { describe, expect, test } from 'vitest';
import type { ReplicaMessage } from '../../src/format/message.ts';
import type { Reign } from '../../src/protocols/protocol.ts';
import { SnapshotReceiver, SnapshotSender } from '../../src/replica/snapshots/snapshot-transfer.ts';

const [a, b] = ['a', 'b'] as [NodeId, NodeId];
const clock = {
  nowMs: () => 0,
  wallMs: () => 0,
  after: () => ({ cancel: () => undefined }),
  defer: (run: () => void) => run(),
};
const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
};

async function write(store: SnapshotStore, index: number, value: number): Promise<SnapshotMeta> {
  const writer = await store.create({ group: 0, epoch: 1, index, reign: 4 });
  await writer.append(new Uint8Array(600_000).fill(value));
  return writer.commit();
}

/** Node a sends what its store has to node b, message by message. */
async function exchange(from: SnapshotStore) {
  const sent: ReplicaMessage[] = [];
  const answers: ReplicaMessage[] = [];
  const warnings: string[] = [];
  const sender = new SnapshotSender({
    group: 0,
    clock,
    snapshots: from,
    firstTransfer: 1,
    chunkBytes: 256 * 1024,
    retryAfterMs: 10,
    offeredAt: () => ({ brings: 1, reign: 4 as Reign, leads: true }),
    send: (_, message) => sent.push(message),
    done: () => undefined,
    damaged: () => undefined,
    warn: (message) => warnings.push(message),
  });
  const there = await SnapshotStore.open({
    fileSystem: new MemoryFileSystem().mount(),
    directory: '/snapshots',
  });
  const receiver = new SnapshotReceiver({
    snapshots: there,
    send: (_, message) => answers.push(message),
    received: () => undefined,
    failed: (error) => {
      throw error;
    },
  });
  const passOn = async (messages: number): Promise<void> => {
    for (let passed = 0; passed < messages; passed++) {
      await settled();
      const message = sent.shift();
      if (message?.type === 'snapshot-offer') receiver.offered(a, message);
      if (message?.type === 'snapshot-chunk')
        receiver.chunk(a, message.transfer, message.offset, message.chunk);
      await settled();
      const answer = answers.shift();
      if (answer?.type === 'snapshot-progress') sender.progress(b, answer.transfer, answer.nextOffset);
    }
  };
  return { sender, sent, there, warnings, passOn };
}

test('a peer that answers late gets no chunk of a file that was pruned meanwhile', async () => {
  const store = await SnapshotStore.open({
    fileSystem: new MemoryFileSystem().mount(),
    directory: '/snapshots',
  });
  await write(store, 100, 1);
  const { sender, sent, there, passOn } = await exchange(store);
  sender.start(b);
  await settled();
  sent.length = 0;
  sender.tick(10);
  await store.prune(await write(store, 200, 2));
  await passOn(1);
  await settled();
  expect([sent, sender.isSending]).toEqual([[], false]);
  sender.start(b);
  await passOn(5);
  expect(there.latest(0)?.index).toBe(200);
});

test('what a peer has of one file is not filled up with another that takes its place meanwhile', async () => {
  const disk = new MemoryFileSystem().mount();
  let release: (() => void) | undefined;
  let isHeld = false;
  const fileSystem: FileSystem = {
    ...disk,
    open: (path, mode) => disk.open(path, mode),
    async syncDirectory(path) {
      if (isHeld)
        await new Promise<void>((resolve) => {
          release = resolve;
        });
      return disk.syncDirectory(path);
    },
  };
  const store = await SnapshotStore.open({ fileSystem, directory: '/snapshots' });
  await write(store, 100, 1);
  const { sender, sent, there, passOn } = await exchange(store);
  sender.start(b);
  await passOn(2);
  sender.stop();
  sent.length = 0;
  // The same position is written anew, and the directory is being synced.
  isHeld = true;
  const second = write(store, 100, 2);
  await settled();
  sender.start(b);
  await settled();
  isHeld = false;
  release?.();
  await second;
  sender.start(b);
  await passOn(10);
  const reader = await there.reader(there.latest(0) as SnapshotMeta);
  const values = new Set<number>();
  for (let offset = 0; offset < reader.sizeBytes; offset += 65_536)
    for (const byte of await reader.read(offset, 65_536)) values.add(byte);
  expect([...values]).toEqual([2]);
});

describe('a file that another one replaces while it is being opened', () => {
  /** Node b has the first part of a file of ones; `reopen` offers it again and lets a file of twos take its place. */
  async function replacedWhileOpening() {
    const memory = new MemoryFileSystem();
    const disk = memory.mount();
    const opening: (() => void)[] = [];
    let isHeld = false;
    const fileSystem: FileSystem = {
      ...disk,
      async open(path, mode) {
        if (isHeld && mode === 'read') await new Promise<void>((resolve) => opening.push(resolve));
        return disk.open(path, mode);
      },
    };
    const store = await SnapshotStore.open({ fileSystem, directory: '/snapshots' });
    await write(store, 100, 1);
    const parts = await exchange(store);
    const { sender, sent, passOn } = parts;
    sender.start(b);
    await passOn(2);
    sender.stop();
    sent.length = 0;
    const reopen = async (spoil = (): void => undefined): Promise<void> => {
      isHeld = true;
      sender.start(b);
      await settled();
      expect(opening).toHaveLength(1);
      isHeld = false;
      await write(store, 100, 2);
      spoil();
      opening.pop()?.();
      await settled();
    };
    return { ...parts, memory, reopen };
  }

  test('is not offered under the number of the first', async () => {
    const { sent, reopen } = await replacedWhileOpening();
    await reopen();
    expect(sent).toEqual([]);
  });

  test('is not told as damaged, if it cannot be read', async () => {
    const { warnings, memory, reopen } = await replacedWhileOpening();
    const path = '/snapshots/0-1-100-4.qsnap';
    await reopen(() => memory.overwrite(path, memory.image(path).byteLength - 32, new Uint8Array(32)));
    expect(warnings).toEqual([]);
  });

  test('is not offered by a sender that was stopped meanwhile', async () => {
    const { sender, sent } = await replacedWhileOpening();
    sender.start(b);
    sender.stop();
    await settled();
    expect(sent).toEqual([]);
  });
});

describe('gives way to the one before', () => {
  async function sendTwice(spoil: (memory: MemoryFileSystem, path: string) => FileSystem | undefined) {
    const memory = new MemoryFileSystem();
    let fileSystem: FileSystem = memory.mount();
    const store = await SnapshotStore.open({
      fileSystem: { ...fileSystem, open: (path, mode) => fileSystem.open(path, mode) },
      directory: '/snapshots',
    });
    for (const index of [100, 200]) await write(store, index, 1);
    fileSystem = spoil(memory, '/snapshots/0-1-200-4.qsnap') ?? fileSystem;
    const { sender, there, warnings, passOn } = await exchange(store);
    for (let attempt = 0; attempt < 2; attempt++) {
      sender.start(b);
      await passOn(6);
    }
    expect(there.latest(0)?.index).toBe(100);
    expect(warnings).toEqual(['a snapshot cannot be read: the previous one is used instead']);
  }

  test('one that has rotted since the start', () =>
    sendTwice((memory, path) => {
      memory.overwrite(path, 400_000, Uint8Array.of(9));
      return undefined;
    }));

  test('one whose end is lost', () =>
    sendTwice((memory, path) => {
      memory.overwrite(path, memory.image(path).byteLength - 32, new Uint8Array(32));
      return undefined;
    }));

  test('one with a sector that the disk does not give', () =>
    sendTwice((memory, path) => {
      const failing = faultyFileSystem(memory.mount(), { random: seededRandom(1) });
      failing.set({ fail: { errno: 'EIO', on: ['read'] } });
      const sound = memory.mount();
      return { ...sound, open: (at, mode) => (at === path ? failing : sound).open(at, mode) };
    }));
});
