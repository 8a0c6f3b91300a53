// @module-tag slow
/** A snapshot transfer joins one life of a sender to one receiver: what another life sends is not part of it. */
import { type CodedError, type NodeId, seededRandom } from '@quorate/core';
import {
  faultyFileSystem,
  MemoryFileSystem,
  type SnapshotMeta,
  SnapshotStore,
} from '@quorate/storage/internal';
import { describe, expect, test } from 'vitest';
import type { ReplicaMessage, SnapshotOffer } from '../../src/format/message.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import {
  SnapshotReceiver,
  SnapshotSender,
  type SnapshotSenderOptions,
} from '../../src/replica/snapshots/snapshot-transfer.ts';

const [leader, lagging] = ['a', 'b'] as [NodeId, NodeId];
const clock = {
  nowMs: () => 0,
  wallMs: () => 0,
  after: () => ({ cancel: () => undefined }),
  defer: (run: () => void) => run(),
};

async function storeWith(index: number, filledWith: number, bytes: number): Promise<SnapshotStore> {
  const store = await openStore();
  const writer = await store.create({ group: 0, epoch: 1, index, reign: 4 });
  await writer.append(new Uint8Array(bytes).fill(filledWith));
  await writer.commit();
  return store;
}

const openStore = (): Promise<SnapshotStore> =>
  SnapshotStore.open({ fileSystem: new MemoryFileSystem().mount(), directory: '/snapshots' });

/** One life of the sending replica; what it sends is kept until `passOn` delivers it. */
function life(
  snapshots: SnapshotStore,
  offeredAt: SnapshotSenderOptions['offeredAt'] = () => ({ brings: 1, reign: 4 as Reign, leads: true }),
  growth?: SnapshotSenderOptions['growth'],
): {
  readonly sender: SnapshotSender;
  readonly sent: ReplicaMessage[];
  /** Of each transfer that has ended, whether it was delivered. */
  readonly ended: boolean[];
} {
  const sent: ReplicaMessage[] = [];
  const ended: boolean[] = [];
  const sender = new SnapshotSender({
    group: 0,
    clock,
    offeredAt,
    snapshots,
    firstTransfer: 1,
    chunkBytes: 256 * 1024,
    growth,
    retryAfterMs: 10,
    send: (_, message) => sent.push(message),
    warn: () => undefined,
    done: (_, delivered) => ended.push(delivered),
    damaged: () => undefined,
  });
  return { sender, sent, ended };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function untilQuiet(
  from: ReturnType<typeof life>,
  receiver: SnapshotReceiver,
  answers: ReplicaMessage[],
  deliveriesMax = 1_000,
): Promise<void> {
  for (let delivered = 0; delivered < deliveriesMax; ) {
    for (let turn = 0; turn < 20; turn++) await settled();
    const message = from.sent.shift();
    const answer = answers.shift();
    if (message === undefined && answer === undefined) return;
    if (message !== undefined) delivered += 1;
    if (message?.type === 'snapshot-offer') receiver.offered(leader, message);
    if (message?.type === 'snapshot-chunk')
      receiver.chunk(leader, message.transfer, message.offset, message.chunk);
    if (answer?.type === 'snapshot-progress')
      from.sender.progress(lagging, answer.transfer, answer.nextOffset);
  }
}

/** A receiver with a store of its own, and what it answers and has received. */
async function receiverOnItsOwn() {
  const received: SnapshotOffer[] = [];
  const answers: ReplicaMessage[] = [];
  const store = await openStore();
  const receiver = new SnapshotReceiver({
    snapshots: store,
    send: (_, message) => answers.push(message),
    received: (_, offer) => received.push(offer),
    failed: (error) => {
      throw error;
    },
  });
  return { receiver, store, received, answers };
}

test('a sender that died in the middle and came back with a newer snapshot does not finish the old one', async () => {
  const { receiver, store, received, answers } = await receiverOnItsOwn();
  // The first life sends its snapshot at 100, filled with ones, and dies after the first chunk.
  const first = life(await storeWith(100, 1, 600_000));
  first.sender.start(lagging);
  await untilQuiet(first, receiver, answers, 2);
  answers.length = 0;
  // The second life has one at 200, filled with twos.
  const second = life(await storeWith(200, 2, 900_000));
  second.sender.start(lagging);
  await untilQuiet(second, receiver, answers);

  expect(received.map(({ last }) => last.index)).toEqual([200 as LogIndex]);
  const meta = store.latest(0) as SnapshotMeta;
  const reader = await store.reader(meta);
  const values = new Set<number>();
  for (let offset = 0; offset < reader.sizeBytes; offset += 65_536)
    for (const byte of await reader.read(offset, 65_536)) values.add(byte);
  expect([...values]).toEqual([meta.index === 100 ? 1 : 2]);
});

test('a sender that died does not keep others from sending for ever, whatever reign it had promised', async () => {
  const received: SnapshotOffer[] = [];
  const answers: ReplicaMessage[] = [];
  const receiver = new SnapshotReceiver({
    snapshots: await openStore(),
    send: (_, message) => answers.push(message),
    received: (_, offer) => received.push(offer),
    failed: (error) => {
      throw error;
    },
  });
  // In Multi-Paxos an acceptor that no leader obeys may have promised more than the leader rules under.
  const dead = life(await storeWith(100, 1, 600_000));
  dead.sender.start(lagging);
  await untilQuiet(dead, receiver, answers, 2);
  answers.length = 0;
  const alive: ReplicaMessage[] = [];
  let now = 0;
  const sender = new SnapshotSender({
    group: 0,
    offeredAt: () => ({ brings: 1, reign: 4 as Reign, leads: true }),
    clock: { ...clock, nowMs: () => now },
    snapshots: await storeWith(200, 2, 600_000),
    firstTransfer: 1,
    chunkBytes: 256 * 1024,
    retryAfterMs: 10,
    send: (_, message) => alive.push(message),
    warn: () => undefined,
    done: () => undefined,
    damaged: () => undefined,
  });
  for (let attempt = 0; attempt < 20 && received.length === 0; attempt++) {
    sender.start(lagging);
    for (let tick = 0; tick < 25; tick++) {
      now += 10;
      sender.tick(now);
      for (let turn = 0; turn < 20; turn++) await settled();
      for (const message of alive.splice(0)) {
        if (message.type === 'snapshot-offer') receiver.offered('c' as NodeId, message);
        if (message.type === 'snapshot-chunk')
          receiver.chunk('c' as NodeId, message.transfer, message.offset, message.chunk);
      }
      for (let turn = 0; turn < 20; turn++) await settled();
      for (const answer of answers.splice(0))
        if (answer.type === 'snapshot-progress') sender.progress(lagging, answer.transfer, answer.nextOffset);
    }
  }
  expect(received.map(({ last }) => last.index)).toEqual([200 as LogIndex]);
});

test('of two living senders of the same reign one gets to the end, however often the other offers', async () => {
  const received: SnapshotOffer[] = [];
  const answers: { readonly to: NodeId; readonly message: ReplicaMessage }[] = [];
  const receiver = new SnapshotReceiver({
    snapshots: await openStore(),
    send: (to, message) => answers.push({ to, message }),
    received: (_, offer) => received.push(offer),
    failed: (error) => {
      throw error;
    },
  });
  let now = 0;
  const onTheWay: { readonly from: NodeId; readonly message: ReplicaMessage }[] = [];
  const senders = new Map<NodeId, SnapshotSender>();
  for (const from of ['c', 'd'] as NodeId[]) {
    const sender = new SnapshotSender({
      group: 0,
      offeredAt: () => ({ brings: 1, reign: 4 as Reign, leads: true }),
      clock: { ...clock, nowMs: () => now },
      snapshots: await storeWith(200, 2, 100_000),
      firstTransfer: 1,
      chunkBytes: 10_000,
      retryAfterMs: 10,
      send: (_, message) => onTheWay.push({ from, message }),
      warn: () => undefined,
      done: () => undefined,
      damaged: () => undefined,
    });
    senders.set(from, sender);
    sender.start(lagging);
  }
  // A message takes three milliseconds, so that a transfer takes longer than a sender waits for an answer.
  for (let step = 0; step < 200 && received.length === 0; step++) {
    now += 3;
    for (const sender of senders.values()) sender.tick(now);
    for (let turn = 0; turn < 20; turn++) await settled();
    for (const { from, message } of onTheWay.splice(0)) {
      if (message.type === 'snapshot-offer') receiver.offered(from, message);
      if (message.type === 'snapshot-chunk')
        receiver.chunk(from, message.transfer, message.offset, message.chunk);
      for (let turn = 0; turn < 20; turn++) await settled();
    }
    for (const { to, message } of answers.splice(0)) {
      if (message.type === 'snapshot-progress')
        senders.get(to)?.progress(lagging, message.transfer, message.nextOffset);
    }
  }
  expect(received.map(({ last }) => last.index)).toEqual([200 as LogIndex]);
});

describe('a transfer that was cut off for so long that its sender gave it up', () => {
  const position = (index: number) => ({ group: 0, epoch: 1, index, reign: 4 });

  async function take(store: SnapshotStore, index: number, filledWith: number): Promise<void> {
    const writer = await store.create(position(index));
    await writer.append(new Uint8Array(600_000).fill(filledWith));
    await writer.commit();
  }

  /** A receiver that has the first chunk of the snapshot at 100, filled with ones; `again` is one more try. */
  async function cutOff(brings = (_index: number) => 1) {
    const snapshots = await openStore();
    await take(snapshots, 100, 1);
    const stands = { reign: 4 as Reign };
    const from = life(snapshots, ({ index }) => ({
      brings: brings(index),
      reign: stands.reign,
      leads: true,
    }));
    const { receiver, store, received, answers } = await receiverOnItsOwn();
    from.sender.start(lagging);
    await untilQuiet(from, receiver, answers, 2);
    for (let turn = 0; turn < 20; turn++) await settled();
    // The answer to that chunk is lost, and so is whatever the sender says until it gives up.
    for (let tick = 1; from.ended.length === 0; tick++) from.sender.tick(tick * 1_000);
    from.sent.length = 0;
    answers.length = 0;
    const again = async (): Promise<readonly number[]> => {
      const offsets: number[] = [];
      const { push } = from.sent;
      from.sent.push = (message) => {
        if (message.type === 'snapshot-chunk') offsets.push(message.offset);
        return push.call(from.sent, message);
      };
      from.sender.start(lagging);
      await untilQuiet(from, receiver, answers);
      return offsets;
    };
    const content = async (): Promise<readonly number[]> => {
      const reader = await store.reader(store.latest(0) as SnapshotMeta);
      const values = new Set<number>();
      for (let offset = 0; offset < reader.sizeBytes; offset += 65_536)
        for (const byte of await reader.read(offset, 65_536)) values.add(byte);
      return [...values];
    };
    return { snapshots, from, received, again, content, stands };
  }

  test('goes on where it stood, under the reign in which the sender leads now', async () => {
    const { from, received, again, stands } = await cutOff();
    expect(from.ended).toEqual([false]);
    stands.reign = 6 as Reign;
    expect(await again()).toEqual([262_144, 524_288]);
    expect(from.ended).toEqual([false, true]);
    expect(received).toMatchObject([{ last: { index: 100 }, reign: 6 }]);
  });

  test('goes on while a newer snapshot is there, and that one is sent the next time', async () => {
    const { snapshots, received, again } = await cutOff();
    await take(snapshots, 200, 2);
    expect(await again()).toEqual([262_144, 524_288]);
    expect(await again()).toEqual([0, 262_144, 524_288]);
    expect(received.map(({ last }) => last.index)).toEqual([100, 200]);
  });

  test('begins anew when what was sent is pruned', async () => {
    const { snapshots, received, again, content } = await cutOff();
    await take(snapshots, 200, 2);
    await snapshots.prune(position(200));
    expect(await again()).toEqual([0, 262_144, 524_288]);
    expect(received.map(({ last }) => last.index)).toEqual([200]);
    expect(await content()).toEqual([2]);
  });

  test('begins anew when other bytes stand at the same position', async () => {
    const { snapshots, again, content } = await cutOff();
    await take(snapshots, 100, 2);
    expect(await again()).toEqual([0, 262_144, 524_288]);
    expect(await content()).toEqual([2]);
  });

  test('begins anew when only the newest brings its receiver into the next epoch', async () => {
    const { snapshots, received, again } = await cutOff((index) => (index === 200 ? 2 : 1));
    await take(snapshots, 200, 2);
    expect(await again()).toEqual([0, 262_144, 524_288]);
    expect(received.map(({ last }) => last.index)).toEqual([200]);
  });
});

test.each(['create', 'write', 'datasync', 'rename'] as const)(
  'scenario 39: a disk that is full at the %s of what is received leaves nothing behind, and the next try succeeds',
  async (kind) => {
    const memory = new MemoryFileSystem();
    const disk = faultyFileSystem(memory.mount(), { random: seededRandom(1) });
    const store = await SnapshotStore.open({ fileSystem: disk, directory: '/snapshots' });
    const failures: string[] = [];
    const received: number[] = [];
    const answers: ReplicaMessage[] = [];
    const receiver = new SnapshotReceiver({
      snapshots: store,
      send: (_, message) => answers.push(message),
      received: (_, { last }) => received.push(last.index),
      failed: (error) => failures.push((error as CodedError).code),
    });
    const bytes = 300_000;
    const snapshots = await storeWith(9, 3, bytes);
    for (let attempt = 1; attempt <= 3; attempt++) {
      disk.set({ fail: { errno: 'ENOSPC', on: [kind] } });
      const from = life(snapshots);
      from.sender.start(lagging);
      await untilQuiet(from, receiver, answers);
      expect(failures).toEqual(new Array(attempt).fill('ERR_DISK_FULL'));
      expect(memory.paths()).toEqual([]);
      expect(store.latest(0)).toBeUndefined();
    }
    disk.set({});
    const from = life(snapshots);
    from.sender.start(lagging);
    await untilQuiet(from, receiver, answers);
    expect(received).toEqual([9]);
    expect(store.latest(0)).toMatchObject({ index: 9, sizeBytes: bytes });
    expect(memory.paths()).toHaveLength(1);
  },
);

test('between machines, chunks grow, and the second answer after a retry sends none again', async () => {
  const growth = { bytesMax: 2 ** 20, heartbeatMs: 100 };
  const { sender, sent } = life(await storeWith(10, 1, 2 ** 21), undefined, growth);
  const after = async (act: () => void): Promise<unknown[]> => {
    act();
    for (let turn = 0; turn < 100; turn++) await settled();
    return sent.splice(0).map((one) => (one.type === 'snapshot-chunk' ? one.chunk.length / 1_024 : one.type));
  };
  const asked = (kibibytes: number) => after(() => sender.progress(lagging, 1, kibibytes * 1_024));
  expect(await after(() => sender.start(lagging))).toEqual(['snapshot-offer']);
  expect([await asked(0), await asked(256)]).toEqual([[256], [512]]);
  expect(await after(() => sender.tick(10))).toEqual(['snapshot-offer']);
  expect([await asked(768), await asked(768)]).toEqual([[256], []]);
  // A chunk that was lost is sent again.
  expect(await after(() => sender.tick(10))).toEqual(['snapshot-offer']);
  expect(await asked(768)).toEqual([256]);
});

describe('a window of chunks', () => {
  const mebibyte = 2 ** 20;
  const content = Buffer.alloc(26 * mebibyte + 5, 'a pattern of 21 bytes');

  /** Delivers in rounds what `carry` makes of the messages, checks the file, and returns the chunks' sizes by round. */
  async function transfer(takesWindow: boolean, carry = (sent: ReplicaMessage[]) => sent) {
    const source = await openStore();
    const writer = await source.create({ group: 0, epoch: 1, index: 9, reign: 4 });
    await writer.append(content);
    await writer.commit();
    const { sender, sent } = life(source, undefined, { bytesMax: 8 * mebibyte, heartbeatMs: 100 });
    const { receiver, store, received, answers } = await receiverOnItsOwn();
    const quiet = async (): Promise<void> => {
      for (let turn = 0; turn < 100; turn++) await settled();
    };
    const rounds: number[][] = [];
    sender.start(lagging);
    while (received.length === 0 && rounds.length < 300) {
      await quiet();
      if (sent.length === 0) sender.tick(10);
      rounds.push(sent.flatMap((one) => (one.type === 'snapshot-chunk' ? one.chunk.length : [])));
      for (const one of carry(sent.splice(0))) {
        if (one.type === 'snapshot-offer') receiver.offered(leader, one);
        if (one.type === 'snapshot-chunk')
          receiver.chunk(leader, one.transfer, one.offset, one.chunk.slice());
      }
      await quiet();
      for (const one of answers.splice(0))
        if (one.type === 'snapshot-progress')
          sender.progress(lagging, one.transfer, one.nextOffset, takesWindow);
    }
    const reader = await store.reader(store.latest(0) as SnapshotMeta);
    expect(content.equals(await reader.read(0, reader.sizeBytes))).toBe(true);
    return rounds;
  }

  const sum = (sizes: number[]): number => sizes.reduce((all, size) => all + size, 0);

  test('grows to its limit, and no byte is sent twice', async () => {
    const rounds = await transfer(true);
    expect(Math.max(...rounds.map(sum))).toBe(8 * mebibyte);
    expect(sum(rounds.flat())).toBe(content.length);
  });

  test('is not sent over a link that is not paced', async () => {
    const rounds = await transfer(false);
    expect(rounds.filter(({ length }) => length > 1)).toEqual([]);
    expect(Math.max(...rounds.flat())).toBe(2 * mebibyte);
  });

  test('is given up if the receiver drops what arrives while it writes', async () => {
    const rounds = await transfer(true, (sent) => sent.slice(0, 1));
    expect(rounds.slice(-8).map(({ length }) => length)).toEqual(Array(8).fill(1));
    expect(sum(rounds.flat())).toBeLessThan(1.3 * content.length);
  });

  test.each([1, 2])(
    'brings every byte although chunks are lost, doubled and reordered: seed %i',
    async (seed) => {
      const random = seededRandom(seed);
      const rounds = await transfer(true, (sent) => {
        const carried = sent.flatMap((one) =>
          random.chance(0.1) ? [] : random.chance(0.2) ? [one, one] : [one],
        );
        return random.chance(0.2) ? carried.reverse() : carried;
      });
      expect(sum(rounds.flat())).toBeGreaterThan(content.length);
    },
  );
});
