/**
 * Assembles a node on a given disk with given modules: its replicas, its service actors, its reports and the saving of its
 * state. A worker thread (`node-actor.ts`) and the simulation both run their nodes through this function.
 */

import { hasClientSecret } from '@quorate/consensus/format/access';
import { nodeActorName } from '@quorate/consensus/format/names';
import type {
  DoubtsMessage,
  ModulesMessage,
  NetworkMessage,
  ProblemsMessage,
  ReportMessage,
  RosterMessage,
  SavingMessage,
  Shortage,
} from '@quorate/consensus/format/node-message';
import type { RoomMessage } from '@quorate/consensus/format/room-message';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import type { MachineLookup } from '@quorate/consensus/state/effects';
import {
  type ActorContext,
  type ActorRef,
  type Behavior,
  CodedError,
  type NodeId,
  text,
} from '@quorate/core';
import { inTime, isFromGuest, nodeOf } from '@quorate/core/internal';
import { DiskReserve, knownSpace } from '@quorate/storage/internal';
import type { MemoryGauge } from '../platform/thread-memory.ts';
import { CopyAdmission } from './copy-admission.ts';
import { DiskGuard } from './disk-guard.ts';
import { LogWatch } from './log-watch.ts';
import { MemoryGuard, type MemoryGuardParts, reviewMemoryEveryMs } from './memory/memory-guard.ts';
import type { NodeMachines } from './node-machines.ts';
import { NodeConnections, type NodeNetworkOptions } from './node-network.ts';
import { doubtsOf, modulesOf, NodeReporter, problemsOf } from './node-report.ts';
import { NodeSaving } from './node-saving.ts';
import { type OpenNodeOptions, openNode } from './open-node.ts';
import { ReplicaRoom } from './replica-room.ts';
import { ServiceHost } from './service-host.ts';

export interface RunNodeOptions extends OpenNodeOptions {
  /** Whether the data survives a restart of the node. Default: true. */
  readonly isOnDisk?: boolean | undefined;
  /** Whether the start of the cluster may still fail, so that no state may be saved yet. Default: false. */
  readonly isStarting?: boolean | undefined;
  /** Set if the cluster has addresses. The node listens and dials once it gets `start-network`. */
  readonly network?: NodeNetworkOptions | undefined;
  /** Default: memory is not limited. */
  readonly gauge?: MemoryGauge | undefined;
  /** Tells clients which state machines `loadMachine` has. Without it, they assume that it has all. */
  readonly machines?: Pick<NodeMachines, 'keys' | 'versionsOf'> | undefined;
}

export interface RunningNode {
  /** The behavior of the node's actor. */
  readonly behavior: Behavior<unknown, unknown>;
  readonly services: Pick<ServiceHost, 'spawn'>;
}

/** A question about the roles waits so long for a check of the disk. A later result goes into the next answer. */
const examineMsMax = 100;

/** @throws CodedError as `openNode` */
export async function runNode(
  context: ActorContext,
  options: RunNodeOptions & MachineLookup,
): Promise<RunningNode> {
  const { fileSystem, directory, tuning, isOnDisk = true, isStarting = false } = options;
  // A start writes to the log, and no file can be removed from a full disk until it has succeeded.
  await new DiskReserve(fileSystem, directory).release();
  let first: OpenedReplica | undefined;
  const reporter = new NodeReporter(context.clock, options.countFrom);
  const saving = new NodeSaving(context.clock, { isOnDisk, isStarting });
  let services: ServiceHost | undefined;
  const relieve = () =>
    services?.relieve(new Map(Array.from(reporter.replicas, ({ group, state }) => [group, state])));
  let isSilent = (_: NodeId): boolean => false;
  const nodesInProcess = () => (options.network?.here ?? first?.replica.run.epoch.members)?.length ?? 1;
  const memory =
    options.gauge &&
    guardMemory(context, reporter, {
      gauge: options.gauge,
      relieve,
      nodesInProcess,
      isSilent: (peer) => isSilent(peer),
    });
  const room =
    options.gauge &&
    new ReplicaRoom({
      serviceBytes: () => services?.heldBytes ?? 0,
      clock: context.clock,
      gauge: options.gauge,
      space: () => knownSpace(fileSystem, directory),
      replicas: () => reporter.replicas,
    });
  const admission = room && new CopyAdmission(context, room);
  if (admission !== undefined) reporter.addCheck(() => ({ problems: admission.problems }));
  let logWatch: LogWatch | undefined;
  const disk =
    fileSystem.space &&
    new DiskGuard({
      context,
      space: () => knownSpace(fileSystem, directory),
      replicas: () => reporter.replicas,
      nodesOnDisk: nodesInProcess,
      onTick: () => logWatch?.review(),
    });
  if (disk !== undefined) reporter.addCheck(() => disk.check());
  const runInBackground = ({ group, replica, state }: OpenedReplica): void =>
    services?.background.watch(group, replica, state, first?.state.catalog.entries() ?? []);
  let connections: NodeConnections | undefined;
  const probing = {
    mayLead: () =>
      connections?.isBlocked !== true && logWatch?.problems().length === 0 && !disk?.check().hasUnfitDisk,
  };
  const opened = await openNode(context, {
    ...options,
    probing: options.network !== undefined || tuning.handsOverWhenSlow === true ? probing : undefined,
    memory,
    admission,
    mayCopy: room && ((group, drop) => room.copies.mayContinue(group, drop)),
    disk,
    upgradeObstacle: options.upgradeObstacle ?? (() => connections?.refusal?.message),
    hasRemoteMembers: options.hasRemoteMembers ?? options.network !== undefined,
    saving: options.saving ?? saving,
    onOpened: (one) => {
      first ??= one;
      reporter.opened(one);
      runInBackground(one);
      saving.replicas.set(one.group, one.replica);
      options.onOpened?.(one);
    },
    onClosed: (group) => {
      reporter.closed(group);
      saving.replicas.delete(group);
      options.onClosed?.(group);
    },
    onSynced: (durationMs) => {
      reporter.synced(durationMs);
      memory?.review();
      options.onSynced?.(durationMs);
    },
  });
  isSilent = opened.isSilent;
  logWatch = new LogWatch({
    clock: context.clock,
    log: opened.store.log,
    directory,
    missingFiles: opened.store.missingFiles,
    syncMsMax: tuning.electionTimeoutMs[1],
    fail: opened.fail,
  });
  reporter.addCheck(() => {
    const problems = logWatch.problems();
    return problems.length === 0 ? {} : { problems, hasUnfitDisk: true };
  });
  reporter.addCheck(() => opened.newGroups());
  const answer = (message: ReportMessage): unknown => {
    if (message.type !== 'report-roles') return reporter.answer(message);
    const checks = [logWatch.trySync(), disk?.examine(), disk && logWatch.examine()].filter(Boolean);
    if (checks.length === 0) return reporter.answer(message);
    const examined = inTime<unknown>(context.clock, examineMsMax, Promise.all(checks), () => undefined);
    return examined.then(() => reporter.answer(message));
  };
  services = new ServiceHost(context, {
    memory,
    fileSystem,
    directory,
    isBackingUp: opened.isBackingUp,
    members: () => first?.replica.run.epoch.members ?? [],
    // Without modules, opening a named group waits, as it does for a module that the app has not supplied yet.
    loadMachine: options.loadMachine ?? (() => new Promise(() => undefined)),
    tuning,
  });
  for (const one of reporter.replicas) runInBackground(one);
  reporter.addCheck(() => ({ problems: services.background.problems }));
  const { network, clusterId, groups = 1, countFrom } = options;
  const fixed = {
    groups,
    countFrom,
    electionTimeoutMs: tuning.electionTimeoutMs,
    heartbeatMs: tuning.heartbeatMs,
  };
  const replicas = {
    stateOf: (group: number) => reporter.replicaOf(group)?.state,
    leads: () => first?.replica.status().role === 'leader',
  };
  connections =
    network && new NodeConnections(network, { clusterId, fileSystem, directory, opened, replicas, fixed });
  const clients = connections?.clients;
  if (clients !== undefined) reporter.addCheck(() => clients.check());
  reporter.addCheck(() => {
    // After a start, a peer counts as heard for an election timeout even if there has never been a link.
    const isUnheard = (node: NodeId): boolean =>
      opened.isSilent(node) ||
      (network?.here.includes(node) === false && context.incarnationOf(node) === undefined);
    const unheard = opened.epoch().members.filter(isUnheard);
    return { unheard, metrics: { unheardMembers: unheard.length } };
  });
  if (connections !== undefined) reporter.addCheck(() => connections.check());
  reporter.addCheck(() => {
    const { problem, quorumRoundTripMs } = opened.slowWatch ?? {};
    if (quorumRoundTripMs === undefined) return {};
    return { ...(problem && { slowness: problem }), metrics: { quorumRoundTripMs } };
  });
  const save = async (message: SavingMessage): Promise<void> => {
    if (network === undefined || message.type !== 'cluster-stops') return saving.receive(message);
    const isLinked = (node: NodeId): boolean =>
      !network.here.includes(node) && context.incarnationOf(node) !== undefined;
    const settleMs = message.settleMs / 2;
    await opened.handOverLeads(isLinked, settleMs);
    return saving.receive({ ...message, settleMs });
  };
  const running = () => ({ actors: services.actors, failure: opened.openingFailure() ?? null });
  const behavior: Behavior<unknown, unknown> = {
    ...opened,
    async stopped() {
      const closed = connections?.close();
      services.stop();
      await saving.saveAll();
      if (closed !== undefined) await closed;
      return opened.stopped?.();
    },
    receive(message, from) {
      if (hasType<RoomMessage>(message, reportTypes)) {
        if (message.room && !hasClientSecret(from)) return room?.answer(message.room);
        if (message.disk && !isFromGuest(from)) return disk?.heard(nodeOf(from), message.disk);
        if (message.shortage === undefined || isFromGuest(from)) return answer(message);
        return memory?.heard(
          nodeOf(from),
          message.shortage === null ? null : checkShortage(message.shortage),
        );
      }
      if (hasType<RosterMessage>(message, ['report-roster'])) return connections?.roster;
      if (hasType<ModulesMessage>(message, ['report-modules'])) return modulesOf(message, options, running);
      if (hasType<ProblemsMessage>(message, ['report-problems'])) return problemsOf(message, context);
      if (!hasType<SavingMessage | DoubtsMessage | NetworkMessage>(message, appTypes))
        return opened.receive(message, from);
      requireApp(from);
      if (message.type === 'start-network') return connections?.start(message.withinMs);
      if (message.type === 'declare-resources') return clients?.declare(message.resources);
      if (message.type === 'cut-links') return connections?.cut(message.peers);
      return message.type === 'report-doubts' ? doubtsOf(reporter.replicas) : save(message);
    },
  };
  return { behavior, services };
}

/** A full node tells its peers, because it has to apply whatever their leaders accept. */
function guardMemory(
  context: ActorContext,
  reporter: NodeReporter,
  parts: Pick<MemoryGuardParts, 'gauge' | 'relieve' | 'nodesInProcess' | 'isSilent'>,
): MemoryGuard {
  const { node, clock, log, timers } = context;
  const release = (): Promise<unknown> => {
    for (const { state } of reporter.replicas) state.trials.releaseCopy();
    return Promise.allSettled(Array.from(reporter.replicas, ({ replica }) => replica.snapshotWritten));
  };
  const announce = (shortage: Shortage | null): void => {
    for (const peer of new Set([...reporter.replicas].flatMap(({ state }) => state.epoch.members))) {
      if (peer !== node)
        context.actor<ReportMessage>(`${peer}/${nodeActorName}`).tell({ type: 'report-roles', shortage });
    }
  };
  const guard = new MemoryGuard({
    ...parts,
    node,
    clock,
    warn: (message) => log.warn(message),
    release,
    announce,
  });
  reporter.addCheck(() => guard.check());
  timers.every(reviewMemoryEveryMs, () => guard.review());
  return guard;
}

/** @throws CodedError ERR_FRAME_INVALID */
function checkShortage({ description, isConfirmed, hasReserve, isCausedByApp }: Shortage): Shortage {
  return {
    description: text(512)(description, 'description'),
    isConfirmed: isConfirmed === true,
    hasReserve: hasReserve === true,
    isCausedByApp: isCausedByApp === true,
  };
}

const reportTypes = ['report-metrics', 'report-roles'] as const;
const appTypes = [
  'cluster-started',
  'cluster-stops',
  'report-doubts',
  'start-network',
  'declare-resources',
  'cut-links',
] as const;

export function hasType<Message extends { readonly type: string }>(
  message: unknown,
  types: readonly Message['type'][],
): message is Message {
  const type = (message as Partial<Message> | null | undefined)?.type;
  return type !== undefined && types.includes(type);
}

/** @throws CodedError ERR_FRAME_INVALID unless `from` runs in the app's thread */
export function requireApp(from: ActorRef): void {
  if (!from.address.startsWith('app/'))
    throw new CodedError('ERR_FRAME_INVALID', 'only the thread of the app may send this message', {});
}
