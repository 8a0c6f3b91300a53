/** A simulated process: a main thread that runs the real `Cluster`, and the threads that this starts for its nodes. */
import { Cluster, type ClusterLogger, type ClusterOptions, type ConnectOptions } from '@quorate/cluster';
import { type ServiceDefinition, ServiceRegistry } from '@quorate/cluster/groups/service-registry';
import { type Platform, platformOf } from '@quorate/cluster/platform/platform';
import type { StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/state-machine';
import { invariant } from '@quorate/core';
import { platformKey } from '@quorate/core/internal';
import { PostgresStore } from '@quorate/storage/stores/postgres/postgres-store';
import { type NodeProbes, NodeWorker } from './node-worker.ts';
import { simulateHandlerThread } from './simulated-handler-thread.ts';
import { type MemoryOptions, SimulatedMemory } from './simulated-memory.ts';
import { installPlatform } from './simulated-platform.ts';
import type { SimulatedStore } from './simulated-store.ts';
import { type Kernel, SimulatedThread } from './simulated-thread.ts';

export interface ProcessOptions extends NodeProbes, MemoryOptions {
  /** The default export of each URL. Other URLs are imported, while time stands still. */
  readonly modules?: Readonly<Record<string, unknown>>;
  /** What it has imported. Default: none, whatever the real process has. */
  readonly services?: readonly ServiceDefinition[];
  /** How fast its clocks run. Default 1. */
  readonly rate?: number;
  /** Whether calls stay pending when the process is killed. By default they are rejected. */
  readonly leavesCallsPending?: boolean;
  /** Gets the events of its clusters, also those during a start. */
  readonly onEvent?: (fields: Readonly<Record<string, unknown>>, message: string) => void;
}

export class Process {
  readonly pid: number;
  readonly name: string;
  /** The main thread. */
  readonly clock: SimulatedThread;
  readonly platform: Platform;
  /** The latest thread of each node, unless it has ended. */
  readonly nodes = new Map<string, NodeWorker>();
  readonly threads = new Set<SimulatedThread>();
  readonly memory: SimulatedMemory;
  readonly warnings: string[] = [];
  /** The latest one that it has started or connected to. */
  cluster: Cluster<AnyDefinition> | undefined;
  /** Its latest connection to etcd. */
  store: SimulatedStore | undefined;
  /** How many timers and messages the main thread has handled. */
  turns = 0;
  /** How many threads it has started for nodes. */
  nodeStarts = 0;
  /** How many threads its nodes have started for handlers. */
  handlerStarts = 0;
  readonly #services = new ServiceRegistry();
  readonly #kernel: Kernel;
  readonly #options: ProcessOptions;

  constructor(kernel: Kernel, pid: number, options: ProcessOptions) {
    this.pid = pid;
    this.name = `${kernel.name}.${pid}`;
    this.#kernel = kernel;
    this.#options = options;
    this.memory = new SimulatedMemory(this.nodes, options);
    // After a kill, a stop step would wait forever for the clock.
    for (const service of options.services ?? [])
      this.#services.add({ ...service, stop: (own) => (this.isRunning && service.stop?.(own)) || [] });
    this.clock = this.#newThread(this.name, () => void this.turns++);
    this.platform = this.#platformOf(this.clock);
  }

  get isRunning(): boolean {
    return !this.clock.isEnded;
  }

  /** Whether it runs, and has not begun to stop its cluster. */
  get isActive(): boolean {
    return this.isRunning && this.cluster?.stopped.aborted !== true;
  }

  /** Makes a call with these options, such as `Cluster.restore`, run in this process. */
  on<Options extends object>(options: Options): Options {
    return { ...options, [platformKey]: this.platform };
  }

  /** `Cluster.start`. It never settles if the process is killed meanwhile. */
  start<D extends AnyDefinition = StateMachineDefinition>(options: ClusterOptions): Promise<Cluster<D>> {
    return this.#adopt(Cluster.start<D>(this.on({ log: this.#logger(), ...options })));
  }

  connect<D extends AnyDefinition = StateMachineDefinition>(options: ConnectOptions): Promise<Cluster<D>> {
    return this.#adopt(Cluster.connect<D>(this.on({ log: this.#logger(), ...options })));
  }

  /** As SIGKILL: the operating system closes the sockets, frees the locks, and keeps the writes. */
  kill(): void {
    for (const thread of [...this.threads].reverse()) thread.end();
  }

  /** As SIGSTOP, or with `mainOnly` as an app that blocks its event loop while the nodes go on. */
  pause({ mainOnly = false } = {}): void {
    for (const thread of mainOnly ? [this.clock] : this.threads) thread.pause();
  }

  resume(): void {
    for (const thread of this.threads) thread.resume(thread.random.chance(0.5));
  }

  /** A stop after the kill has no effect outside the process, but rejects the calls that a script may be waiting for. */
  async #adopt<D extends AnyDefinition>(starting: Promise<Cluster<D>>): Promise<Cluster<D>> {
    const cluster = await starting;
    this.cluster = cluster;
    if (this.#options.leavesCallsPending !== true)
      this.clock.atEnd.push(() => void cluster.stop().catch(() => undefined));
    return cluster;
  }

  #logger(): ClusterLogger {
    const log = (fields: Readonly<Record<string, unknown>>, message: string): void => {
      if (!this.isRunning) return;
      this.clock.note(`emits ${fields['event']}: ${message}`);
      if (fields['event'] === 'warning') this.warnings.push(message);
      this.#options.onEvent?.(fields, message);
    };
    return { debug: log, info: log, warn: log, error: log };
  }

  #newThread(name: string, ran: () => void): SimulatedThread {
    const thread = new SimulatedThread(this.#kernel, name, { rate: this.#options.rate ?? 1, ran });
    this.threads.add(thread);
    thread.atEnd.push(() => this.threads.delete(thread));
    thread.note('starts');
    return thread;
  }

  #platformOf(thread: SimulatedThread, worker?: () => NodeWorker): Platform {
    const ownNode = (): NodeWorker => {
      invariant(worker !== undefined, 'the caller runs in the thread of a node');
      return worker();
    };
    return installPlatform(thread, {
      pid: this.pid,
      services: this.#services,
      modules: this.#options.modules ?? {},
      memoryGauge: () => this.memory.gaugeOf(ownNode()),
      startNode: (...given) => this.#startNode(...given),
      startHandlerThread: (events) => {
        const own = this.#newThread(`${thread.name}/handlers.${++this.handlerStarts}`, () => undefined);
        return simulateHandlerThread(thread, own, this.#platformOf(own), events);
      },
      openStore: async (storage, use) => {
        if ('postgres' in storage) {
          const driver = this.#kernel.world.postgres.driverFor(this.name, thread);
          const nonce = platformOf(thread).randomUuid;
          return new PostgresStore({ ...use, options: storage.postgres, driver, clock: thread, nonce });
        }
        this.store = this.#kernel.world.etcd.connect(thread);
        return this.store;
      },
      nodeRuntime: () => ownNode().runtime,
    });
  }

  #startNode(...[birth, onExit]: Parameters<Platform['startNode']>): NodeWorker {
    const thread = this.#newThread(`${this.name}/${birth.node}.${++this.nodeStarts}`, () => {
      worker.isTouched = true;
    });
    const platform = this.#platformOf(thread, () => worker);
    const worker: NodeWorker = new NodeWorker(birth, {
      ...this.#options,
      main: this.clock,
      thread,
      platform,
      onExit,
    });
    this.nodes.set(birth.node, worker);
    thread.atEnd.push(() => this.nodes.delete(birth.node));
    if (!this.isRunning) thread.end();
    return worker;
  }
}
