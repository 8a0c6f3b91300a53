/**
 * The side of a cluster that lives in the app's thread for as long as the `Cluster` object does: the clients with their
 * sessions, the modules and actors that the app has asked for, and the controller. The nodes, its `Host`, may change.
 */

import type { Client } from '@quorate/consensus/client/client';
import { Traffic } from '@quorate/consensus/client/traffic';
import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { Clock, CodedError, NodeId } from '@quorate/core';
import { type NodeRuntime, whenAborted } from '@quorate/core/internal';
import { votersOf } from '../groups/cluster-status.ts';
import { Connection } from '../groups/connection.ts';
import {
  type HealthCheck,
  type Measure,
  type OwnProcess,
  provideEnvironment,
} from '../groups/environment.ts';
import { GroupClients } from '../groups/group-clients.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import { processServices, type ServiceRegistry } from '../groups/service-registry.ts';
import { startTimeoutMsDefault } from '../options/options.ts';
import { AppModules } from './app-modules.ts';
import { AppServices } from './app-services.ts';
import { ApplyMarks } from './apply-marks.ts';
import { type Emit, statusEvents } from './cluster-events.ts';
import { Controller } from './controller.ts';
import type { Host } from './host.ts';
import { NetworkServices } from './network-services.ts';
import { type GroupsView, strandedNote, withStrandedGroups } from './stranded-groups.ts';

export interface AppParts {
  /** The object that the app holds. Services are started with it. */
  readonly cluster: ActorSource;
  readonly runtime: NodeRuntime;
  readonly host: () => Host;
  /** The option `stateMachines`. */
  readonly modules: ReadonlyMap<string, string>;
  /** The option `protocols`. Undefined in a client, which leaves the check of keys to the nodes. */
  readonly protocols?: ReadonlyMap<string, string> | undefined;
  /** A fresh random string on each call. */
  readonly nonce: () => string;
  readonly emit: Emit;
  readonly registry?: ServiceRegistry | undefined;
  readonly isInMemory?: boolean;
  /** The option `startTimeoutMs`, which a client lacks. */
  readonly startTimeoutMs?: number | undefined;
}

export class App {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly runtime: NodeRuntime;
  readonly emit: Emit;
  readonly traffic: Traffic;
  readonly clients: GroupClients;
  readonly connection: Connection;
  readonly modules: AppModules;
  readonly services: AppServices;
  readonly controller: Controller;
  readonly registry: ServiceRegistry;
  /** See `Environment.addHealthCheck`. */
  readonly healthChecks = new Set<HealthCheck>();
  /** @internal See `Environment.addMetrics`. */
  readonly measures = new Set<Measure>();
  readonly applyMarks = new ApplyMarks((group) => this.connection.named.nameOf(group));
  readonly #process: OwnProcess;
  readonly #cluster: ActorSource;
  readonly #host: () => Host;
  readonly #countedQueries = new Set<Promise<unknown>>();
  #network: NetworkServices | undefined;
  #atStart: Host['identity'] | undefined;

  constructor({
    cluster,
    runtime,
    host,
    modules,
    protocols,
    nonce,
    emit,
    registry,
    isInMemory,
    startTimeoutMs = startTimeoutMsDefault,
  }: AppParts) {
    const { clock, stopped } = cluster;
    this.clock = clock;
    this.stopped = stopped;
    this.runtime = runtime;
    this.emit = emit;
    this.registry = registry ?? processServices;
    this.#cluster = cluster;
    this.#host = host;
    this.traffic = new Traffic(clock);
    this.clients = this.#newClients(nonce);
    this.modules = new AppModules(modules, host, this.registry);
    const voters = () => votersOf(this.clients.of(0), host().identity.members);
    this.services = new AppServices({ runtime, host, voters, cluster });
    this.connection = new Connection({
      clock,
      client: (group) => this.clients.of(group),
      machines: this.modules,
      callerVersions: this.registry.all('callerVersion'),
      memberModules: () => this.#network?.reports,
      isSelfContained: () => host().isSelfContained === true,
      loadTimeoutMs: () => (isInMemory === true ? undefined : startTimeoutMs),
      isOnStore: () => this.isOnStore,
      loadingNodes: (client) => this.#loadingNodes(client),
      isLoading: () => host().loadingNote !== undefined,
      algorithms: () => ({ protocols, isNetworked: host().tuning.isNetworked === true }),
      nodes: () => host().nodes,
      recorded: (group) => {
        const { identity } = host();
        // The identity follows group 0. The other groups may still be in the epoch that it had at the start.
        return { ...((group > 0 && this.#atStart) || identity), members: identity.members };
      },
      reconfigure: (group, order, options) =>
        host().change({ type: 'reconfigure-group', group, order }, options),
      onChange: () => this.controller.update(),
      warn: (message) => this.#process.warn(message),
      explain: (error) => withStrandedGroups(error, this.#groupsView),
    });
    const isController = (): boolean => this.#network?.isController ?? true;
    this.controller = new Controller(cluster, this.connection.named, isController, this.registry);
    this.#process = {
      clock,
      stopped,
      isInMemory: isInMemory === true,
      nodes: () => host().here,
      hasSharedNodes: () => host().sharedActors !== undefined,
      actorsOf: (name) =>
        this.services.spawned.has(name) || host().sharedActors?.includes(name) === true
          ? this.services.actorsOf(name)
          : undefined,
      warn: (message) => emit('warning', { message }),
    };
    provideEnvironment(cluster, {
      nonce,
      warn: this.#process.warn,
      process: this.#process,
      meterOfCalls: (definition, method) => this.traffic.meterOfCalls(definition, method),
      countInFlight: (query) => {
        const end = (): boolean => this.#countedQueries.delete(query);
        this.#countedQueries.add(query);
        query.then(end, end);
      },
      hasCallsInFlight: () =>
        this.#countedQueries.size > 0 ||
        this.traffic.rowCallsInFlight > 0 ||
        [...this.clients.started.values()].some((client) => client.hasCallsInFlight),
      addHealthCheck: (check, signal) => {
        this.healthChecks.add(check);
        whenAborted(signal, () => this.healthChecks.delete(check));
      },
      addMetrics: (measure, signal) => {
        this.measures.add(measure);
        whenAborted(signal, () => this.measures.delete(measure));
      },
      moduleOf: (key) => this.modules.supplied.get(key),
      versionInForceOf: (name, options) => this.connection.named.versionInForceOf(name, options),
      queryActors: (...given) => this.connection.named.queryActors(...given),
      whileLoading: (name, options) => this.connection.named.whileLoading(name, options),
      loadTimeoutMsOf: (name) => this.connection.named.loadTimeoutMsOf(name),
      outagesOf: (name) => this.connection.named.outagesOf(name),
      loadingNote: () => host().loadingNote,
      untilLoaded: (name, options) => this.connection.named.untilLoaded(name, options),
    });
  }

  /** Undefined for a cluster without addresses, and during the start. */
  get network(): NetworkServices | undefined {
    return this.#network;
  }

  get isOnStore(): boolean {
    return this.#cluster.isOnStore === true;
  }

  get hasStarted(): boolean {
    return this.#atStart !== undefined;
  }

  /** The nodes have been started or reached for the first time. The promise resolves once the catalog has been read. */
  started(): Promise<unknown> {
    const { identity, role } = this.#host();
    this.#atStart = identity;
    const network =
      role && new NetworkServices({ app: this, cluster: this.#cluster, host: this.#host, role });
    this.#network = network;
    void network?.reports.ask();
    const listed = this.namedClients();
    network?.supply();
    this.registry.watch(() => {
      network?.supply();
      this.controller.update();
    }, this.stopped);
    return listed;
  }

  /** Starts the clients of the named groups that run, so that their events are emitted before the app opens them. */
  async namedClients(): Promise<readonly Client[]> {
    // This fails only when the cluster stops or group 0 has failed, which has events of its own.
    const groups = await this.connection.named.resolvable().catch(() => []);
    return this.stopped.aborted ? [] : groups.map((group) => this.clients.of(group));
  }

  /**
   * The hand-over steps of the services that the controller runs for the groups in the catalog. With addresses they work
   * in any process, and include the steps of the service actors that the members run.
   * @throws CodedError ERR_MODULE_INVALID if this process lacks one of those
   */
  async controlledHandOvers(until: CallOptions): Promise<ReadonlyMap<string, HandOverStep>> {
    await this.connection.named.refresh(until);
    if (this.#network === undefined) return this.controller.handOvers();
    return new Map([...(await this.#network.handOvers()), ...this.controller.standaloneHandOvers()]);
  }

  beginStopSteps(): Promise<unknown>[] {
    return [...this.registry.all('stop').values()].flatMap((stop) => stop(this.#process));
  }

  async stop(error: CodedError): Promise<void> {
    // Changes in progress are cancelled first, or they would take the end of the clients for failures of nodes.
    void this.connection.named.operations.stop(error);
    const stopping = this.#host().stop(error);
    this.clients.stop(error);
    await stopping.finally(() => this.runtime.stop());
  }

  /** A replica that has reported since its node was last reached has its module, whatever the node has said before. */
  #lackOf(node: NodeId, group: number): string | undefined {
    if (this.clients.started.get(group)?.statuses.has(node) === true) return undefined;
    return this.#network?.reports.lackOf(node, this.connection.named.keyOf(group));
  }

  /** Corrects the client's guess by what the host knows of the threads. */
  #loadingNodes(client: Client): readonly NodeId[] {
    const { nodes, faults } = this.#host();
    const suspected = new Set([...client.loadingNodes(), ...(nodes.blocked ?? [])]);
    return [...suspected].filter((node) => faults?.system.isPaused(node) !== true);
  }

  get #groupsView(): GroupsView {
    const isDown = (node: NodeId): boolean => this.#host().nodes.outageOf(node) !== undefined;
    return { named: this.connection.named, clients: this.clients.started, isDown };
  }

  #newClients(nonce: () => string): GroupClients {
    const { runtime, traffic } = this;
    const host = this.#host;
    const { onStatus, onLeader } = statusEvents(this.emit, (group) => this.connection.named.nameOf(group));
    const batches = { inFlight: 0 };
    return new GroupClients({
      spawn: (name, definition, options) => runtime.spawn(name, definition, options),
      members: () => host().identity.members,
      get groups() {
        return host().identity.groups;
      },
      get tuning() {
        return host().tuning;
      },
      nonce,
      onRemoved: (group) => this.connection.forget(group),
      optionsOf: (group) => ({
        batches,
        traffic,
        outageOf: (node) => host().nodes.outageOf(node) ?? this.#lackOf(node, group),
        outageNote: () =>
          host().isolationNote ?? strandedNote(group, this.#groupsView) ?? this.applyMarks.note,
        onStatus: (status) => {
          onStatus(group, status);
          if (group === 0) host().firstGroupReported?.(status);
          if (group === 0) this.#network?.firstGroupReported(status);
          host().groupReported?.(status);
          if (status.failure !== undefined) host().replicaFailed?.();
        },
        onLeader: (leader) => {
          traffic.elections += 1;
          onLeader(group, leader);
        },
      }),
    });
  }
}
