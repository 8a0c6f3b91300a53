/**
 * The actor system: nodes that run in worker threads, connected to each other and controlled from the app's thread.
 *
 * The app's thread starts and stops the nodes, connects them and injects faults. Messages between two nodes use a
 * direct port and never pass through it. The app also takes part as a node, `local`.
 */

import type { ActorRef } from '../actor/actor-ref.ts';
import { type Address, checkName, parseAddress } from '../actor/address.ts';
import type { SpawnOptions } from '../actor/behavior.ts';
import type { LocalNode, NodeInspection } from '../actor/local-node.ts';
import { NodeRuntime } from '../actor/node-runtime.ts';
import type { PoolOptions } from '../actor/pool.ts';
import { checkSpawnOptions } from '../actor/spawn-options.ts';
import { platformKey } from '../async/clock.ts';
import type { NodeId } from '../brand.ts';
import { checkNames } from '../checks.ts';
import { optionInvalid } from '../errors/coded-error.ts';
import { checkConditions, type LinkConditions } from '../link/conditions.ts';
import { seededRandom } from '../random.ts';
import { copyOfArgument } from '../thread/argument.ts';
import { outcomeOfAsync, unwrap } from '../thread/control.ts';
import { heapLimitWarning } from '../thread/heap-limits.ts';
import { NodeRestarts } from '../thread/node-restarts.ts';
import { handlersMsOf, OrderlyStops } from '../thread/orderly-stops.ts';
import { Placements } from '../thread/placements.ts';
import { Pools } from '../thread/pools.ts';
import { PortMesh } from '../thread/port-mesh.ts';
import { loadActor } from '../thread/serve-node.ts';
import type { ThreadPlatform } from '../thread/thread-platform.ts';
import { Threads } from '../thread/threads.ts';
import { backgroundThreads, workerThreads } from '../thread/worker-threads.ts';
import type { ActorSystemEvents } from './system-events.ts';
import { type ActorSystemOptions, checkSystemOptions } from './system-options.ts';
import { SystemReports } from './system-reports.ts';

/** The conditions of one direction of the link between two nodes. */
export type LinkSettings = Partial<LinkConditions> & { readonly from: string; readonly to: string };

const stopTimeoutMsDefault = 10_000;

/**
 * A set of nodes that run in worker threads, connected to each other and to the app's own node.
 *
 * A method that takes a node name throws a `CodedError` with `ERR_OPTION_INVALID` if there is no such node, and with
 * `ERR_STOPPED` if it needs a thread that has ended.
 * @example
 * ```ts
 * await using system = await ActorSystem.start({ nodes: ['a', 'b'] });
 * const greeter = await system.spawn('b/greeter', new URL('./greeter.js', import.meta.url));
 * console.log(await greeter.ask({ greet: 'you' }, { timeoutMs: 1_000 }));
 * ```
 */
export class ActorSystem {
  /** The app's own node, for actors and references in the app's thread. */
  readonly local: LocalNode;
  /** @internal The same node, with all its members. */
  readonly runtime: NodeRuntime;
  readonly #ownsLocal: boolean;
  readonly #reports: SystemReports;
  readonly #platform: ThreadPlatform;
  readonly #threads: Threads;
  readonly #mesh: PortMesh;
  readonly #placements: Placements;
  readonly #restarts: NodeRestarts;
  readonly #stops: OrderlyStops;
  readonly #pools: Pools;
  readonly #forgetIdle: (() => void) | undefined;
  #stopping: Promise<void> | undefined;

  private constructor(options: ActorSystemOptions) {
    const platform: ThreadPlatform =
      Reflect.get(options.local?.clock ?? options, platformKey) ??
      (options.stopWhenIdle === true ? backgroundThreads() : workerThreads);
    this.#platform = platform;
    const seed = options.seed ?? platform.randomSeed();
    const { heapMiB, stopTimeoutMs = stopTimeoutMsDefault } = options;
    const node = (options.localNode ?? 'app') as NodeId;
    // Every `LocalNode` is a runtime, of which the interface shows only a part.
    const given = options.local as NodeRuntime | undefined;
    this.#ownsLocal = given === undefined;
    this.#reports = new SystemReports(options.log, given?.isStandalone ?? true, platform.clock);
    const limits = { ...options.limits };
    this.#placements = new Placements(platform.clock, () => this.#pools.refresh());
    this.runtime =
      given ??
      new NodeRuntime({
        node,
        clock: platform.clock,
        random: seededRandom(seed).fork(node),
        limits,
        stopTimeoutMs: handlersMsOf(stopTimeoutMs),
        isStandalone: true,
        ...this.#reports.optionsOfLocal(node),
      });
    const heapWarning = heapMiB === undefined ? undefined : heapLimitWarning(heapMiB);
    if (heapWarning !== undefined) this.#reports.warn(heapWarning);
    this.#threads = new Threads({
      platform,
      settings: {
        seed,
        limits,
        stopTimeoutMs: handlersMsOf(stopTimeoutMs),
        isStandalone: this.runtime.isStandalone,
        poolNode: this.runtime.isStandalone ? this.runtime.node : undefined,
        onActorEnded: (id) => this.#placements.forget(id),
        isLogging: options.log !== undefined,
        ...(heapMiB === undefined ? {} : { heapMiB }),
      },
      stopTimeoutMs,
      // A cluster stops its own work first, and its actors never run out of messages.
      drain: this.runtime.isStandalone
        ? (handles, isWhole) => this.#stops.drain(handles, isWhole)
        : undefined,
      log: this.#reports.log,
      links: {
        connectLocal: (node) => this.#mesh.connectLocal(node),
        connectPeers: (node) => this.#mesh.connectPeers(node),
        ended: (node, reason) => this.#mesh.ended(node, reason),
      },
      onReports: (node, reports) => this.#reports.hear(node, reports),
      onUp: (node, incarnation) => {
        this.#restarts.up(node);
        this.#reports.nodeUp(node, incarnation);
      },
      onDown: (node, incarnation, exit) => {
        this.#restarts.down(node, exit.reason);
        this.#pools.refresh();
        this.#reports.nodeDown(node, incarnation, exit, this.#restarts.isDue(node));
      },
    });
    this.local = this.runtime;
    this.#mesh = new PortMesh(this.runtime, this.#threads, platform);
    const parts = {
      local: this.runtime,
      threads: this.#threads,
      placements: this.#placements,
      log: this.#reports.log,
    };
    const restart = (node: NodeId): Promise<void> => this.restart(node);
    this.#restarts = new NodeRestarts({
      ...parts,
      policy: options.restart,
      restart,
      onChange: () => this.#pools.refresh(),
    });
    this.#stops = new OrderlyStops({
      ...parts,
      ownsLocal: this.#ownsLocal,
      finishPools: (withinMs) => this.#pools.finish(withinMs),
      mesh: this.#mesh,
      stopTimeoutMs,
    });
    this.#pools = new Pools({ ...parts, restarts: this.#restarts, stops: this.#stops });
    this.#forgetIdle = platform.whenIdle?.(() => void this.stop());
  }

  /**
   * Starts the nodes and connects each to every other.
   * @throws CodedError `ERR_OPTION_INVALID`; `ERR_STOPPED` if a node's thread ended during the start;
   *   `ERR_THREAD_REFUSED` if the process may not start threads
   */
  static async start(options: ActorSystemOptions): Promise<ActorSystem> {
    checkSystemOptions(options);
    const system = new ActorSystem(options);
    try {
      const nodes = [...options.nodes] as NodeId[];
      await Promise.all(nodes.map((node) => system.#threads.start(node)));
      const pairs = nodes.flatMap((node, at) => nodes.slice(0, at).map((peer) => [node, peer] as const));
      for (const [node, peer] of pairs) await system.#mesh.connect(node, peer);
    } catch (error) {
      await system.stop();
      throw error;
    }
    return system;
  }

  /** The names of all nodes except the local one. */
  get nodes(): readonly NodeId[] {
    return this.#threads.nodes;
  }

  /** Whether the thread of `node` is up; true for the local node. */
  isUp(node: string): boolean {
    if (node === this.runtime.node) return this.#stopping === undefined;
    return this.#threads.find(node)?.isUp ?? false;
  }

  /**
   * Adds a listener for an event, and returns a function that removes it. An error that the listener throws is raised
   * as an `uncaughtException` and does not stop the system.
   * @throws CodedError `ERR_OPTION_INVALID` for an unknown event
   * @example
   * ```ts
   * const off = system.on('node-down', ({ node, reason }) => console.warn(`${node} is down: ${reason}`));
   * ```
   */
  on<Name extends keyof ActorSystemEvents>(
    name: Name,
    listener: (event: ActorSystemEvents[Name]) => void,
  ): () => void {
    return this.#reports.on(name, listener);
  }

  /**
   * Starts the actor that is the module's default export, at the address `node/name`. Resolves when its factory has
   * succeeded. The actor is started again when the node is restarted, unless it has stopped or finally failed.
   * @throws CodedError
   * - `ERR_OPTION_INVALID`: the address or an option is invalid, the node is unknown, or the name is taken.
   * - `ERR_MODULE_INVALID`: the module does not export an actor.
   * - `ERR_STOPPED`: the node is down.
   * - `ERR_ACTOR_FAILED`: the factory threw.
   * @example
   * ```ts
   * const greeter = await system.spawn('b/greeter', new URL('./greeter.js', import.meta.url), {
   *   restart: { max: 5, withinMs: 10_000 },
   * });
   * ```
   */
  async spawn<M = unknown, R = unknown>(
    address: Address,
    moduleUrl: URL | string,
    options: SpawnOptions = {},
  ): Promise<ActorRef<M, R>> {
    const { node, name } = parseAddress(address);
    checkSpawnOptions(options);
    const url = String(moduleUrl);
    if (node === this.runtime.node) {
      const cell = this.runtime.spawnUnder(undefined, name, await loadActor(this.#platform, url), options);
      // The caller gets the same error as from a worker.
      unwrap(await outcomeOfAsync(() => cell.started));
    } else {
      await this.#placements.spawn(this.#threads.handle(node), name, url, this.#fixed(options));
    }
    return this.runtime.ref<M, R>(address);
  }

  /**
   * Starts the module's actor under `name` on each of `options.nodes`, and returns a reference to the pool at `app/name`.
   * The oldest message goes to the member with the fewest in progress, and none is handled twice. While callers without
   * `timeoutMs` keep giving up by `signal`, a pool of several members takes the newest of their asks first.
   *
   * An ask of the app that is aborted or expires in the queue never runs, and fails with `ERR_ABORTED` or
   * `ERR_OVERLOADED`. Once an ask has expired by waiting, and until the queue is empty, asks that have too little time left
   * also fail with `ERR_OVERLOADED`. When no member can return, asks fail with `ERR_DEAD_LETTER`. Without `options.restart`, a member
   * that throws on a message finishes its other messages, and then always restarts. With `options.resume` it continues instead.
   * @throws CodedError like {@link spawn}. The members that have started are then stopped again.
   * @example
   * ```ts
   * const parsers = await system.pool<Job, Page>('parser', new URL('./parser.js', import.meta.url));
   * const page = await parsers.ask(job, { signal });
   * ```
   */
  async pool<M = unknown, R = unknown>(
    name: string,
    moduleUrl: URL | string,
    options: PoolOptions = {},
  ): Promise<ActorRef<M, R>> {
    return this.runtime.ref<M, R>(await this.#pools.start(name, String(moduleUrl), this.#fixed(options)));
  }

  /**
   * Stops an actor or a pool after it has handled the messages that the app sent before. It is not started again with its
   * node. Resolves when the `stopped` handlers of its children and then its own have settled, and at once if there is no
   * such actor.
   * @throws CodedError `ERR_ASK_TIMEOUT` if that takes longer than `stopTimeoutMs`, because a `stopped` handler does not
   *   settle or the thread is blocked
   */
  async stopActor(actor: Pick<ActorRef, 'address'> | Address): Promise<void> {
    await this.#stops.stopActor(parseAddress(typeof actor === 'string' ? actor : actor?.address));
  }

  /** Terminates the thread of `node` immediately, and resolves when it has ended. The option `restart` does not apply. */
  async kill(node: string): Promise<void> {
    const handle = this.#threads.handle(node);
    this.#restarts.cancel(handle.node);
    await handle.kill();
  }

  /**
   * Restarts `node` as its next incarnation. This terminates its thread if it is still up, connects the new thread to
   * every other node and, unless `respawn` is false, starts the actors from {@link spawn} that had not ended. If a
   * restart is already in progress, the call waits for that one. The actors serve without waiting for other threads, but
   * the promise also waits up to ten seconds for a busy one to take its new link.
   * @throws CodedError `ERR_STOPPED` if the node is removed or the system is stopped before the new thread starts; what
   *   {@link spawn} throws if actors fail to start, in which case the others run
   */
  async restart(node: string, options: { readonly respawn?: boolean } = {}): Promise<void> {
    checkNames(options, ['respawn']);
    const { respawn = true } = options;
    const restarting = this.#threads.restart(node, async () => {
      if (respawn) await this.#placements.respawn(this.#threads.handle(node));
    });
    this.#restarts.cancel(node as NodeId);
    await restarting.finally(() => this.#pools.refresh());
    await this.#threads.connected(node);
  }

  /**
   * Starts a new node and connects it to all others.
   * @throws CodedError `ERR_OPTION_INVALID` if the name is invalid or taken, or its previous thread has not ended;
   *   `ERR_STOPPED` if the system has stopped
   */
  async addNode(node: string): Promise<void> {
    this.#threads.requireRunning();
    checkName('node', node);
    if (this.#has(node)) throw optionInvalid('node', node, 'a name that is not in use');
    if (this.hanging.includes(node as NodeId))
      throw optionInvalid('node', node, 'a name whose previous thread has ended');
    await this.#threads.start(node as NodeId);
    await this.#mesh.connectPeers(node as NodeId);
  }

  /**
   * Stops the actors of `node` as {@link stop} does, ends its thread and removes the node. Takes at most `stopTimeoutMs`.
   */
  async removeNode(node: string): Promise<void> {
    const removing = this.#threads.remove(node);
    this.#restarts.cancel(node as NodeId);
    this.#placements.forgetNode(node);
    await removing;
    this.#placements.forgetNode(node);
    await this.#mesh.forget(node as NodeId);
  }

  /** Suspends the thread of `node`, as SIGSTOP suspends a process. Resolves when the thread is suspended. */
  async pause(node: string): Promise<void> {
    await this.#threads.handle(node).pause();
  }

  async resume(node: string): Promise<void> {
    await this.#threads.handle(node).resume();
  }

  /** Whether the thread of `node` is suspended by {@link pause}. */
  isPaused(node: string): boolean {
    return this.#threads.find(node)?.isPaused ?? false;
  }

  /**
   * Injects faults into one direction of a link. Conditions that you omit keep their values, and all of them survive a
   * restart of the nodes.
   * @throws CodedError `ERR_OPTION_INVALID` for an unknown node or condition
   * @example
   * ```ts
   * await system.setLink({ from: 'a', to: 'b', partitioned: true });
   * ```
   */
  async setLink({ from, to, ...conditions }: LinkSettings): Promise<void> {
    checkConditions(conditions);
    const sender = this.#knownNode('from', from);
    const receiver = this.#knownNode('to', to);
    if (sender === receiver) throw optionInvalid('link.to', to, `a node other than ${from}`);
    await this.#mesh.setConditions(sender, receiver, conditions);
  }

  /**
   * Cuts every link between nodes of different groups, in both directions. Nodes that are in no group, such as the
   * app's own, keep their links. Earlier partitions remain in effect.
   * @example
   * ```ts
   * await system.partition([['a'], ['b', 'c']]);
   * await system.heal();
   * ```
   */
  async partition(groups: readonly (readonly string[])[]): Promise<void> {
    const cuts: LinkSettings[] = [];
    for (const [at, group] of groups.entries()) {
      const others = groups.filter((_, other) => other !== at).flat();
      for (const from of group) for (const to of others) cuts.push({ from, to, partitioned: true });
    }
    await Promise.all(cuts.map((cut) => this.setLink(cut)));
  }

  /** Removes the faults of every link. */
  async heal(): Promise<void> {
    await this.#mesh.heal();
  }

  /**
   * The actors, mailboxes, links and counters of a node at this moment.
   * @throws CodedError `ERR_STOPPED`; `ERR_ASK_TIMEOUT` when its thread has not answered within ten seconds
   */
  async inspect(node: string): Promise<NodeInspection> {
    if (node === this.runtime.node) return this.runtime.inspect();
    return this.#threads.handle(node).inspect();
  }

  /**
   * Stops every actor and every thread. The messages that were sent before are handled first, within `stopTimeoutMs`. Of
   * what remains, asks fail with `ERR_STOPPED` and tells are dead letters. It is safe to call this more than once.
   *
   * It does not wait for a thread that hangs in a system call; see {@link threadsEnded}. If the process exits while
   * such a thread still hangs, it ends itself with SIGKILL, because Node would wait for the thread forever.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** The nodes whose threads were told to end but hang in a system call. */
  get hanging(): readonly NodeId[] {
    return this.#threads.hanging;
  }

  /** Resolves when all threads that exist now have ended. */
  async threadsEnded(): Promise<void> {
    await this.#threads.ended();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #stop(): Promise<void> {
    this.#forgetIdle?.();
    const stopping = this.#threads.stop();
    for (const node of this.nodes) this.#restarts.cancel(node);
    await stopping;
    this.#pools.end();
    if (this.#ownsLocal) await this.runtime.stop();
  }

  /** The argument is sent later, and again at each restart. A cluster does not change the arguments that it passes. */
  #fixed<Options extends { readonly argument?: unknown }>(options: Options): Options {
    if (!this.runtime.isStandalone || options?.argument === undefined) return options;
    return { ...options, argument: copyOfArgument(options.argument) };
  }

  #has(node: string): boolean {
    return node === this.runtime.node || this.#threads.find(node) !== undefined;
  }

  #knownNode(option: string, node: string): NodeId {
    if (this.#has(node)) return node as NodeId;
    throw optionInvalid(option, node, `one of ${[this.runtime.node, ...this.nodes].join(', ')}`);
  }
}
