/** The nodes that run in the threads of this process: their start, their restarts, changes of members, and their stop. */
import { type ActorSystem, type CodedError, type NodeId, systemClock } from '@quorate/core';
import { nodeFileSystem } from '@quorate/storage';
import type { Client } from '../../client/client.ts';
import { nodeActorName } from '../../format/names.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import { votersOf } from '../../groups/cluster-status.ts';
import { epochsOf, type GroupClients } from '../../groups/group-clients.ts';
import type { NamedGroups } from '../../groups/named-groups.ts';
import type { HandOverStep } from '../../groups/service-hand-over.ts';
import { ClusterRecord } from '../../membership/cluster-record.ts';
import { EpochControl } from '../../membership/epoch-control.ts';
import { ServiceMemories } from '../backup/service-memories.ts';
import type { Emit } from '../monitoring/cluster-events.ts';
import type { CheckedOptions } from '../options.ts';
import { type LockedStorage, releaseAfter } from './cluster-lock.ts';
import { ClusterFaults } from './faults.ts';
import { joinerWarning, openNodes } from './first-opening.ts';
import { MachineModules } from './machine-modules.ts';
import { nodeArgument } from './node-argument.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import { NodeRestarts, replacingInMemory } from './node-restarts.ts';
import { SavingControl } from './saving-control.ts';
import { ServiceSpawner } from './service-spawner.ts';
import { StartDoubts } from './start-doubts.ts';

export interface LocalNodesParts {
  readonly system: ActorSystem;
  readonly locked: LockedStorage;
  readonly options: CheckedOptions;
  readonly clients: GroupClients;
  readonly named: NamedGroups;
  /** The hand-over steps of the services that the controller runs. */
  readonly handOvers: (operation: AdminOperation) => Promise<ReadonlyMap<string, HandOverStep>>;
  readonly emit: Emit;
  /** Whether the app listens to `node-down`. */
  readonly isDownHeard: () => boolean;
  readonly stopped: AbortSignal;
}

/** The time that `stop` has at least for releasing the directory, whatever it took to end the threads. */
const releaseMsMin = 1_000;

export class LocalNodes {
  readonly record: ClusterRecord;
  readonly lifecycle: NodeLifecycle;
  readonly modules: MachineModules;
  readonly memories: ServiceMemories;
  readonly services: ServiceSpawner;
  readonly epochs: EpochControl;
  readonly faults: ClusterFaults;
  readonly #parts: LocalNodesParts;
  readonly #saving: SavingControl;
  readonly #doubts: StartDoubts;
  readonly #restarts: NodeRestarts;
  /** Warnings of the nodes are kept during the start, until the app has the cluster and can listen. */
  #early: { readonly node: NodeId; readonly message: string }[] | undefined = [];

  constructor(parts: LocalNodesParts) {
    const { system, locked, clients, named, emit, stopped } = parts;
    const { storage, identity } = locked;
    const options = { ...parts.options, storage };
    this.#parts = { ...parts, options };
    const onDisk =
      storage === 'memory' ? undefined : { fileSystem: nodeFileSystem(), directory: storage.directory };
    const warn = (message: string): void => emit('warning', { message });
    const electionTimeoutMs = options.tuning.electionTimeoutMs[1];
    const record = new ClusterRecord(identity, onDisk);
    const lifecycle = new NodeLifecycle({
      system,
      record,
      storage: onDisk,
      openReplicas: (node) => this.#openReplicas(node),
      nodeRemoved: (node) => clients.nodeRemoved(node),
      warn,
    });
    this.record = record;
    this.lifecycle = lifecycle;
    const asking = { system, nodes: () => lifecycle.nodes, retryAfterMs: 2 * electionTimeoutMs, stopped };
    this.modules = new MachineModules({ ...asking, modules: options.stateMachines });
    this.memories = new ServiceMemories(onDisk);
    this.services = new ServiceSpawner({
      ...asking,
      memories: this.memories,
      voters: () => votersOf(clients.of(0), record.identity.members),
    });
    this.#saving = new SavingControl({ ...asking, isServing: (node) => lifecycle.isServing(node), options });
    this.#doubts = new StartDoubts({ ...asking, isOpen: (node) => lifecycle.isOpen(node) });
    this.epochs = new EpochControl({
      handOvers: async (operation) => {
        const controlled = await parts.handOvers(operation);
        return new Map([...this.services.handOvers, ...controlled]);
      },
      named,
      client: (group) => clients.of(group),
      record,
      lifecycle,
      clock: systemClock,
      electionTimeoutMs,
      warn,
    });
    const restarts = new NodeRestarts({
      clock: systemClock,
      options: options.restart,
      lifecycle,
      failureOf: (node) => lifecycle.failureOf(node) ?? clients.failureOf(node),
      inMemory: onDisk ? undefined : replacingInMemory(this.epochs, lifecycle, options),
      warn,
      givenUp: (node) => emit('node-given-up', node),
    });
    this.#restarts = restarts;
    this.faults = new ClusterFaults({ ...options, restarts, stopped, system, lifecycle });
    this.#watchThreads();
  }

  /**
   * Resolves when a majority of the nodes has recovered its data.
   * @returns the version of the option `stateMachine`, as the nodes have loaded it
   */
  async open(): Promise<number | undefined> {
    const { locked, options, clients, emit } = this.#parts;
    const { lifecycle } = this;
    clients.of(0);
    const failures = await openNodes({
      nodes: lifecycle.nodes,
      identity: this.record.identity,
      options,
      open: (node) => lifecycle.open(node).then(() => this.#doubts.requireMatch(node)),
      warn: (message) => this.#warnUnlessStopped(message),
    });
    const version = await this.modules.versionAtStart(options);
    this.#saving.started();
    if (options.acceptReplayedState)
      failures.push(await this.#doubts.awaitAcceptance(options.startTimeoutMs));
    // A node that could not be opened has its own warning in `failures`.
    const early = (this.#early ?? []).filter(({ node }) => lifecycle.failureOf(node) === undefined);
    this.#early = undefined;
    for (const message of [...locked.warnings, ...failures, ...early.map((one) => one.message)])
      systemClock.defer(() => emit('warning', { message }));
    return version;
  }

  /** A node has logged a warning. */
  warned(node: string, message: string): void {
    if (this.#early === undefined) this.#parts.emit('warning', { message });
    else this.#early.push({ node: node as NodeId, message });
  }

  /** Warns of each node that an interrupted change has left without a vote in one of the groups. */
  checkJoiners(named: Promise<readonly Client[]>): void {
    const { locked, clients, options } = this.#parts;
    for (const node of locked.identity.joining) {
      const numbered = Array.from({ length: locked.identity.groups }, (_, group) => clients.of(group));
      void joinerWarning(node, { numbered, named }, options.startTimeoutMs).then((message) => {
        // Deferred, so that the app can listen first, even when everything was known at the end of the start.
        if (message !== undefined) systemClock.defer(() => this.#warnUnlessStopped(message));
      });
    }
  }

  /** Ends the threads after a failed start, and removes what it has written if no node has data. */
  async abandon(): Promise<void> {
    const { system, locked, options } = this.#parts;
    this.#restarts.stop();
    await system.stop();
    // The identity is removed only when no thread can write any more, or data would remain that belongs to no cluster.
    await releaseAfter({ system, ownWrites: this.epochs.stop() }, locked.abandon, options.stopTimeoutMs);
  }

  /** See `Cluster.stop`. */
  async stop(error: CodedError): Promise<void> {
    const { system, locked, options, clients, emit } = this.#parts;
    const untilMs = systemClock.nowMs() + options.stopTimeoutMs;
    // Changes in progress are cancelled first, or they would take the end of clients and threads for failures of nodes.
    this.#restarts.stop();
    const ownWrites = this.epochs.stop(error);
    clients.stop(error);
    await this.#saving.prepareStop();
    await system.stop();
    const leftMs = Math.max(releaseMsMin, untilMs - systemClock.nowMs());
    const hanging = await releaseAfter({ system, ownWrites }, locked.release, leftMs);
    if (hanging.length === 0) return;
    const message = `the disk of ${hanging.join(', ')} hangs: the directory stays locked until it answers`;
    emit('warning', { message });
  }

  #watchThreads(): void {
    const { system, options, clients, emit, isDownHeard } = this.#parts;
    system.on('node-down', ({ node, reason, error }) => {
      const cause = error === undefined ? reason : `${reason}: ${error.message}`;
      this.lifecycle.noteEnd(node, cause);
      this.#restarts.nodeDown(node, reason, { cause, isHeard: isDownHeard() });
      if (options.tuning.peerDownHints) clients.nodeDown(node);
      emit('node-down', { node, reason, error: error?.message });
    });
    system.on('node-up', ({ node }) => {
      clients.nodeUp(node);
      this.#restarts.nodeUp(node);
      emit('node-up', { node });
    });
  }

  async #openReplicas(node: NodeId): Promise<void> {
    const { system, options, clients } = this.#parts;
    const argument = nodeArgument(node, this.record.identity, options, epochsOf(clients.started));
    await system.spawn(`${node}/${nodeActorName}`, new URL('../../node/node-actor.js', import.meta.url), {
      argument: {
        ...argument,
        stateMachines: this.modules.supplied,
        services: this.services.spawned,
        isStarting: this.#saving.isStarting,
        acceptReplayedState: options.acceptReplayedState,
        // Below the limit of the start, so that a module that does not load is reported as the cause.
        loadUntilMs: systemClock.wallMs() + 0.9 * options.startTimeoutMs,
      },
      mailbox: { capacity: 1_000_000 },
    });
    await this.record.noteDisk(node);
    clients.watch(node);
  }

  #warnUnlessStopped(message: string): void {
    if (!this.#parts.stopped.aborted) this.#parts.emit('warning', { message });
  }
}
