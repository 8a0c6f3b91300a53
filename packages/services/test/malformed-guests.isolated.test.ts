// @module-tag slow
/**
 * A guest sends damaged handshakes, frames and messages to the actors of running nodes.
 *
 * The messages are recorded from a real workload, so they cover clients, members and every service actor. The simulation
 * fails the run if a replica or an actor stops, or a safety property is violated.
 */
import { defineStateMachine } from '@quorate/consensus';
import { decodeValue, type Envelope, encodeValue, type NodeId, type Random } from '@quorate/core';
import { decodeFrame, encodeFrame, LinkAcceptor, NodeRuntime } from '@quorate/core/internal';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { afterEach, expect, test, vi } from 'vitest';
import type { ReplicaMessage } from '../../consensus/src/format/message.ts';
import { decodeClientMessage, encodeReplicaMessage } from '../../consensus/src/format/message-codec.ts';
import { encodeCreateGroup } from '../../consensus/src/format/payload.ts';
import { groupsMax } from '../../consensus/src/format/tuning.ts';
import { FrameReader } from '../../core/src/socket/frame-reader.ts';
import { encodeHello, type Hello } from '../../core/src/socket/hello.ts';
import { kinds } from '../../core/src/wire/envelope.ts';
import { encodeControlFrame, frameBytesMax, frameTypeOf, frameTypes } from '../../core/src/wire/frame.ts';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { MemoryStream } from '../../core/test/socket/memory-stream.ts';
import { misshapen, mutated } from '../../core/test/wire/fuzzing.ts';
import { WorkloadRun } from '../../simulation/src/workload/workload-run.ts';
import { MemoryFileSystem } from '../../storage/src/disk/memory-file-system.ts';
import {
  AvailableKv,
  availableActor,
  availableActorName,
  blockActor,
  blockActorName,
  Files,
  Jobs,
  serviceStateMachines,
} from '../src/index.ts';
import { defineWorkerActor, workersName } from '../src/jobs/worker-actor.ts';

const seed = Number(process.env['QUORATE_FUZZ_SEED'] ?? 1);
const mutationsPerAlgorithm = 2_000;

afterEach(() => vi.restoreAllMocks());

const counter = defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: (_command: unknown) => ++count,
    query: (_query: unknown) => count,
    snapshot: () => count,
    restore(saved) {
      count = saved as number;
    },
  };
});

/** The jobs of this test are never submitted, so its workers only wait. */
const workers = defineWorkerActor(() => ({ start: () => expect.unreachable(), close: async () => {} }));

/** Nodes that accept guests. Each call of `send` is a new guest. */
class Guests {
  readonly runtimes: readonly NodeRuntime[];
  /** Everything that the nodes have sent to any guest. */
  readonly received: Envelope[] = [];
  readonly #cluster: WorkloadCluster;
  readonly #acceptors = new Map<NodeRuntime, LinkAcceptor>();
  readonly #open: MemoryStream[] = [];
  #count = 0;

  constructor(cluster: WorkloadCluster, run: WorkloadRun) {
    this.#cluster = cluster;
    this.runtimes = run.cluster.members.map((name) => run.cluster.node(name).runtime as NodeRuntime);
    for (const runtime of this.runtimes)
      this.#acceptors.set(runtime, new LinkAcceptor({ runtime, clusterId: 'one' }));
  }

  send(runtime: NodeRuntime, bytesAfter: (hello: Uint8Array) => readonly Uint8Array[]): void {
    const [near, far] = MemoryStream.pair(runtime.clock);
    this.#acceptors.get(runtime)?.accept(far);
    const reader = new FrameReader(frameBytesMax);
    const take = (frame: Uint8Array): boolean => {
      if (frameTypeOf(frame) === frameTypes.envelopes) this.received.push(...decodeFrame(frame));
      return true;
    };
    near.start({ onBytes: (bytes) => reader.read(bytes, take), onSent() {}, onClosed() {} });
    const name = `app~${++this.#count}`;
    const hello = encodeHello({
      role: 'guest',
      name,
      peer: runtime.node as string,
      clusterId: 'one',
    } as Hello);
    for (const bytes of bytesAfter(hello)) near.write(bytes);
    this.#open.push(near);
  }

  /** Sends one message to an actor of every node, and returns the codes with which it was rejected. */
  async rejections(actor: string, message: unknown): Promise<readonly string[]> {
    const frame = frameOf(encodeValue([kinds.tell, actor, 'client-0', 0, message]));
    for (const runtime of this.runtimes) this.send(runtime, (hello) => [hello, frame]);
    await this.leaveAfter(100);
    const answers = this.received.splice(0).map(([, , , , body]) => decodeClientMessage(body));
    return answers.flatMap((answer) => (answer.type === 'refused' ? answer.code : [])).sort();
  }

  async leaveAfter(delayMs: number): Promise<void> {
    await this.#cluster.sleep(delayMs);
    for (const stream of this.#open.splice(0)) stream.close();
  }
}

async function withGuests(
  algorithm: string,
  run: (cluster: WorkloadCluster, guests: Guests) => Promise<void>,
) {
  const start = vi.spyOn(WorkloadRun.prototype, 'start');
  const options = {
    algorithm,
    seed,
    faults: false,
    stateMachine: counter,
    stateMachines: { ...serviceStateMachines, counter },
    actors: { [workersName]: workers, [blockActorName]: blockActor, [availableActorName]: availableActor },
  } as const;
  await simulateCluster(options, (cluster) =>
    run(cluster, new Guests(cluster, start.mock.contexts[0] as WorkloadRun)),
  );
}

function frameOf(...envelopes: Uint8Array[]): Uint8Array {
  return encodeFrame(envelopes, Buffer.concat(envelopes).length);
}

/** Runs a workload, and returns the latest message of each kind that any actor has received. */
async function recordTraffic(cluster: WorkloadCluster): Promise<readonly Envelope[]> {
  const latest = new Map<string, Envelope>();
  const { receiveFrame } = NodeRuntime.prototype;
  const spy = vi.spyOn(NodeRuntime.prototype, 'receiveFrame');
  spy.mockImplementation(function (this: NodeRuntime, peer, frame) {
    for (const envelope of decodeFrame(frame.slice())) {
      const [kind, to, , , body] = envelope;
      latest.set(kind > kinds.ask ? `${kind}` : `${to} ${kindOf(body)}`, envelope);
    }
    return receiveFrame.call(this, peer, frame);
  });
  const session = cluster.session('named');
  await session.propose('one');
  await session.close();
  await cluster.query(null);
  const placed = await cluster.openGroup('placed', { stateMachine: 'counter', members: ['a'] });
  await placed.propose('one');
  await placed.reconfigure({ members: ['b', 'c'] });
  await cluster.openGroup('removed', { stateMachine: 'counter' });
  await cluster.removeGroup('removed');
  const [files, available] = [
    await Files.open(cluster, { smallFileBytes: 0 }),
    await AvailableKv.open(cluster),
  ];
  await files.writeFile('/kept', 'kept');
  await files.writeFile('/removed', 'removed');
  await files.readFile('/kept');
  await files.rm('/removed');
  await files.check({ repair: true });
  await available.put('key', 'value');
  await available.get('key');
  await available.sync();
  await (await Jobs.open(cluster)).close();
  await cluster.backup(new MemoryFileSystem(), '/backup');
  await Promise.all([files.close(), available.close()]);
  spy.mockRestore();
  const ofApp = ['report-metrics', 'report-roles', 'report-doubts', 'cluster-stops', 'spawn-service'];
  const copy = { type: 'copy', name: '0'.repeat(64), sources: ['b'], marks: [1] };
  return [
    ...latest.values(),
    ...ofApp.map((type): Envelope => [kinds.ask, 'node', '-', 1, { type }]),
    [kinds.ask, `service-${blockActorName}`, '-', 1, copy],
  ];
}

/** Tells the messages of one actor apart by their first field, and by that of the message or payload inside. */
function kindOf(body: unknown): string {
  if (!Array.isArray(body)) return String((body as { type?: string } | null)?.type);
  const inner = body.find((field) => Array.isArray(field) || field instanceof Uint8Array);
  return `${body[0]} ${typeof body[0] === 'number' || body[0] === 'backup' ? inner?.[0] : ''}`;
}

/** The bytes that one guest sends: its hello and one frame, of which something is wrong. */
function damaged(hello: Uint8Array, envelope: Envelope, random: Random): readonly Uint8Array[] {
  const packed = encodeValue(envelope);
  const frame = frameOf(packed);
  switch (random.below(10)) {
    case 0:
      return [mutated(hello, [frame], random), frame];
    case 1:
      return [
        encodeControlFrame(frameTypes.hello, misshapen(decodeValue(hello.subarray(16)), random)),
        frame,
      ];
    case 2:
      return [hello, mutated(frame, [hello], random)];
    case 3:
      return [hello, frameOf(mutated(packed, [hello], random))];
    case 4:
      return [hello, frameOf(encodeValue(misshapen(envelope, random)))];
    default: {
      const [kind, to, from, ask, body] = envelope;
      const [sentAs, number] = random.chance(0.3) ? [random.below(2), 1] : [kind, ask];
      const message = random.chance(0.1) ? body : misshapen(body, random);
      return [hello, frameOf(encodeValue([sentAs, to, from, number, message]))];
    }
  }
}

test.each(oneInCi(['raft', 'multi-paxos']))(
  '%s: 2,000 mutations of handshakes, frames and messages fail no replica and no actor',
  (algorithm) =>
    withGuests(algorithm, async (cluster, guests) => {
      const corpus = await recordTraffic(cluster);
      const actorsOf = (runtime: NodeRuntime) => runtime.inspect().actors;
      const names = actorsOf(guests.runtimes[0] as NodeRuntime).map(({ name }) => name);
      const services = [workersName, blockActorName, availableActorName].map((name) => `service-${name}`);
      const targets = ['node', 'replica-0', 'client-0', ...services];
      expect(names).toEqual(expect.arrayContaining(targets));
      const random = cluster.random.fork(algorithm);
      const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
      for (let count = 1; count <= mutationsPerAlgorithm; count++) {
        const [kind, to, from, ask, body] = pick(corpus);
        const actor = names.includes(to) && random.chance(0.9) ? to : pick(names);
        guests.send(pick(guests.runtimes), (hello) => damaged(hello, [kind, actor, from, ask, body], random));
        if (count % 100 === 0) await guests.leaveAfter(20);
      }
      await cluster.sleep(2_000);
      expect(guests.runtimes.flatMap(actorsOf).filter(({ restarts }) => restarts > 0)).toEqual([]);
      // Every actor was reached, and none has sent a guest what only members get.
      expect(guests.received.map(([, , from]) => from)).toEqual(expect.arrayContaining(targets));
      for (const [kind, , , , body] of guests.received) if (kind === kinds.tell) decodeClientMessage(body);
      const later = cluster.addClient('later');
      expect(await later.propose('after')).toBe(await later.query(null));
    }),
);

test('a guest cannot make an epoch or a group that could never have a quorum', () =>
  withGuests('raft', async (cluster, guests) => {
    await cluster.openGroup('placed', { stateMachine: 'counter', members: ['a'] });
    // The first named group follows the numbered ones.
    const number = groupsMax;
    const rejections = (group: number, message: ReplicaMessage) =>
      guests.rejections(`replica-${group}`, encodeReplicaMessage(message));
    const reconfigure = (group: number, members: string[], acceptQuorum?: number) => {
      const change = {
        fromEpoch: 1,
        algorithm: 'multi-paxos',
        acceptQuorum,
        members: members as NodeId[],
        renewed: [],
      };
      return rejections(group, { type: 'reconfigure', request: 1, withinMs: 1_000, change });
    };
    expect(await reconfigure(0, ['a'])).toEqual(Array(3).fill('ERR_NOT_ALLOWED'));
    for (const members of [[], ['a', 'a']]) {
      expect(await reconfigure(number, members)).toContain('ERR_OPTION_INVALID');
      const payload = encodeCreateGroup(
        { name: 'new', key: 'counter', version: 1 },
        undefined,
        members as NodeId[],
      );
      expect(await rejections(0, { type: 'propose', request: 1, payload })).toContain('ERR_OPTION_INVALID');
    }
    expect(await reconfigure(number, ['a', 'no/name'])).toContain('ERR_OPTION_INVALID');
    expect(await reconfigure(number, ['a'], 2)).toContain('ERR_OPTION_INVALID');
    expect(await reconfigure(number, ['a'])).not.toContain('ERR_OPTION_INVALID');
  }));
