/** A replica whose protocol says what a test tells it to, on a real log in memory whose calls can be held up. */
import { type ActorRef, type Clock, type NodeId, seededRandom } from '@quorate/core';
import { WriteAheadLog } from '@quorate/storage';
import { faultyFileSystem, MemoryFileSystem, SnapshotStore } from '@quorate/storage/internal';
import { defaultTuning } from '../../src/format/tuning.ts';
import type {
  Effect,
  Input,
  LogIndex,
  Protocol,
  ProtocolStatus,
  Reign,
  Role,
} from '../../src/protocols/protocol.ts';
import { ClusterDecision } from '../../src/replica/cluster-decision.ts';
import { Epochs } from '../../src/replica/epochs.ts';
import { Replica } from '../../src/replica/replica.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';

export const machine = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => ({
  apply: () => null,
  query: () => null,
  snapshot: () => null,
  restore: () => undefined,
}));

/** Emits whatever stands in `pending` at the next tick, and notes what else it is told. */
function scripted(
  pending: Effect<unknown>[],
  inputs: Input<unknown>[],
  is: { role: Role; snapshotIndex: number },
): Protocol<unknown, unknown> {
  const status = (): ProtocolStatus => ({
    role: is.role,
    leader: undefined,
    reign: 1 as Reign,
    commitIndex: 0 as LogIndex,
    lastIndex: 0 as LogIndex,
    snapshotIndex: is.snapshotIndex as LogIndex,
  });
  return {
    name: 'scripted',
    start: () => ({}),
    step: (_state, input, _nowMs, effects) => {
      if (input.type === 'tick') effects.push(...pending.splice(0));
      else inputs.push(input);
    },
    status,
    foundingHardState: () => new Uint8Array(0),
    committedFrom: () => undefined,
    encodeMessage: () => [],
    decodeMessage: () => undefined,
    inspect: () => {
      throw new Error('not inspected');
    },
  };
}

export const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 300; turn++) await new Promise((resolve) => setImmediate(resolve));
};

/** Stands still but for what a test adds. */
export const time = { nowMs: 0 };
const clock: Clock = {
  nowMs: () => time.nowMs,
  wallMs: () => 0,
  after: () => ({ cancel: () => undefined }),
  defer: (run) => void setImmediate(run),
};

export const uncommittedBytesMax = 1 << 20;
const tuning = { ...defaultTuning, uncommittedBytesMax, snapshotEveryBytes: 1 << 30 };

/** @param state what was found at the start */
export async function scriptedReplica(state = new ReplicatedState(machine, firstEpoch)) {
  const is: { role: Role; snapshotIndex: number } = { role: 'follower', snapshotIndex: 0 };
  const blocked = { paths: [] as { pattern: RegExp; kind: string }[], waiting: [] as (() => void)[] };
  const memory = new MemoryFileSystem({
    settle: ({ kind, path }) =>
      blocked.paths.some((one) => one.kind === kind && one.pattern.test(path))
        ? new Promise((resolve) => blocked.waiting.push(resolve))
        : Promise.resolve(),
  });
  const release = (): void => {
    blocked.paths = [];
    for (const go of blocked.waiting.splice(0)) go();
  };
  const disk = faultyFileSystem(memory.mount(), { random: seededRandom(1) });
  const log = await WriteAheadLog.open({
    fileSystem: disk,
    directory: '/log',
    clock: { defer: (run) => void setImmediate(run) },
    onFailure: (error) => failures.push(error),
  });
  const snapshots = await SnapshotStore.open({ fileSystem: disk, directory: '/snapshots' });
  const pending: Effect<unknown>[] = [];
  const inputs: Input<unknown>[] = [];
  const sent: unknown[] = [];
  const failures: unknown[] = [];
  const protocol = scripted(pending, inputs, is);
  const replica = new Replica({
    node: 'a' as NodeId,
    group: 0,
    decision: new ClusterDecision(
      () => [],
      () => undefined,
    ),
    clock,
    random: seededRandom(1),
    log,
    snapshots,
    state,
    restoredFrom: undefined,
    standsAt: undefined,
    tuning,
    mailboxDepth: () => 0,
    peer: () => ({ tell: (message: unknown) => void sent.push(message) }) as unknown as ActorRef,
    warn: (_message, error) => failures.push(error),
    failed: (error) => failures.push(error),
    tryAlgorithm: async () => undefined,
    epochs: (self) =>
      new Epochs(
        {
          replica: self,
          electionTimeoutMs: tuning.electionTimeoutMs,
          node: 'a' as NodeId,
          group: 0,
          diskId: 'disk',
          clock,
          log,
          epochRecord: { epoch: firstEpoch, votingRole: 'voter', previousEpochs: [], machineVersion: 1 },
          pageBytesMax: 1 << 20,
          protocolFor: async () => protocol,
          startProtocol: () => ({}),
        },
        protocol,
        {},
      ),
  });
  return {
    is,
    protocol,
    replica,
    memory,
    disk,
    blocked,
    release,
    snapshots,
    pending,
    inputs,
    sent,
    state,
    failures,
  };
}
