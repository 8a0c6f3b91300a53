/**
 * The actor of a node: opens the log that its groups share and the replica of each group, as an actor of its own.
 *
 * What concerns all groups is done once for the node: the disk, the ticks of the clock, and the failure detector.
 */

import { hasClientSecret, needsFullSecret } from '@quorate/consensus/format/access';
import { type Epoch, type FirstEpoch, firstEpochRecord } from '@quorate/consensus/format/epoch';
import { FirstOpenings } from '@quorate/consensus/format/first-openings';
import { foundingLevel, newestLevel } from '@quorate/consensus/format/level';
import { nodeActorName, replicaActorName } from '@quorate/consensus/format/names';
import { RejectedMessages } from '@quorate/consensus/format/rejected-messages';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import type { Protocol } from '@quorate/consensus/protocols/protocol';
import { ClusterDecision } from '@quorate/consensus/replica/cluster-decision';
import { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import {
  type OpenedReplica,
  openReplica,
  replicaMailbox,
  type SharedReplicaOptions,
} from '@quorate/consensus/replica/open-replica';
import type { ReplicaExtras } from '@quorate/consensus/replica/parts';
import type { Saving } from '@quorate/consensus/replica/state-checks';
import { ClockComparison } from '@quorate/consensus/replica/wall-time/clock-comparison';
import type { MachineLookup } from '@quorate/consensus/state/effects';
import { noMachine } from '@quorate/consensus/state/no-machine';
import type { SessionLimits } from '@quorate/consensus/state/session-table';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import {
  type ActorContext,
  type Address,
  type Behavior,
  CodedError,
  defineActor,
  invariant,
  type Log,
  type NodeId,
} from '@quorate/core';
import { nodeOf, parseAddress } from '@quorate/core/internal';
import type { FileSystem, TornTail } from '@quorate/storage';
import { isBackupRequest } from '../format/backup-message.ts';
import { BackupSource } from './backup-source.ts';
import { GroupHost } from './group-host.ts';
import { NamedReplicas } from './named-replicas.ts';
import { type NodeStore, openNodeStore } from './node-store.ts';
import { SlowWatch, type SlowWatchParts } from './slowness/slow-watch.ts';

/** What a node is opened with. For simulators and tests: an app has a `Cluster`. */
export interface OpenNodeOptions {
  readonly clusterId: string;
  readonly fileSystem: FileSystem;
  readonly directory: string;
  /** The disk that this node is known by; undefined while the cluster starts for the first time. */
  readonly diskId?: string | undefined;
  /** The id for a blank disk. Default: a random one. */
  readonly firstDiskId?: string | undefined;
  /** The version at which the numbered groups begin on a blank disk. Default: that of `machine`. */
  readonly firstVersion?: number | undefined;
  /** How many groups, 1 or more; they are numbered from 0. Default 1. */
  readonly groups?: number;
  /** Of these groups. Without one, group 0 holds only the catalog of the named groups. */
  readonly machine: StateMachineDefinition | undefined;
  /**
   * The state machine of a named group, by its key. The group stays closed for as long as the promise is pending, and
   * without this option.
   */
  readonly loadMachine?: ((key: string) => Promise<StateMachineDefinition>) | undefined;
  /** See `ReplicaExtras.canRun`. */
  readonly canRun?: ReplicaExtras['canRun'];
  readonly hasMachine?: ReplicaExtras['hasMachine'];
  readonly memory?: ReplicaExtras['memory'];
  /** Whether there is room to continue the copy of a group that is moving here. If not, it may call `drop`. Default: true. */
  readonly mayCopy?: ((group: number, drop: () => void) => boolean) | undefined;
  readonly admission?: ReplicaExtras['admission'];
  readonly disk?: ReplicaExtras['disk'];
  /** The epoch that a blank directory begins with; later starts find theirs in the epoch records. */
  readonly epoch: FirstEpoch;
  /**
   * Set if the groups exist already, so that this node learns without a vote until an epoch names it. Holds the current epoch
   * of each group, by its number; for a group that is not named it is `epoch`.
   */
  readonly joins?: ReadonlyMap<number, FirstEpoch> | undefined;
  /** Loads the protocol that an epoch names. */
  readonly loadProtocol: (algorithm: string) => Promise<Protocol<unknown, unknown>>;
  /** These two as in `SharedReplicaOptions`. */
  readonly protocols?: SharedReplicaOptions['protocols'];
  readonly obstacleToSwap?: SharedReplicaOptions['obstacleToSwap'];
  readonly tuning: ReplicaTuning;
  /** Part of what the state is a function of: the same for every member, from the first entry on. */
  readonly sessionLimits?: SessionLimits | undefined;
  /** For a restored cluster: see `ReplicatedState.countFrom`. The same for every member, too. */
  readonly countFrom?: number | undefined;
  /**
   * The highest level at which this node founds a group, or agrees to raise one, as if it ran an earlier release.
   * Default: the newest.
   */
  readonly levelMax?: number | undefined;
  readonly guestsLevel?: ReplicaExtras['guestsLevel'];
  /** Whether the directory is shared, and may have guests from before this start. Default false. */
  readonly mayHaveGuests?: boolean | undefined;
  /** See `ClusterDecision.obstacle`. Default: none. */
  readonly upgradeObstacle?: (() => string | undefined) | undefined;
  /** Whether the other members run in other processes, and so perhaps an earlier release. Default false. */
  readonly hasRemoteMembers?: boolean | undefined;
  /** The version of Node, which marks record so that the error of a mismatch can name it. Default: none. */
  readonly nodeVersion?: string | undefined;
  /** As the option of `Cluster.start`. Default false. */
  readonly acceptReplayedState?: boolean | undefined;
  /**
   * Whether every leader that this node has heard is known to have ended, so that the first opening of a group waits for
   * no lease. `leadership/leader-lease.ts` has the conditions. Default false.
   */
  readonly isUnbound?: boolean | undefined;
  /** Default: marks and snapshots are always allowed. */
  readonly saving?: Saving;
  /** Called when a replica stops permanently, or is left out at its start until it is repaired, because of `error`. */
  readonly onFailure?: (error: unknown) => void;
  /** Lets a checker look inside; called for each numbered group when all are open, and later for each named one. */
  readonly onOpened?: (opened: OpenedReplica) => void;
  /** Called when the replica of a named group has left this node. */
  readonly onClosed?: (group: number) => void;
  /** Called after each commit of the log, with the time that it took. */
  readonly onSynced?: (durationMs: number) => void;
  /** @internal Default: round trips are not timed. */
  readonly probing?: Pick<SlowWatchParts, 'mayLead'> | undefined;
}

/** The actor of a node that is open. */
export interface OpenedNode extends Behavior<unknown, void> {
  /** Whether a backup may still copy the files of the service actors. */
  isBackingUp(): boolean;
  readonly store: Pick<NodeStore, 'diskId' | 'log' | 'missingFiles'>;
  /** The newest epoch that the replica of group 0 has entered. */
  epoch(): Epoch;
  /** See `NamedReplicas.failure`. */
  openingFailure(): NamedReplicas['failure'];
  /** See `NodeRoles.newGroupsFrom`. Empty if the node opens no named groups. */
  newGroups(): { readonly newGroupsFrom?: number };
  /** Whether nothing has been heard from `peer` for an election timeout. */
  isSilent(peer: NodeId): boolean;
  /** @internal Undefined without the option `probing`. */
  readonly slowWatch?: Pick<SlowWatch, 'problem' | 'quorumRoundTripMs'> | undefined;
  /** Stops all replicas permanently. */
  fail(error: unknown): void;
  /** See `GroupHost.handOverLeads`. */
  handOverLeads(isLinked: (node: NodeId) => boolean, withinMs: number): Promise<void>;
}

/**
 * How long the data of an earlier release keeps its formats after a start in a shared directory. An owner that has not
 * been a guest learns of the guests only when they dial, and they pause for up to a second between their attempts.
 */
const guestsDialMs = 3_000;

/** @throws CodedError ERR_FOREIGN_DATA, ERR_LOG_CORRUPT, ERR_DISK_FULL, ERR_DISK_FAILED, ERR_MODULE_INVALID */
export async function openNode(
  context: ActorContext,
  options: OpenNodeOptions & MachineLookup,
): Promise<OpenedNode> {
  const { clusterId, fileSystem, directory, diskId, tuning, groups = 1 } = options;
  const { node, clock, random } = context;
  const opening = new Opening();
  let host: GroupHost | undefined;
  const store = await openNodeStore({
    clusterId,
    node,
    fileSystem,
    directory,
    diskId,
    firstDiskId: options.firstDiskId,
    segmentBytes: tuning.segmentBytes,
    isInMemory: options.saving?.isOnDisk === false,
    keptBytes: tuning.snapshotEveryBytes,
    clock,
    random,
    onSynced: options.onSynced,
    onFailure: (error) => (host === undefined ? opening.fail(error) : host.fail(error)),
    onFull: (error) => context.log.warn('the disk is full: writes wait for room', { error: error.message }),
  });
  if (store.log.torn !== undefined) warnOfTornTail(context.log, store.log.torn);
  const { joins, epoch, machine = noMachine, loadMachine, loadProtocol, sessionLimits } = options;
  const replicas = new Map<number, OpenedReplica>();
  const onOpened = (one: OpenedReplica): void => {
    replicas.set(one.group, one);
    one.replica.transferExtensions = () => slowWatch?.succession.extensions ?? 0;
    one.replica.onLeaderChosen = (leader) => slowWatch?.succession.chosen(one.group, leader);
    options.onOpened?.(one);
  };
  const failed = (error: unknown): void => {
    host?.peerWatch.replicaFailed();
    options.onFailure?.(error);
  };
  const { countFrom, saving, levelMax, nodeVersion, acceptReplayedState } = options;
  const guestsDueAtMs = clock.nowMs() + (options.mayHaveGuests === true ? guestsDialMs : 0);
  const upgradeObstacle = (levelInForce: number): string | undefined =>
    levelInForce < newestLevel && clock.nowMs() < guestsDueAtMs
      ? 'the other processes of the directory are not known yet'
      : options.upgradeObstacle?.();
  const shared = {
    store,
    loadProtocol,
    protocols: options.protocols,
    obstacleToSwap: options.obstacleToSwap,
    tuning,
    sessionLimits,
    failed,
    countFrom,
    saving,
    levelMax,
    guestsLevel: options.guestsLevel,
    nodeVersion,
    acceptReplayedState,
    memory: options.memory,
    admission: options.admission,
    disk: options.disk,
    budgets: new NodeBudgets(clock),
    machineOf: options.machineOf,
    firstOpenings: options.isUnbound === true ? new FirstOpenings<number>() : undefined,
    decision: new ClusterDecision(
      () => replicas.get(0)?.replica.run.epoch.members ?? [],
      () => host?.wakeAll(),
      upgradeObstacle,
    ),
    clockComparison: new ClockComparison(clock, (message) => context.log.warn(message)),
  };
  const { firstVersion = machine.version } = options;
  const votingRole = joins === undefined ? 'voter' : 'learner';
  const level = Math.min(levelMax ?? newestLevel, options.hasRemoteMembers ? foundingLevel : newestLevel);
  const opened: OpenedReplica[] = [];
  let named: NamedReplicas | undefined;
  try {
    const all = Array.from({ length: groups }, (_, group) =>
      spawnReplica(context, group, async (own, isOpen) => {
        const one = await openReplica(own, {
          ...shared,
          group,
          machine,
          firstRecord: firstEpochRecord(joins?.get(group) ?? epoch, votingRole, firstVersion, level),
          isOneOfMany: groups > 1,
          onApplied: group === 0 ? () => named?.followCatalog() : undefined,
          canRun: options.canRun,
          hasMachine: options.hasMachine,
          memberStatuses: () => host?.peerWatch.memberStatuses(),
        });
        opened.push(one);
        isOpen();
        await opening.over;
        invariant(host !== undefined, 'replicas are handed out when all are open');
        return host.behaviorOf(one.replica);
      }),
    );
    // `opening.over` can only reject here: it resolves after all replicas are open.
    await Promise.race([Promise.all(all), opening.over]);
    store.log.forgetRecovered((group) => group < groups);
    await store.establish();
  } catch (error) {
    opening.fail(error);
    for (const { replica } of opened) await replica.stop();
    await store.close();
    throw error;
  }
  opened.sort((one, other) => one.group - other.group);
  const life = random.below(2 ** 32);
  const slowWatch =
    options.probing &&
    new SlowWatch({
      ...options.probing,
      node,
      tuning,
      seed: life,
      members: () => replicas.get(0)?.replica.run.epoch.members ?? [],
      groups: () => replicas.keys(),
      statusOf: (group) => replicas.get(group)?.replica.status(),
      catchUpOf: (group) => replicas.get(group)?.replica,
      transfer: (group, to) => {
        const replica = replicas.get(group)?.replica;
        if (replica !== undefined) host?.wakeFor(replica, () => replica.handOver(to));
      },
      warn: (line) => context.log.warn(line),
    });
  host = new GroupHost({
    node,
    clock,
    tuning,
    timers: context.timers,
    life,
    slowWatch,
    replicas: opened.map(({ replica }) => replica),
    nodeActor: (peer) => context.actor(`${peer}/${nodeActorName}` as Address),
    signsOfLife: (peer) => context.signsOfLife(peer),
    writingForMs: () => store.log.writingForMs,
    watch: (ref) => context.watch(ref),
  });
  opening.succeed();
  for (const one of opened) onOpened(one);
  const [first] = opened;
  invariant(first !== undefined, 'a node has a first group');
  named =
    loadMachine &&
    new NamedReplicas({
      context,
      host,
      first,
      shared,
      loadMachine,
      joins,
      mayCopy: options.mayCopy,
      onOpened,
      onClosed: (group) => {
        replicas.delete(group);
        slowWatch?.succession.forget(group);
        options.onClosed?.(group);
      },
    });
  named?.followCatalog();
  const backups = new BackupSource({
    node,
    clock,
    timers: context.timers,
    fileSystem,
    servicesDirectory: `${directory}/services`,
    replicas,
    waitMsMax: 100 * tuning.electionTimeoutMs[1],
  });
  const groupHost = host;
  return {
    ...nodeBehavior(context, { host, backups, tuning }, () => {
      named?.stop();
      void backups.stop();
      return store.close();
    }),
    store,
    slowWatch,
    isBackingUp: () => backups.isBackingUp,
    epoch: () => first.replica.run.epoch,
    openingFailure: () => named?.failure,
    newGroups: () => (named === undefined ? {} : { newGroupsFrom: named.newGroupsFrom }),
    isSilent: (peer) => groupHost.peerWatch.isSilent(peer),
    fail: (error) => groupHost.fail(error),
    handOverLeads: (isLinked, withinMs) => groupHost.handOverLeads(isLinked, withinMs),
  };
}

/**
 * A torn last write is normal after a power failure. It is reported nevertheless, because an acknowledged write that a
 * faulty disk has lost looks the same, and only the operator knows the disk.
 */
function warnOfTornTail(log: Log, { path, position, bytes }: TornTail): void {
  const line = 'the last commit of the log was torn, and its partial data was discarded';
  log.warn(line, { path, position, bytes });
}

/** Starts the light actor of a group; resolves when its replica is open. Until all are, messages wait. */
function spawnReplica(
  context: ActorContext,
  group: number,
  open: (own: ActorContext, opened: () => void) => Promise<Behavior<unknown, void>>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const definition = defineActor<unknown, void>(async (own) => {
      try {
        return await open(own, resolve);
      } catch (error) {
        // The error ends the opening of the node, and this actor with it.
        reject(error);
        return { receive: () => undefined };
      }
    });
    context.spawn(replicaActorName(group), definition, { mailbox: replicaMailbox });
  });
}

/** How the opening of a node ends: with all of its replicas, or with the first that fails. */
class Opening {
  #succeed: () => void = () => undefined;
  #fail: (error: unknown) => void = () => undefined;
  /** Resolves when all are open; rejects with what went wrong. */
  readonly over = new Promise<void>((resolve, reject) => {
    this.#succeed = resolve;
    this.#fail = reject;
  });

  constructor() {
    // It may reject before it is awaited.
    this.over.catch(() => undefined);
  }

  succeed(): void {
    this.#succeed();
  }

  fail(error: unknown): void {
    this.#fail(error);
  }
}

function nodeBehavior(
  context: ActorContext,
  { host, backups, tuning }: { host: GroupHost; backups: BackupSource; tuning: ReplicaTuning },
  close: () => Promise<void>,
): Behavior<unknown, void> {
  const rejected = new RejectedMessages(context.clock, (line, { message }) =>
    context.log.warn(line, { error: message }),
  );
  host.start();
  return {
    receive(wire, from) {
      if (isBackupRequest(wire)) {
        if (hasClientSecret(from)) throw needsFullSecret('a backup');
        // The answer goes to the client of the backup, and is nothing to those who open the node.
        return backups.receive(wire, nodeOf(from)) as Promise<void>;
      }
      try {
        host.peerWatch.receive(wire, from);
      } catch (error) {
        if (!(error instanceof CodedError)) throw error;
        rejected.note(from, error);
      }
      return undefined;
    },
    guestLeft: (guest) => backups.guestLeft(guest),
    signal(signal) {
      if (signal.type !== 'terminated') return;
      const { node } = parseAddress(signal.address);
      host.peerWatch.watchEnded(node);
      if (tuning.isNetworked === true && signal.reason === 'unreachable')
        return host.peerWatch.linkLost(node, { isBack: context.incarnationOf(node) !== undefined });
      // Only the end of the thread shows that the node has stopped: a cut link or an ended actor does not.
      if (signal.reason !== 'node-down') return;
      invariant(
        signal.incarnation !== undefined,
        'whoever tells of the end of a thread knows which life it was',
      );
      host.peerWatch.threadEnded(node, { ended: signal.incarnation, present: context.incarnationOf(node) });
    },
    // By now the replicas have stopped, and nothing is written any more.
    stopped: close,
  };
}
