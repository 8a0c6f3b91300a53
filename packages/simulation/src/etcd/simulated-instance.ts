/**
 * One instance of an app on the simulated etcd, in place of `Cluster`. Its `App`, its monitor and its node are the production
 * classes. Only the two threads, the link between them and the store are simulated.
 */
import { setMaxListeners } from 'node:events';
import type {
  ActorSource,
  CallOptions,
  Group,
  InstanceStatus,
  MemberStatus,
  OpenGroupOptions,
  ReplicaTuning,
  ServiceActorDefinition,
  ServiceActors,
  SpawnServiceOptions,
  StateMachineDefinition,
} from '@quorate/consensus';
import {
  type AnyDefinition,
  App,
  ClusterMonitor,
  type EngineMessage,
  EngineNode,
  type EngineReplica,
  etcdLeaseSlackMs,
  etcdTuning,
  type Host,
  InstanceNode,
  localNodeName,
  nodeActorName,
  notOnEtcd,
  servedVersionsOf,
} from '@quorate/consensus/internal';
import {
  CodedError,
  defineActor,
  invariant,
  type NodeId,
  NodeRuntime,
  type Random,
  silentLog,
} from '@quorate/core';
import { appName } from '../cluster/simulated-app.ts';
import { NodeClock, type NodeClockOptions } from '../cluster/virtual-time.ts';
import type { SimulatedEtcd } from '../world/simulated-etcd.ts';
import type { SimulatedStore } from '../world/simulated-store.ts';

/** The options of `Cluster.start`, with definitions in place of modules. */
export interface InstanceOptions<D extends AnyDefinition = AnyDefinition>
  extends Omit<NodeClockOptions, 'ran'> {
  readonly stateMachine?: D | undefined;
  readonly stateMachines?: Readonly<Record<string, AnyDefinition>>;
  /** What `spawn` runs, by name. */
  // biome-ignore lint/suspicious/noExplicitAny: stands for a definition of any types
  readonly actors?: Readonly<Record<string, ServiceActorDefinition<any, any>>>;
  readonly version?: number;
  readonly acceptReplayedState?: boolean;
  readonly upgradeDelayMs?: number;
  readonly tuning?: Partial<ReplicaTuning>;
}

export interface InstanceParts {
  readonly name: string;
  readonly etcd: SimulatedEtcd;
  readonly random: Random;
  readonly onOpened: (group: number, replica: EngineReplica) => void;
}

interface Thread {
  readonly clock: NodeClock;
  readonly runtime: NodeRuntime;
  readonly store: SimulatedStore;
  readonly replicas: Map<number, EngineReplica>;
  node?: EngineNode;
}

export const simulatedPrefix = '/app';
const linkMs = 0.02;
const startMsMax = 300_000;
/** As with the default `stopTimeoutMs`. */
const finishWithinMs = 5_000;

export class SimulatedInstance<D extends AnyDefinition = StateMachineDefinition> implements ActorSource {
  readonly name: string;
  readonly clock: NodeClock;
  readonly isNetworked = true;
  readonly isOnEtcd = true;
  readonly leaseSlackMs = etcdLeaseSlackMs;
  readonly monitor: ClusterMonitor;
  readonly warnings: string[] = [];
  /** The `node-failed` events, as code and message. */
  readonly failures: string[] = [];
  /** Settles like `Cluster.start`. Calls may be made before. */
  readonly started: Promise<void>;
  readonly #parts: InstanceParts;
  readonly #options: InstanceOptions<D>;
  readonly #tuning: ReplicaTuning;
  readonly #app: App;
  readonly #node: InstanceNode;
  readonly #stopped = new AbortController();
  #thread: Thread;
  #lives = 0;
  #clusterId: string | undefined;

  constructor(parts: InstanceParts, options: InstanceOptions<D>) {
    const { name, etcd, random } = parts;
    const clock = new NodeClock(etcd.time, options);
    const runtime = new NodeRuntime({ node: appName as NodeId, clock, random: random.fork('app') });
    setMaxListeners(0, this.stopped);
    this.name = name;
    this.clock = clock;
    this.#parts = parts;
    this.#options = options;
    this.#tuning = { ...etcdTuning, ...options.tuning };
    this.#node = new InstanceNode({
      runtime,
      system: { isUp: () => !this.stopped.aborted, restart: async () => this.#replaceThread() },
      spawn: async () => this.#spawnNode(),
    });
    const host = this.#host();
    const app = new App({
      cluster: this,
      runtime,
      host: () => host,
      modules: new Map(Object.keys(options.stateMachines ?? {}).map((key) => [key, key])),
      nonce: () => `${random.next()}`,
      emit: (event, ...[details]) => {
        if (event === 'node-failed') this.failures.push(Object.values(details).slice(-2).join(': '));
      },
    });
    this.#app = app;
    const versionOf = (group: number) => (group === 0 ? this.#version : app.clients.versionOf(group));
    this.monitor = new ClusterMonitor({ app, host: () => host, versionOf });
    this.#thread = this.#newThread();
    this.started = this.#start();
    this.started.catch(() => this.kill());
  }

  get stopped(): AbortSignal {
    return this.#stopped.signal;
  }

  /** Its connection to etcd. */
  get store(): SimulatedStore {
    return this.#thread.store;
  }

  /** Group 0. */
  get group(): Group<D> {
    return this.#app.connection.numbered(0, this.#version);
  }

  /** The replicas that its thread has opened, by group, including those that have stopped since. */
  get replicas(): ReadonlyMap<number, EngineReplica> {
    return this.#thread.replicas;
  }

  async openGroup<G extends AnyDefinition = StateMachineDefinition>(
    name: string,
    options: OpenGroupOptions,
  ): Promise<Group<G>> {
    return this.#app.connection.open(name, options);
  }

  removeGroup(name: string, options: CallOptions = {}): Promise<boolean> {
    return this.#app.connection.named.remove(name, options);
  }

  members(options: CallOptions = {}): Promise<readonly MemberStatus[]> {
    return this.#app.connection.named.members(options);
  }

  spawn<M = unknown, R = unknown>(
    name: string,
    module: URL,
    options: SpawnServiceOptions = {},
  ): Promise<Required<ServiceActors<M, R>>> {
    return this.#app.services.spawn(name, module, options);
  }

  instances(): Promise<readonly InstanceStatus[]> {
    return this.#ask({ type: 'list-instances' });
  }

  /** Keeps the node's thread busy, as a slow state machine does. */
  spend(durationMs: number): void {
    this.#thread.clock.spend(durationMs);
  }

  /** As SIGSTOP. */
  pause(): void {
    this.clock.pause();
    this.#thread.clock.pause();
  }

  resume(): void {
    const timersFirst = this.#parts.random.chance(0.5);
    this.clock.resume(timersFirst);
    this.#thread.clock.resume(timersFirst);
  }

  /** The node's thread dies, and is restarted. */
  restartThread(): Promise<void> {
    return this.#node.restart();
  }

  /** As SIGKILL. */
  kill(): void {
    this.clock.end();
    this.#thread.clock.end();
    // The controller is registered in a module of this real process until the signal aborts.
    this.#stopped.abort(new CodedError('ERR_STOPPED', 'the instance was killed', {}));
  }

  async stop(): Promise<void> {
    const error = new CodedError('ERR_STOPPED', 'the cluster has stopped', {});
    const stopping = this.#app.stop(error);
    this.#stopped.abort(error);
    await stopping;
    this.kill();
  }

  get #version(): number | undefined {
    return this.#options.version ?? this.#options.stateMachine?.version;
  }

  async #start(): Promise<void> {
    this.#app.clients.of(0);
    await this.#node.open();
    this.#clusterId = await this.#ask({ type: 'await-open' });
    this.#app.started();
  }

  #ask<Answer>(message: EngineMessage): Promise<Answer> {
    const node = this.#app.runtime.ref<EngineMessage, Answer>(`${localNodeName}/${nodeActorName}`);
    return node.ask(message, { timeoutMs: startMsMax });
  }

  #machine(key: string): StateMachineDefinition {
    const definition = this.#options.stateMachines?.[key];
    invariant(definition !== undefined, `the instance has a state machine for ${key}`);
    return definition;
  }

  #host(): Host {
    const members = [localNodeName];
    const unsupported = async (): Promise<never> => {
      throw notOnEtcd('this call', 'the simulation does not have it');
    };
    return {
      identity: { clusterId: '', groups: 1, epoch: 1, algorithm: 'etcd', members },
      tuning: this.#tuning,
      nodes: this.#node,
      here: members,
      modules: new Map(),
      versionsOf: async (key) => servedVersionsOf(this.#machine(key)),
      supply: () => undefined,
      spawn: async ({ message }) => this.#spawnService(message),
      memories: unsupported,
      change: unsupported,
      inspect: unsupported,
      stop: () => this.#thread.runtime.stop(),
    };
  }

  #newThread(): Thread {
    const { etcd, random } = this.#parts;
    const life = this.#lives++;
    const clock = new NodeClock(etcd.time, this.#options);
    const warn = (line: string): void => {
      if (!line.endsWith('dead-letter')) this.warnings.push(line);
    };
    const log = { ...silentLog, warn, error: warn };
    const runtime = new NodeRuntime({ node: localNodeName, clock, random: random.fork(`life ${life}`), log });
    const link = (from: NodeRuntime, to: NodeRuntime, thread: NodeClock, incarnation: number): void => {
      const send = (frame: Uint8Array): void =>
        void etcd.time.after(linkMs, () => {
          if (life === this.#lives - 1) thread.whenRunning(() => to.receiveFrame(from.node, frame));
        });
      from.attachLink(to.node, { send, close: () => undefined }, incarnation);
    };
    link(this.#app.runtime, runtime, clock, life);
    link(runtime, this.#app.runtime, this.clock, 0);
    return { clock, runtime, store: etcd.connect(clock), replicas: new Map() };
  }

  #replaceThread(): void {
    const { clients } = this.#app;
    this.#thread.clock.end();
    this.#node.noteEnd('exit');
    clients.nodeDown(localNodeName);
    this.#thread = this.#newThread();
    clients.nodeUp(localNodeName);
  }

  #spawnNode(): void {
    const { name, random, onOpened } = this.#parts;
    const { stateMachine, stateMachines = {}, acceptReplayedState = false } = this.#options;
    const thread = this.#thread;
    const actor = defineActor<unknown, unknown>((context) => {
      thread.node = new EngineNode(context, {
        store: thread.store,
        prefix: simulatedPrefix,
        name,
        nonce: () => random.below(2 ** 32).toString(36),
        clusterId: this.#clusterId,
        usedGroups: this.#app.clients.groups(),
        machine: stateMachine,
        loadMachine: async (key) => stateMachines[key] ?? new Promise(() => undefined),
        tuning: this.#tuning,
        acceptReplayedState,
        upgradeDelayMs: this.#options.upgradeDelayMs,
        finishWithinMs,
        onOpened: (group, replica) => {
          thread.replicas.set(group, replica);
          onOpened(group, replica);
        },
      });
      return thread.node.behavior();
    });
    thread.runtime.spawn(nodeActorName, actor);
    for (const { message } of this.#app.services.spawned.values()) this.#spawnService(message);
    this.#app.clients.watch(localNodeName);
  }

  #spawnService({ name, argument }: { readonly name: string; readonly argument: unknown }): void {
    const definition = this.#options.actors?.[name];
    invariant(definition !== undefined, `the option actors has ${name}`);
    this.#thread.node?.services.spawn(name, definition, argument);
  }
}
