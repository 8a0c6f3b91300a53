/**
 * The actor system: nodes as worker threads, connected to each other and controlled from the app's thread.
 *
 * This thread starts and stops the nodes, connects them and injects faults. Messages between two nodes take their
 * direct port and never pass here. The app takes part as a node of its own, `local`.
 */
import { randomInt } from 'node:crypto';
import { MessageChannel } from 'node:worker_threads';
import type { ActorRef } from './actor/actor-ref.ts';
import { type Address, checkName, parseAddress } from './actor/address.ts';
import { isActorDefinition, type SpawnOptions } from './actor/behavior.ts';
import { checkMailboxOptions } from './actor/mailbox.ts';
import { type ActorFailure, type NodeInspection, NodeRuntime } from './actor/node-runtime.ts';
import { checkRestartPolicy } from './actor/supervision.ts';
import type { NodeId } from './brand.ts';
import { systemClock } from './clock.ts';
import { CodedError, type ErrorData, errorToData, optionInvalid } from './coded-error.ts';
import { assertNever } from './invariant.ts';
import { checkConditions, healthy, type LinkConditions } from './link/conditions.ts';
import { closePort } from './link/message-port.ts';
import { Listeners } from './listeners.ts';
import { type Log, silentLog } from './log.ts';
import { seededRandom } from './random.ts';
import { type ActorSystemOptions, checkSystemOptions } from './system-options.ts';
import type { DeadLetterReport, NodeReport } from './thread/control.ts';
import { loadModule, moduleInvalid } from './thread/module-loading.ts';
import type { NodeDownReason } from './thread/node-down-reason.ts';
import { answerMsMax, type NodeExit, NodeHandle, settlesWithin } from './thread/node-handle.ts';
import { shownLetter } from './thread/reporter.ts';
import { Wiring } from './thread/wiring.ts';

/** The events of {@link ActorSystem.on}. */
export interface ActorSystemEvents {
  /** A message that no actor received. When there are too many, some are only counted. */
  'dead-letter': DeadLetterReport & { readonly node: NodeId };
  'actor-failed': ActorFailure & { readonly node: NodeId };
  'node-up': { readonly node: NodeId; readonly incarnation: number };
  /** A node's thread has ended, but not because the whole system was stopped. */
  'node-down': {
    readonly node: NodeId;
    readonly incarnation: number;
    readonly reason: NodeDownReason;
    readonly exitCode: number;
    readonly error?: ErrorData;
  };
  /** Bytes from `peer` that are no valid frame arrived at `node`. */
  'frame-invalid': { readonly node: NodeId; readonly peer: NodeId; readonly error: ErrorData };
}

/** The conditions of one direction of the link between two nodes. */
export type LinkSettings = Partial<LinkConditions> & { readonly from: string; readonly to: string };

const stopTimeoutMsDefault = 10_000;

/**
 * Nodes in worker threads, connected to each other and to the app's own node. A method that takes the name of a node
 * throws CodedError `ERR_OPTION_INVALID` if there is no such node, and `ERR_STOPPED` if it needs a thread that has
 * ended.
 */
export class ActorSystem {
  /** The app's own node, for actors and references in the app's thread. */
  readonly local: NodeRuntime;
  readonly #options: ActorSystemOptions;
  readonly #seed: number;
  readonly #log: Log;
  readonly #listeners = new Listeners<ActorSystemEvents>();
  readonly #wiring: Wiring;
  readonly #handles = new Map<NodeId, NodeHandle>();
  /** The actors that `spawn` started on workers, to be started again by `restart`. */
  readonly #placements = new Map<Address, { readonly moduleUrl: string; readonly options: SpawnOptions }>();
  /** By `from>to`; healthy links are left out. */
  readonly #conditions = new Map<string, { from: NodeId; to: NodeId; conditions: LinkConditions }>();
  /** Of nodes that were removed. A node that gets an old name continues its count. */
  readonly #nextIncarnation = new Map<NodeId, number>();
  readonly #restarting = new Map<NodeId, Promise<void>>();
  /** Nodes that are being removed, so that they are not restarted meanwhile. */
  readonly #removing = new Set<NodeId>();
  /** Threads that were told to end but hang in a system call. */
  readonly #hanging = new Set<NodeHandle>();
  /** Threads that are up but have not answered a call. */
  readonly #silent = new Set<NodeHandle>();
  #stopping: Promise<void> | undefined;

  private constructor(options: ActorSystemOptions) {
    this.#options = options;
    this.#seed = options.seed ?? randomInt(2 ** 32);
    const node = (options.localNode ?? 'app') as NodeId;
    this.local = new NodeRuntime({
      node,
      clock: systemClock,
      random: seededRandom(this.#seed).fork(node),
      log: options.log ?? silentLog,
      limits: options.limits ?? {},
      onDeadLetter: (letter) => this.#listeners.emit('dead-letter', { node, ...shownLetter(letter) }),
      onActorFailed: (failure) => this.#listeners.emit('actor-failed', { node, ...failure }),
      onFrameInvalid: (peer, error) =>
        this.#listeners.emit('frame-invalid', { node, peer, error: errorToData(error) }),
    });
    this.#log = this.local.log;
    this.#wiring = new Wiring(this.local);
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
      const nodes = options.nodes as readonly NodeId[];
      await Promise.all(nodes.map((node) => system.#raise(node, 0)));
      const pairs = nodes.flatMap((node, at) => nodes.slice(0, at).map((peer) => [node, peer] as const));
      for (const [node, peer] of pairs) await system.#wire(node, peer);
    } catch (error) {
      await system.stop();
      throw error;
    }
    return system;
  }

  /** The names of all nodes except the local one. */
  get nodes(): readonly NodeId[] {
    return [...this.#handles.keys()];
  }

  /** Whether the thread of `node` is up; true for the local node. */
  isUp(node: string): boolean {
    if (node === this.local.node) return this.#stopping === undefined;
    return this.#handles.get(node as NodeId)?.isUp ?? false;
  }

  /**
   * Calls `listener` on each such event; returns a function that removes it. An error that it throws reaches
   * `uncaughtException` and does not stop the system.
   */
  on<Name extends keyof ActorSystemEvents>(
    name: Name,
    listener: (event: ActorSystemEvents[Name]) => void,
  ): () => void {
    return this.#listeners.on(name, listener);
  }

  /**
   * Starts the actor that the module exports as its default, at `node/name`. Resolves when its factory has succeeded. A
   * `restart` of the node starts it again.
   * @throws CodedError `ERR_OPTION_INVALID` for an invalid address or option, an unknown node, or a name that is taken;
   *   `ERR_MODULE_INVALID` with the URL if the module exports no actor; `ERR_STOPPED` if the node is down; what the
   *   factory threw, as `ERR_ACTOR_FAILED`
   */
  async spawn<M = unknown, R = unknown>(
    address: Address,
    moduleUrl: URL | string,
    options: SpawnOptions = {},
  ): Promise<ActorRef<M, R>> {
    const { node, name } = parseAddress(address);
    if (options.mailbox !== undefined) checkMailboxOptions(options.mailbox);
    if (options.restart !== undefined) checkRestartPolicy(options.restart);
    const url = String(moduleUrl);
    if (node === this.local.node) {
      const { default: definition } = await loadModule(url);
      if (!isActorDefinition(definition))
        throw moduleInvalid(url, 'has no default export made by defineActor');
      this.local.spawn(name, definition, options);
      await this.local.started(name);
    } else {
      await this.#handle(node).call((control) => control.spawn(name, url, options));
      this.#placements.set(address, { moduleUrl: url, options });
    }
    return this.local.ref<M, R>(address);
  }

  /** Ends the thread of `node` at once; resolves when it has ended. */
  async kill(node: string): Promise<void> {
    await this.#handle(node).kill();
  }

  /**
   * Restarts `node` with the next incarnation: ends its thread if it is still up, connects the new one to every other
   * node, and starts the actors of {@link spawn} again, unless `respawn` is false. Joins a restart that is under way.
   * @throws CodedError `ERR_STOPPED` if the node is removed or the system stopped before the new thread starts
   */
  async restart(node: string, { respawn = true }: { readonly respawn?: boolean } = {}): Promise<void> {
    const id = this.#handle(node).node;
    const underWay = this.#restarting.get(id);
    if (underWay !== undefined) return underWay;
    const restarting = this.#restart(id, respawn).finally(() => this.#restarting.delete(id));
    this.#restarting.set(id, restarting);
    return restarting;
  }

  async #restart(node: NodeId, respawn: boolean): Promise<void> {
    const before = this.#handle(node);
    this.#requireStaying(before);
    await before.kill();
    // The other nodes have to hear of the end before the new thread sends them anything.
    await this.#announceDown(before, await before.exited);
    this.#requireStaying(before);
    await this.#raise(node, before.incarnation + 1);
    await Promise.all(this.#upNodes().map((peer) => (peer === node ? undefined : this.#wire(node, peer))));
    if (!respawn) return;
    for (const [address, { moduleUrl, options }] of this.#placements) {
      const { node: home, name } = parseAddress(address);
      if (home === node) await this.#handle(node).call((control) => control.spawn(name, moduleUrl, options));
    }
  }

  /** A thread must not start when nothing will end it any more. @throws CodedError ERR_STOPPED */
  #requireStaying(handle: NodeHandle): void {
    const { node } = handle;
    if (this.#stopping !== undefined) throw new CodedError('ERR_STOPPED', 'the system has stopped');
    if (!this.#removing.has(node) && this.#handles.get(node) === handle) return;
    throw new CodedError('ERR_STOPPED', `node ${node} was removed`, { node });
  }

  /**
   * Starts another node and connects it to every other.
   * @throws CodedError `ERR_OPTION_INVALID` for a name that is invalid or taken, or whose former thread has not ended;
   *   `ERR_STOPPED`
   */
  async addNode(node: string): Promise<void> {
    if (this.#stopping !== undefined) throw new CodedError('ERR_STOPPED', 'the system has stopped');
    checkName('node', node);
    if (this.#handles.has(node as NodeId) || node === this.local.node)
      throw optionInvalid('node', node, 'a name that no node has');
    if ([...this.#hanging].some((handle) => handle.node === node))
      throw optionInvalid('node', node, 'the name of a node whose thread has ended');
    // A name that was used before continues its count, so that the new node is not taken for the old one.
    await this.#raise(node as NodeId, this.#nextIncarnation.get(node as NodeId) ?? 0);
    await Promise.all(
      this.#upNodes().map((peer) => (peer === node ? undefined : this.#wire(node as NodeId, peer))),
    );
  }

  /** Stops the actors of `node`, ends its thread and removes the node. Takes as long as `stop` may. */
  async removeNode(node: string): Promise<void> {
    const handle = this.#handle(node);
    this.#removing.add(handle.node);
    try {
      await this.#stopNode(handle);
      await this.#announceDown(handle, { reason: 'stopped', exitCode: 1 });
      this.#handles.delete(handle.node);
    } finally {
      this.#removing.delete(handle.node);
    }
    this.#nextIncarnation.set(handle.node, handle.incarnation + 1);
    for (const address of [...this.#placements.keys()]) {
      if (parseAddress(address).node === node) this.#placements.delete(address);
    }
    for (const [key, { from, to }] of [...this.#conditions]) {
      if (from !== node && to !== node) continue;
      this.#conditions.delete(key);
      // The other node stores them by name, and the name may be used again.
      await this.#applyConditions(from, to, healthy);
    }
  }

  /** Blocks the thread of `node`, as SIGSTOP does a process; resolves when it has stopped. */
  async pause(node: string): Promise<void> {
    await this.#handle(node).pause();
  }

  async resume(node: string): Promise<void> {
    await this.#handle(node).resume();
  }

  /** Whether the thread of `node` is stopped by {@link pause}. */
  isPaused(node: string): boolean {
    return this.#handles.get(node as NodeId)?.isPaused ?? false;
  }

  /**
   * Changes these conditions of one direction of a link and keeps the others. They outlive a restart of the nodes.
   * @throws CodedError `ERR_OPTION_INVALID` for an unknown node or condition
   */
  async setLink({ from, to, ...conditions }: LinkSettings): Promise<void> {
    checkConditions(conditions);
    const sender = this.#knownNode('from', from);
    const receiver = this.#knownNode('to', to);
    if (sender === receiver) throw optionInvalid('link.to', to, `another node than ${from}`);
    const key = `${sender}>${receiver}`;
    const before = this.#conditions.get(key)?.conditions ?? healthy;
    const after = { ...before, ...conditions };
    this.#conditions.set(key, { from: sender, to: receiver, conditions: after });
    await this.#applyConditions(sender, receiver, after);
  }

  /**
   * Cuts every link between nodes of different groups, in both directions. Nodes in no group, such as the app's own,
   * keep their links. Earlier cuts stay.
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
    const sick = [...this.#conditions.values()];
    this.#conditions.clear();
    await Promise.all(sick.map(({ from, to }) => this.#applyConditions(from, to, healthy)));
  }

  /**
   * The actors, mailboxes, links and counters of a node at this moment.
   * @throws CodedError `ERR_STOPPED`; `ERR_ASK_TIMEOUT` when its thread has not answered within ten seconds
   */
  async inspect(node: string): Promise<NodeInspection> {
    if (node === this.local.node) return this.local.inspect();
    return this.#handle(node).inspect();
  }

  /**
   * Ends every actor and every thread. Asks under way fail with `ERR_STOPPED`. May be called twice. Does not wait for a
   * thread that hangs in a system call, see {@link threadsEnded}. If the process ends before that thread, it does so by
   * SIGKILL, because Node would wait for the thread for ever.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** The nodes whose threads were told to end but hang in a system call. */
  get hanging(): readonly NodeId[] {
    return [...this.#hanging].map((handle) => handle.node);
  }

  /** Resolves when all threads that exist now have ended. */
  async threadsEnded(): Promise<void> {
    await Promise.all([...this.#handles.values(), ...this.#hanging].map((handle) => handle.exited));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #stop(): Promise<void> {
    await Promise.all([...this.#handles.values()].map((handle) => this.#stopNode(handle)));
    await this.local.stop();
  }

  async #stopNode(handle: NodeHandle): Promise<void> {
    if (await handle.stop(this.#options.stopTimeoutMs ?? stopTimeoutMsDefault)) return;
    this.#hanging.add(handle);
    handle.abandon();
    void handle.exited.then(() => this.#hanging.delete(handle));
  }

  /** Starts the thread of `node` and connects it to the local node. */
  async #raise(node: NodeId, incarnation: number): Promise<void> {
    const { limits = {}, heapMiB, log } = this.#options;
    const handle = new NodeHandle({
      node,
      incarnation,
      seed: this.#seed,
      limits,
      isLogging: log !== undefined,
      ...(heapMiB === undefined ? {} : { heapMiB }),
      onReports: (reports) => {
        for (const report of reports) this.#hear(node, report, reports);
      },
    });
    this.#handles.set(node, handle);
    void handle.exited.then((exit) => this.#announceDown(handle, exit));
    await handle.call((control) => control.ready());
    await this.#wire(node, this.local.node);
    for (const { from, to, conditions } of this.#conditions.values()) {
      if (from === node) await this.#applyConditions(from, to, conditions);
    }
    this.#listeners.emit('node-up', { node, incarnation });
  }

  /** Connects `node` and `peer` by a new port. Does not fail when a node ends meanwhile. */
  async #wire(node: NodeId, peer: NodeId): Promise<void> {
    const { port1, port2 } = new MessageChannel();
    await Promise.all([this.#attach(node, peer, port1), this.#attach(peer, node, port2)]);
  }

  async #attach(node: NodeId, peer: NodeId, port: MessageChannel['port1']): Promise<void> {
    const incarnation = this.#handles.get(peer)?.incarnation ?? 0;
    if (node === this.local.node) return this.#wiring.attach(peer, port, incarnation);
    const handle = this.#handle(node);
    const attached = handle.attach(peer, port, incarnation).catch((error) => {
      // The port may not have been transferred, and closing it tells the other end that there is no node.
      closePort(port);
      throw error;
    });
    await this.#heard(handle, attached);
  }

  async #applyConditions(from: NodeId, to: NodeId, conditions: LinkConditions): Promise<void> {
    if (from === this.local.node) {
      this.#wiring.setConditions(to, conditions);
    } else if (this.isUp(from)) {
      const handle = this.#handle(from);
      await this.#heard(
        handle,
        handle.call((control) => control.setConditions(to, conditions)),
      );
    }
  }

  readonly #announced = new WeakSet<NodeHandle>();

  /** Reports the end of a thread to every node and to the listeners, once for each incarnation. */
  async #announceDown(handle: NodeHandle, exit: NodeExit): Promise<void> {
    if (this.#announced.has(handle)) return;
    this.#announced.add(handle);
    const { node, incarnation } = handle;
    this.#wiring.ended(node, exit.reason);
    if (this.#stopping !== undefined) return;
    this.#log.warn(`node ${node} is down`, { incarnation, ...exit });
    this.#listeners.emit('node-down', { node, incarnation, ...exit });
    const told = this.#upNodes().map((peer) => {
      const other = this.#handle(peer);
      return this.#heard(
        other,
        other.call((control) => control.peerEnded(node, exit.reason)),
      );
    });
    await Promise.all(told);
  }

  /** Waits until a worker has handled a call, except when it is paused or did not answer the last call in time. */
  async #heard(handle: NodeHandle, told: Promise<void>): Promise<void> {
    const settled = told
      .catch((error) => this.#forgive(error))
      .finally(() => {
        this.#silent.delete(handle);
      });
    if (handle.isPaused || this.#silent.has(handle)) return;
    if (await settlesWithin(settled, answerMsMax)) return;
    this.#silent.add(handle);
    const { node } = handle;
    this.#log.warn(`its thread has not answered for ${answerMsMax} ms: a call that it makes hangs`, { node });
  }

  /** Ignores the end of a node during a call, because that is reported separately. */
  #forgive(error: unknown): void {
    if (!(error instanceof CodedError) || error.code !== 'ERR_STOPPED') throw error;
  }

  /** @param together all reports of the same batch */
  #hear(node: NodeId, report: NodeReport, together: readonly NodeReport[]): void {
    switch (report.type) {
      case 'dead-letter':
        this.#listeners.emit('dead-letter', { node, ...report.letter });
        break;
      case 'actor-failed':
        this.#listeners.emit('actor-failed', { node, ...report.failure });
        break;
      case 'frame-invalid':
        this.#listeners.emit('frame-invalid', { node, peer: report.peer, error: report.error });
        break;
      case 'log':
        this.#log[report.level](report.line, { node, ...report.fields });
        break;
      case 'suppressed':
        this.#log.warn(suppressedLine(report.count, together), { node });
        break;
      default:
        assertNever(report, 'report');
    }
  }

  #upNodes(): NodeId[] {
    return [...this.#handles.values()].filter((handle) => handle.isUp).map((handle) => handle.node);
  }

  #knownNode(option: string, node: string): NodeId {
    if (node === this.local.node || this.#handles.has(node as NodeId)) return node as NodeId;
    throw optionInvalid(option, node, `one of ${[this.local.node, ...this.nodes].join(', ')}`);
  }

  #handle(node: string): NodeHandle {
    const handle = this.#handles.get(node as NodeId);
    if (handle === undefined) throw optionInvalid('node', node, `one of ${this.nodes.join(', ')}`);
    return handle;
  }
}

/** Dropped reports are only counted, so the line names the kinds of those that came with them. */
function suppressedLine(count: number, told: readonly NodeReport[]): string {
  const kinds = new Set(told.map(({ type }) => type).filter((type) => type !== 'suppressed'));
  return `${count} reports were left out, for too many came at once; told just before: ${[...kinds].join(', ')}`;
}
