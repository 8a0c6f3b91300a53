// @module-tag slow
/** Authenticated peers send damaged hellos, answers and pings. Each ends in a link, a rejection or a close. */
import { type Clock, decodeValue, encodeValue, type NodeId, type Random, seededRandom } from '@quorate/core';
import type { ByteStream, ListenOptions, Transport } from '@quorate/core/internal';
import { NodeRuntime } from '@quorate/core/internal';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { needsFullSecret } from '../../../../consensus/src/format/access.ts';
import { FrameReader } from '../../../../core/src/socket/frame-reader.ts';
import { encodeHello, encodeRejection } from '../../../../core/src/socket/hello.ts';
import {
  encodeControlFrame,
  frameBytesMax,
  frameTypes,
  headerBytes,
} from '../../../../core/src/wire/frame.ts';
import { manualClock } from '../../../../core/test/manual-clock.ts';
import { MemoryStream } from '../../../../core/test/socket/memory-stream.ts';
import { mutated } from '../../../../core/test/wire/fuzzing.ts';
import { discover } from '../../../src/hosts/machines/discovery.ts';
import { foundOrJoin } from '../../../src/hosts/machines/founder.ts';
import { MemberMesh } from '../../../src/node/network/member-mesh.ts';
import { PeerEvidence } from '../../../src/node/network/peer-evidence.ts';

const mutations = 2_000;
const [a, b, c] = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId];
const addresses = [
  [a, 'a.test:1'],
  [b, 'b.test:1'],
] as const;
const cluster = {
  ...{
    epoch: 1,
    algorithm: 'raft',
    acceptQuorum: undefined,
    members: [a, b],
    groups: 1,
    countFrom: undefined,
  },
  ...{ electionTimeoutMs: [500, 1_000] as const, heartbeatMs: 100 },
};
const greeting = {
  disk: 'of b',
  life: 'first',
  synced: 7,
  syncedAtStart: 7,
  address: 'b.test:1',
  silenceMs: 2_000,
  wallMs: 0,
};
const fromB = { name: b, peer: a, clusterId: 'one' };
/** The sources of core have another type of node names than its build. */
const hello = (fields: object): Uint8Array => encodeHello(fields as Parameters<typeof encodeHello>[0]);
const frames = {
  member: hello({ ...fromB, role: 'member', about: greeting }),
  answer: hello({
    ...fromB,
    role: 'member',
    about: { ...greeting, roster: { ...cluster, addresses } },
  }),
  founder: hello({
    ...fromB,
    role: 'founder',
    clusterId: undefined,
    about: { disk: 'of b', terms: 'hash', termsText: 'raft' },
  }),
  client: hello({ ...fromB, role: 'guest', name: 'app~client~1' }),
  ping: encodeControlFrame(frameTypes.ping, 8),
  rejection: encodeRejection(needsFullSecret('this')),
};

/** Three of four have a valid checksum, or hardly any would get past it. */
function damaged(frame: Uint8Array, random: Random): Uint8Array {
  const corpus = Object.values(frames);
  if (random.chance(0.25)) return mutated(frame, corpus, random);
  for (;;) {
    try {
      const body = decodeValue(mutated(frame.subarray(headerBytes), corpus, random));
      if (encodeValue(body).length > 0) return encodeControlFrame(frame[3] as number, body);
    } catch {
      // It is not MessagePack, which the frames with a wrong checksum and the tests of the codec cover.
    }
  }
}

/** The other end of a connection. It sends these bytes, and records the types of the frames that it gets. */
function peer(clock: Clock, ...sent: Uint8Array[]) {
  const [near, far] = MemoryStream.pair(clock);
  const types: number[] = [];
  const reader = new FrameReader(frameBytesMax);
  far.start({
    onBytes: (bytes) => reader.read(bytes, (frame) => types.push(frame[3] as number) > 0),
    onSent: () => undefined,
    onClosed: () => undefined,
  });
  for (const bytes of sent) far.write(bytes);
  return { near, types };
}

function setUp(label: string) {
  const clock = manualClock();
  const random = seededRandom(1).fork(label);
  return { clock, random, runtime: new NodeRuntime({ node: a, clock, random }) };
}

function meshOn(runtime: NodeRuntime, connect: Transport['connect']): MemberMesh {
  return new MemberMesh({
    ...{
      runtime,
      connect,
      clusterId: 'one',
      disk: 'of a',
      life: 'own',
      synced: () => 1,
      syncedAtStart: 1,
      cluster: () => cluster,
    },
    network: { addresses, learned: [], here: [a] },
    evidence: new PeerEvidence(),
    namedDisk: () => undefined,
    onRolledBack: () => undefined,
  });
}

const unreachable = (): Promise<ByteStream> => Promise.reject(new Error('ECONNREFUSED'));
/** Longer than the handshake and the patience with a client. */
const everyDeadlineMs = 13_000;
const batch = 50;

test.for([
  ['a hello of a member', 'full', [], frames.member],
  ['a hello of a founder', 'full', [], frames.founder],
  ['a hello of a client', 'client', [], frames.client],
  ['a hello of a member that has only the client secret', 'client', [], frames.member],
  ['a ping', 'full', [frames.member], frames.ping],
  ['a rejection on a link', 'full', [frames.member], frames.rejection],
] as const)('a member survives damage to %s', async ([label, access, before, frame]) => {
  const { clock, random, runtime } = setUp(label);
  const mesh = meshOn(runtime, unreachable);
  for (let done = 0; done < mutations; done += batch) {
    const peers = Array.from({ length: batch }, () => peer(clock, ...before, damaged(frame, random)));
    for (const { near } of peers) mesh.accept(near, access);
    await clock.settle();
    const linked = runtime.inspect().peers.map((one) => one.peer);
    if (access === 'client') expect(linked.filter((name) => !name.startsWith('app~client~'))).toEqual([]);
    await clock.advance(everyDeadlineMs);
    expect(peers.filter(({ near }) => !near.isClosed).length).toBeLessThanOrEqual(
      runtime.inspect().peers.length,
    );
    expect(mesh.roster.addresses.length).toBeLessThan(64);
  }
  const { near, types } = peer(clock, frames.client);
  mesh.accept(near, 'client');
  await clock.settle();
  expect(types).toEqual([frameTypes.hello]);
  mesh.close();
});

test('a member survives damage to the answers that it gets', async () => {
  const { clock, random, runtime } = setUp('answers');
  let links = 0;
  for (let done = 0; done < mutations; done++) {
    const { near } = peer(clock, damaged(frames.answer, random));
    const mesh = meshOn(runtime, (address) =>
      address === 'b.test:1' ? Promise.resolve(near) : unreachable(),
    );
    await clock.settle();
    links += runtime.inspect().peers.length;
    mesh.close();
    expect([near.isClosed, runtime.inspect().peers]).toEqual([true, []]);
  }
  expect(links).toBeGreaterThan(0);
  expect(links).toBeLessThan(mutations / 2);
});

test('a client survives damage to the answers that it gets', async () => {
  const { clock, random, runtime } = setUp('discovery');
  const outcomes = new Set<unknown>();
  for (let done = 0; done < mutations; done++) {
    const { near } = peer(clock, damaged(frames.answer, random));
    const transport = { connect: async () => near, listen: () => expect.unreachable() };
    const found = discover({
      runtime,
      transport,
      self: c,
      seeds: [[b, 'b.test:1']],
      timeoutMs: 10,
      signal: undefined,
    });
    const outcome = found.then(
      ({ roster }) => roster.members.length > 0,
      (error) => error.code,
    );
    await clock.settle();
    await clock.advance(10);
    outcomes.add(await outcome);
    expect(near.isClosed).toBe(true);
  }
  const codes = ['ERR_FRAME_INVALID', 'ERR_FOREIGN_DATA', 'ERR_INCOMPATIBLE', 'ERR_NO_QUORUM'];
  expect(outcomes).toEqual(new Set([true, ...codes]));
});

test('a founder that has not heard every member founds nothing, whatever it is sent', async () => {
  const { clock, random, runtime } = setUp('founder');
  const stopping = new AbortController();
  let listening: ListenOptions | undefined;
  const listen: Transport['listen'] = async (_, options) => {
    listening = options;
    return { close: () => undefined };
  };
  const founded = foundOrJoin({
    silenceMs: 0,
    ...{
      runtime,
      transport: { connect: unreachable, listen },
      fileSystem: new MemoryFileSystem(),
      directory: '/a',
    },
    network: {
      addresses: [...addresses, ['unheard' as NodeId, 'unheard.test:1']],
      here: [a],
      listen: undefined,
    },
    terms: { ...cluster, members: [a, b, 'unheard' as NodeId] },
    ...{ newDiskId: () => 'of a', timeoutMs: 2 ** 30, stopped: stopping.signal, warn: () => undefined },
  }).catch((error: unknown) => error);
  while (listening === undefined) await clock.settle();
  for (let done = 0; done < mutations; done += batch) {
    const peers = Array.from({ length: batch }, () =>
      peer(clock, damaged(random.chance(0.8) ? frames.founder : frames.answer, random)),
    );
    for (const { near } of peers) listening.onStream(near, 'full');
    await clock.settle();
    await clock.advance(everyDeadlineMs);
    expect(peers.filter(({ near }) => !near.isClosed)).toEqual([]);
  }
  stopping.abort('stopped');
  expect(await founded).toBe('stopped');
});
