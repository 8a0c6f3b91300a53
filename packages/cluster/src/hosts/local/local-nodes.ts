/** The nodes that run in the threads of this process: their start, their restarts, changes of members, and their stop. */

import { FirstOpenings } from '@quorate/consensus/format/first-openings';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { Addresses } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import type { Warning } from '../../app/cluster-events.ts';
import type { FaultsParts } from '../../app/faults.ts';
import type { Change, Host, HostView } from '../../app/host.ts';
import { ServiceMemories } from '../../app/service-memories.ts';
import type { GuestVersions } from '../../format/guest-versions.ts';
import type { ChangeOptions } from '../../groups/change-options.ts';
import { epochsOf } from '../../groups/group-clients.ts';
import type { HandOverStep } from '../../groups/service-hand-over.ts';
import type { ChangeFinisher } from '../../membership/change-finisher.ts';
import { type ClusterIdentity, ownNodesOf } from '../../membership/cluster-directory.ts';
import { ClusterRecord } from '../../membership/cluster-record.ts';
import { EpochControl } from '../../membership/epoch-control.ts';
import { platformOf } from '../../platform/platform.ts';
import { type LockedStorage, releaseAfter } from './cluster-lock.ts';
import { joinerWarning, openNodes } from './first-opening.ts';
import { nodeArgument } from './node-argument.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import { type NodeRestarts, replacingInMemory } from './node-restarts.ts';
import { OwnMembers } from './own-members.ts';
import { SavingControl, settleMsOf } from './saving-control.ts';
import { StartDoubts } from './start-doubts.ts';
import { type StartedThreads, startThreads, ThreadHost, type ThreadHostParts } from './thread-host.ts';

/** What the owner of a shared directory adds to its nodes. */
export interface Sharing {
  /** The path at which a node that is about to open listens for guests. */
  newSocket(node: NodeId): string;
  /** Called when the nodes, or the state of one, may have changed. */
  changed(): void;
  /** The hand-over steps that only guests have. */
  handOvers(): ReadonlyMap<string, HandOverStep>;
}

export interface LocalNodesParts extends ThreadHostParts {
  readonly locked: LockedStorage;
  /** Whether the app listens to `node-down`. */
  readonly isDownHeard: () => boolean;
  readonly sharing?: Sharing;
}

/** The time that `stop` has at least for releasing the directory, whatever it took to end the threads. */
const releaseMsMin = 1_000;

export class LocalNodes extends ThreadHost<LocalNodesParts> implements Host {
  readonly nodes: NodeLifecycle;
  readonly faults: FaultsParts;
  /** A shared directory and a cluster with addresses have hosts of their own around this one. */
  readonly isSelfContained = true;
  readonly #record: ClusterRecord;
  readonly #epochs: EpochControl;
  readonly #finisher: ChangeFinisher;
  readonly #saving: SavingControl;
  readonly #doubts: StartDoubts;
  protected readonly restarts: NodeRestarts;
  /** Undefined without addresses. */
  readonly #members: OwnMembers | undefined;
  readonly #firstOpenings = new FirstOpenings<NodeId>();
  #ending: Promise<void> | undefined;

  /** Starts the threads, which have no data until {@link open}. If that fails, the directory is released. */
  static async start(parts: LocalNodesParts): Promise<LocalNodes> {
    const { app, locked, options } = parts;
    try {
      const threads = await startThreads(
        app,
        ownNodesOf(locked.identity),
        options.stopTimeoutMs - settleMsOf(options),
      );
      return new LocalNodes(threads, { ...parts, options: { ...options, storage: locked.storage } });
    } catch (error) {
      await locked.abandon().catch(() => undefined);
      throw error;
    }
  }

  private constructor(threads: StartedThreads, parts: LocalNodesParts) {
    const { app, locked, options, emit, sharing } = parts;
    const { clients } = app;
    const { storage, identity } = locked;
    const onDisk =
      storage === 'memory'
        ? undefined
        : { fileSystem: platformOf(app.clock).fileSystem, directory: storage.directory };
    super(threads, parts, new ServiceMemories(onDisk));
    const { system, asking } = this;
    const { stopped } = asking;
    const warn = (message: string): void => emit('warning', { message });
    const electionTimeoutMs = options.tuning.electionTimeoutMs[1];
    const record = new ClusterRecord(identity, onDisk, () => sharing?.changed());
    const lifecycle = new NodeLifecycle({
      system,
      record,
      storage: onDisk,
      openReplicas: (node) =>
        this.#openReplicas(node)
          .catch((error) => this.failStart(node, error))
          .finally(() => sharing?.changed()),
      nodeRemoved: (node) => {
        clients.nodeRemoved(node);
        sharing?.changed();
      },
      warn,
    });
    this.#record = record;
    this.nodes = lifecycle;
    this.#saving = new SavingControl({ ...asking, isServing: (node) => lifecycle.isServing(node), options });
    this.#doubts = new StartDoubts({ ...asking, isOpen: (node) => lifecycle.isOpen(node) });
    this.#epochs = new EpochControl({
      handOvers: async (operation) => {
        const controlled = await operation.wait(() => app.controlledHandOvers(operation.untilGivenUp()));
        return new Map([...(sharing?.handOvers() ?? []), ...this.services.handOvers, ...controlled]);
      },
      named: app.connection.named,
      client: (group) => clients.of(group),
      record,
      lifecycle,
      clock: app.clock,
      electionTimeoutMs,
      warn,
    });
    // With addresses, the host around this one changes the members.
    const isController = (): boolean => options.network === undefined;
    this.#finisher = this.#epochs.finisher({ stopped, isController, groups: () => clients.groups() });
    const inMemory = onDisk ? undefined : replacingInMemory(this.#epochs, lifecycle, options);
    const restarts = this.newRestarts({ lifecycle, inMemory });
    this.restarts = restarts;
    const { network, startTimeoutMs } = options;
    const isOpen = (node: NodeId): boolean => lifecycle.isOpen(node);
    const warnUnlessStopped = (message: string): void => this.warnUnlessStopped(message);
    const members =
      network &&
      new OwnMembers({
        system,
        record,
        network,
        registry: app.registry,
        stopped: app.stopped,
        startTimeoutMs,
        isOpen,
        warn: warnUnlessStopped,
      });
    this.#members = members;
    this.faults = { ...options, restarts, stopped, system, lifecycle, remoteLinks: members };
  }

  get identity(): ClusterIdentity {
    return this.#record.identity;
  }

  get sharedActors(): readonly string[] | undefined {
    return this.parts.sharing && this.services.spawned.map(({ name }) => name);
  }

  get network(): HostView['network'] {
    return this.parts.options.network;
  }

  /** Resolves when a majority of the nodes has recovered its data. If that fails, the directory is released. */
  async open(): Promise<void> {
    try {
      await this.#open();
    } catch (error) {
      this.#ending ??= this.#abandon();
      // The app has to see why the start failed, and not what went wrong while cleaning up.
      await this.#ending.catch(() => undefined);
      throw error;
    }
  }

  noteGuests(guests: GuestVersions): void {
    this.nodeModules.noteGuests(guests);
  }

  change(change: Change, options: ChangeOptions): Promise<number> {
    return this.#epochs.change(change, options);
  }

  firstGroupReported(status: ReplicaStatus): void {
    this.#members?.follow(status);
  }

  groupReported(): void {
    this.#finisher.reported();
  }

  problems(): readonly string[] {
    return this.#finisher.problems();
  }

  addressesLearned(addresses: Addresses): void {
    this.#members?.noteAddresses(addresses);
  }

  /** See `Cluster.stop`. */
  stop(error: CodedError): Promise<void> {
    this.#ending ??= this.#stop(error);
    return this.#ending;
  }

  async #open(): Promise<void> {
    const { app, locked, options } = this.parts;
    const { nodes: lifecycle } = this;
    const { stateMachine, startTimeoutMs } = options;
    // After a takeover the clients exist already, and have taken the nodes for down.
    for (const node of lifecycle.nodes) app.clients.nodeUp(node);
    app.clients.of(0);
    const failures = await openNodes({
      clock: app.clock,
      nodes: lifecycle.nodes,
      identity: this.identity,
      options,
      open: async (node) => {
        await lifecycle.open(node);
        // With addresses, a node whose state does not match has to run, so that a leader elsewhere can repair it.
        if (this.#members === undefined) await this.#doubts.requireMatch(node);
      },
      warn: (message) => this.warnUnlessStopped(message),
    });
    if (stateMachine !== undefined) {
      const versions = app.modules.load(stateMachine.href, this.stopped.signal);
      await inTime<unknown>(app.clock, startTimeoutMs, versions, () => undefined);
    }
    void app.modules.loadOwn(this.stopped.signal);
    this.#saving.started();
    if (options.acceptReplayedState) failures.push(await this.#doubts.awaitAcceptance(startTimeoutMs));
    this.releaseWarnings([...locked.warnings, ...failures]);
    this.#checkJoiners();
    this.#finisher.reported();
  }

  /** Warns of each node that an interrupted change has left without a vote in one of the groups. */
  #checkJoiners(): void {
    const { app, locked, options } = this.parts;
    for (const node of locked.identity.joining) {
      const numbered = Array.from({ length: locked.identity.groups }, (_, group) => app.clients.of(group));
      void joinerWarning(
        node,
        { numbered, named: app.namedClients() },
        options.startTimeoutMs,
        app.clock,
      ).then((message) => {
        // Deferred, so that the app can listen first, even when everything was known at the end of the start.
        if (message !== undefined) app.clock.defer(() => this.warnUnlessStopped(message));
      });
    }
  }

  /** Ends the threads after a failed start, and removes what it has written if no node has data. */
  async #abandon(): Promise<void> {
    const { app, locked, options } = this.parts;
    const system = this.system;
    this.restarts.stop();
    this.stopped.abort(new CodedError('ERR_STOPPED', 'the start has failed', {}));
    await system.stop();
    // The identity is removed only when no thread can write any more, or data would remain that belongs to no cluster.
    await releaseAfter(
      { system, ownWrites: this.#epochs.release() },
      locked.abandon,
      options.stopTimeoutMs,
      app.clock,
    );
  }

  async #stop(error: CodedError): Promise<void> {
    const { app, locked, options, emit } = this.parts;
    const system = this.system;
    const untilMs = app.clock.nowMs() + options.stopTimeoutMs;
    // Changes in progress are cancelled first, or they would take the end of the threads for failures of nodes.
    this.restarts.stop();
    const ownWrites = this.#epochs.release(error);
    this.stopped.abort(error);
    await this.#saving.prepareStop();
    await system.stop();
    const leftMs = Math.max(releaseMsMin, untilMs - app.clock.nowMs());
    const hanging = await releaseAfter({ system, ownWrites }, locked.release, leftMs, app.clock);
    if (hanging.length === 0) return;
    const message = `the disk of ${hanging.join(', ')} hangs: the directory stays locked until it answers`;
    emit('warning', { message });
  }

  protected nodeEnded(node: NodeId, reason: string, cause: string): void {
    const { app, options, isDownHeard } = this.parts;
    this.nodes.noteEnd(node, cause);
    this.restarts.nodeDown(node, reason, { cause, isHeard: isDownHeard() });
    if (options.tuning.peerDownHints) app.clients.nodeDown(node);
  }

  /** The nodes save their states during the stop, so their warnings still matter then. */
  protected override nodeWarned(warning: Warning): void {
    this.parts.emit('warning', warning);
  }

  async #openReplicas(node: NodeId): Promise<void> {
    const { app, locked, options, sharing } = this.parts;
    const isFirstLife = this.#firstOpenings.begin(node);
    const argument = nodeArgument(node, this.identity, options, epochsOf(app.clients.started));
    const actor = new URL('../../node/node-actor.js', import.meta.url);
    const [handlerLibrary] = app.registry.all('handlerLibrary').values();
    const hasFreeCore = (platformOf(app.clock).cores ?? 0) > this.nodes.nodes.length;
    await this.spawnNode(node, actor, {
      ...argument,
      handlerLibrary: hasFreeCore && options.stateMachines.size > 0 ? handlerLibrary : undefined,
      network: this.#members?.networkOf(node),
      guestSocket: sharing?.newSocket(node),
      isStarting: this.#saving.isStarting,
      isUnbound: isFirstLife && locked.haveHoldersEnded && options.network === undefined,
      acceptReplayedState: options.acceptReplayedState,
      // Below the limit of the start, so that a module that does not load is reported as the cause.
      loadUntilMs: app.clock.wallMs() + 0.9 * options.startTimeoutMs,
    });
    this.nodeModules.opened(node);
    await this.#record.noteDisk(node);
    await this.#members?.connect(node);
    app.clients.watch(node);
  }
}
