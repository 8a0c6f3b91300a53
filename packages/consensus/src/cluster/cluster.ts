/**
 * The cluster as an app embeds it: nodes in worker threads, their directory, and a client in the app's thread.
 *
 * This file has the documented API and connects the parts; `local/` runs the nodes. Commands do not pass through it: the client sends them
 * over a direct port to the leader's thread.
 */
import { randomInt, randomUUID } from 'node:crypto';
import { EventEmitter, setMaxListeners } from 'node:events';
import {
  type Clock,
  CodedError,
  disposalNote,
  type NodeInspection,
  NodeRuntime,
  optionInvalid,
  seededRandom,
  systemClock,
} from '@quorate/core';
import { nodeFileSystem } from '@quorate/storage';
import type { QueryOptions } from '../client/queries.ts';
import type { Session } from '../client/session.ts';
import type { CallOptions } from '../client/waiting-call.ts';
import type { MemberStatus } from '../format/message.ts';
import { clientNodeName } from '../format/names.ts';
import type { ChangeOptions } from '../groups/change-options.ts';
import type { ClusterStatus } from '../groups/cluster-status.ts';
import type { EpochOrder } from '../groups/epoch-order.ts';
import type { Group } from '../groups/group.ts';
import type { OpenGroupOptions } from '../groups/named-groups.ts';
import type { ActorSource, ServiceActors, SpawnServiceOptions } from '../groups/service-actor.ts';
import type {
  AnswerOf,
  AnyDefinition,
  CommandOf,
  QueryOf,
  ResultOf,
  StateMachineDefinition,
} from '../state-machine.ts';
import { App } from './app.ts';
import { backUp } from './backup/back-up.ts';
import type { BackupSummary } from './backup/manifest.ts';
import type { BackupOptions, RestoreOptions } from './backup/options.ts';
import { type RestoreSummary, restore } from './backup/restore.ts';
import { type ConnectOptions, checkConnectOptions } from './connect-options.ts';
import type { Host } from './host.ts';
import { ClusterFaults } from './local/faults.ts';
import { type ClusterEvents, tellListeners } from './monitoring/cluster-events.ts';
import type { ClusterHealth } from './monitoring/cluster-health.ts';
import { type ClusterLogger, logEvent } from './monitoring/cluster-log.ts';
import { type ClusterMetrics, ClusterMonitor } from './monitoring/cluster-monitor.ts';
import type { ReadyOptions } from './monitoring/readiness.ts';
import { type CheckedOptions, type ClusterOptions, checkOptions } from './options.ts';
import { connectToNodes, type Starting, startNodes } from './start.ts';

/** A replicated state machine of type `D`, embedded in this process. */
export class Cluster<D extends AnyDefinition = StateMachineDefinition>
  extends EventEmitter
  implements ActorSource
{
  /** The clock of the client, for libraries that also run in the simulation. */
  readonly clock: Clock = systemClock;
  /** Injects faults: for tests, benchmarks and drills. */
  readonly faults: ClusterFaults;
  readonly #app: App;
  readonly #monitor: ClusterMonitor;
  readonly #log: ClusterLogger | undefined;
  readonly #stopped = new AbortController();
  /** Set before the app gets this object. */
  #host!: Host;
  /** The version under which this process calls the numbered groups. */
  #version: number | undefined;
  #stopping: Promise<void> | undefined;

  private constructor({ stateMachines, log }: Pick<CheckedOptions, 'stateMachines' | 'log'>) {
    super();
    this.#log = log;
    // Any number of libraries and calls may wait for the end.
    setMaxListeners(0, this.stopped);
    const host = (): Host => this.#host;
    const random = seededRandom(randomInt(2 ** 32));
    const app = new App({
      cluster: this,
      runtime: new NodeRuntime({ node: clientNodeName, clock: this.clock, random }),
      host,
      modules: stateMachines,
      nonce: randomUUID,
      emit: this.#emit.bind(this),
    });
    this.#app = app;
    const versionOf = (group: number): number | undefined =>
      group < host().identity.groups ? this.#version : app.clients.versionOf(group);
    this.#monitor = new ClusterMonitor({ app, host, versionOf });
    this.faults = new ClusterFaults(() => host().faults);
  }

  /**
   * Starts the nodes, each in its own worker thread, and resolves when they have recovered their data. A leader may be
   * elected a moment later; calls wait for it.
   *
   * With `storage.shared`, a process that finds the directory in use joins the process that runs the nodes as a guest,
   * and resolves when those are open. If that process ends, a guest takes over; calls, sessions and watches continue.
   *
   * A directory that holds data is resumed: its algorithm, members and groups win over the options, and a `warning`
   * event says so. Another `warning` names each node that has no vote because a reconfiguration was interrupted. A node
   * whose disk is broken is left out, with a `warning`, if a majority can do without it. Once a majority has recovered,
   * the start waits 5 s for nodes whose disks do not answer; they join when they do. For the majority itself the limit
   * is `startTimeoutMs`.
   *
   * @throws CodedError
   * - `ERR_OPTION_INVALID`: names the option, its value, and what is allowed.
   * - `ERR_MODULE_INVALID`: the state machine or the protocol cannot be loaded, or the module exports none.
   * - `ERR_DIRECTORY_IN_USE`: another process uses the directory. `ERR_FOREIGN_DATA`: it belongs to another cluster
   *   or node, to a version of the state machine that the module lacks, or has a state machine and the options name none.
   * - `ERR_LOG_CORRUPT`, `ERR_DISK_FULL`, `ERR_DISK_FAILED`: this happened to so many nodes that no majority is left.
   *   `ERR_DISK_FAILED` also when no majority has opened its disks in time; it names the nodes that have not.
   * - `ERR_STATE_DIVERGED`: the log gives other results than it gave before, as when `apply` was changed and `version`
   *   was not. The data is untouched, and `details.option` names the option that accepts the new results. If a majority
   *   of the nodes has no such mismatch, the start succeeds, and the others are repaired from them.
   * - `ERR_STOPPED`: a node's thread ended during the start. `ERR_THREAD_REFUSED`: the process may not start threads.
   */
  static async start<D extends AnyDefinition = StateMachineDefinition>(
    options: ClusterOptions,
  ): Promise<Cluster<D>> {
    const checked = checkOptions(options);
    return new Cluster<D>(checked).#start((starting) => startNodes(starting, checked));
  }

  /**
   * Connects to a cluster that another process on this machine runs with `storage.shared`. It starts no threads and never
   * takes over, which suits scripts. It reconnects until `stop()`, and keeps the process alive until then.
   *
   * @example
   * ```ts
   * const cluster = await Cluster.connect({ directory: './data' });
   * console.log(await cluster.health());
   * await cluster.stop();
   * ```
   * @throws CodedError
   * - `ERR_NO_QUORUM`: no cluster runs in the directory, or its owner has not answered within `timeoutMs`.
   * - `ERR_NOT_ALLOWED`: the cluster runs as another user. `ERR_INCOMPATIBLE`: its release of Quorate is too different.
   * - `ERR_OPTION_INVALID`, `ERR_ABORTED`.
   */
  static async connect<D extends AnyDefinition = StateMachineDefinition>(
    options: ConnectOptions,
  ): Promise<Cluster<D>> {
    const checked = checkConnectOptions(options);
    const cluster = new Cluster<D>({ stateMachines: new Map(), log: checked.log });
    return cluster.#start((starting) => connectToNodes(starting, checked));
  }

  async #start(reachNodes: (starting: Starting) => Promise<number | undefined>): Promise<this> {
    try {
      this.#version = await reachNodes({
        app: this.#app,
        setHost: (host) => {
          this.#host = host;
        },
        isDownHeard: () => this.listenerCount('node-down') > 0,
        stop: (error) => {
          this.#emit('warning', { message: error.message });
          this.#stopWith(`the cluster has stopped: ${error.message}`).catch(() => undefined);
        },
      });
    } catch (error) {
      // The app has to see why the start failed, and not what went wrong while cleaning up.
      if (this.#host !== undefined) await this.stop().catch(() => undefined);
      throw error;
    }
    this.#app.started();
    return this;
  }

  /**
   * Makes the directory of a new cluster from the backup in `folder`, whole or not at all; `start` then runs it. The
   * cluster has the members and groups of the old one, an identity of its own, and counts on from higher numbers.
   *
   * @throws CodedError `ERR_NOT_FOUND`: no backup. `ERR_LOG_CORRUPT`: it is unfinished or damaged. `ERR_FOREIGN_DATA`,
   *   `ERR_DIRECTORY_IN_USE`: the directory is not empty. `ERR_OPTION_INVALID`, also when the clock is behind the backup.
   *   `ERR_ABORTED`, `ERR_DISK_FULL`, `ERR_DISK_FAILED`, `ERR_MODULE_INVALID` (the protocol cannot be loaded).
   */
  static restore(folder: string, options: RestoreOptions): Promise<RestoreSummary> {
    return restore(folder, options);
  }

  /** Aborted when the cluster stops. Its reason is a `CodedError` with the code `ERR_STOPPED`. */
  get stopped(): AbortSignal {
    return this.#stopped.signal;
  }

  /** The nodes that this process runs at the moment: all of them, or none if it is a guest of a shared directory. */
  get here(): readonly string[] {
    return this.#host.here;
  }

  /**
   * Resolves when group 0 has a leader, and the nodes in this process have caught up and vote. It ignores the versions of
   * state machines, so a rolling reload can wait for it before it stops the old process. It has no default deadline.
   *
   * @example
   * ```ts
   * await cluster.ready({ timeoutMs: 30_000 });
   * process.send?.('ready');
   * ```
   * @throws CodedError `ERR_NO_QUORUM` at the deadline, with a sentence for each member in `details.reasons`;
   *   `ERR_ABORTED`, `ERR_STOPPED`, `ERR_OPTION_INVALID`
   */
  ready(options: ReadyOptions = {}): Promise<void> {
    return this.#monitor.ready(options);
  }

  /**
   * One of the numbered groups; the calls of this object itself go to `group(0)`. They all run the state machine of the
   * `stateMachine` option. @throws CodedError `ERR_OPTION_INVALID`
   */
  group(number: number): Group<D> {
    const { groups } = this.#host.identity;
    if (!Number.isInteger(number) || number < 0 || number >= groups) {
      throw optionInvalid('group', number, `a whole number in 0..${groups - 1}`);
    }
    return this.#app.connection.numbered(number, this.#version);
  }

  /**
   * Opens the group of this name, which has a state machine of its own, and creates it if there is none:
   * on all members of the cluster, or as a placed group on `members`.
   * Resolves when it has a leader. The same name gives the same object, and the call may be repeated after any error.
   *
   * @param name 1 to 128 letters, digits and . _ : @ ~ + -
   * @throws CodedError
   * - `ERR_OPTION_INVALID`: a wrong name, an unknown key, a second module for one key, or a group beyond 4,096.
   * - `ERR_MODULE_INVALID`: the module cannot be loaded, or has no state machine that could run. Nothing was created.
   * - `ERR_FOREIGN_DATA`: the group was created with another key, or has a version that the module lacks.
   * - `ERR_NO_QUORUM`, `ERR_ABORTED`, `ERR_STOPPED`, `ERR_OVERLOADED` (a change of the cluster took until the deadline):
   *   nothing was created. `ERR_OUTCOME_UNKNOWN`: the group may have been.
   * - The error of its replicas, such as `ERR_LOG_CORRUPT`, when so many cannot be opened that no majority is left.
   */
  async openGroup<G extends AnyDefinition = StateMachineDefinition>(
    name: string,
    options: OpenGroupOptions,
  ): Promise<Group<G>> {
    return this.#app.connection.open(name, options);
  }

  /**
   * Removes a named group for good. Every node frees its data when it learns of that. Calls of the group then fail with
   * `ERR_NOT_FOUND`, and the name is free for a new one. The call may be repeated after any error.
   *
   * @returns whether there was such a group
   * @throws CodedError `ERR_OPTION_INVALID`, `ERR_NO_QUORUM`, `ERR_OVERLOADED`, `ERR_ABORTED`, `ERR_STOPPED`: nothing was
   *   removed. `ERR_OUTCOME_UNKNOWN`: the group may have been.
   */
  removeGroup(name: string, options: CallOptions = {}): Promise<boolean> {
    return this.#app.connection.named.remove(name, options);
  }

  /**
   * The members of the cluster, and for how long each has not taken part. It costs one message and wakes no idle group.
   * @throws CodedError `ERR_NO_QUORUM`, `ERR_ABORTED`, `ERR_STOPPED`
   */
  members(options: CallOptions = {}): Promise<readonly MemberStatus[]> {
    return this.#app.connection.named.members(options);
  }

  /**
   * Runs the actor that `module` exports on every node, until the cluster stops: also on nodes that restart or join
   * later. An actor that throws is restarted, with a `warning`. It needs no quorum, and may be repeated.
   *
   * @param name 1 to 64 small letters, digits and dashes
   * @throws CodedError `ERR_OPTION_INVALID`, also for a name that has another module or argument;
   *   `ERR_MODULE_INVALID`; `ERR_ASK_TIMEOUT`, `ERR_ABORTED`: the actors may still start; `ERR_STOPPED`
   */
  spawn<M = unknown, R = unknown>(
    name: string,
    module: URL,
    options: SpawnServiceOptions = {},
  ): Promise<ServiceActors<M, R>> {
    return this.#app.services.spawn(name, module, options);
  }

  /** See {@link Group.propose}. */
  propose(command: CommandOf<D>, options?: CallOptions): Promise<ResultOf<D>> {
    return this.group(0).propose(command, options);
  }

  /** See {@link Group.query}. */
  query(query: QueryOf<D>, options?: QueryOptions): Promise<AnswerOf<D>> {
    return this.group(0).query(query, options);
  }

  /** See {@link Group.session}. */
  session(name?: string): Session<CommandOf<D>, QueryOf<D>, ResultOf<D>, AnswerOf<D>> {
    return this.group(0).session(name);
  }

  /** The status of all nodes in group 0; see {@link Group.status} for another group. */
  status(): ClusterStatus {
    return this.group(0).status();
  }

  /**
   * The actors, mailboxes and links of a node at this moment.
   * @throws CodedError `ERR_STOPPED`; `ERR_ASK_TIMEOUT` when the node's thread has not answered within ten seconds,
   *   because it is paused or hangs in a call
   */
  async inspect(node: string): Promise<NodeInspection> {
    this.stopped.throwIfAborted();
    return this.#host.inspect(node);
  }

  /**
   * Rates, latencies, queue depths, sync times and elections, as plain numbers. It needs no quorum and wakes no group. A
   * node that has not answered within `timeoutMs` (default 1,000) is left out.
   * @throws CodedError `ERR_ABORTED`, `ERR_STOPPED`, `ERR_OPTION_INVALID`
   */
  metrics(options: CallOptions = {}): Promise<ClusterMetrics> {
    return this.#monitor.metrics(options);
  }

  /**
   * Whether every group can commit, and what is wrong. Resolves within `timeoutMs` (default 1,000), also without a quorum
   * and after `stop`. @throws CodedError `ERR_ABORTED`, `ERR_OPTION_INVALID`
   */
  health(options: CallOptions = {}): Promise<ClusterHealth> {
    return this.#monitor.health(options);
  }

  /** See {@link Group.transferLeadership}. */
  transferLeadership(node: string, options: CallOptions = {}): Promise<void> {
    return this.group(0).transferLeadership(node, options);
  }

  /**
   * Changes the algorithm, the members, or both, while the cluster serves. Resolves with the number of group 0's new
   * epoch when all groups have a leader in theirs.
   *
   * New nodes are started first and catch up without a vote; removed nodes are stopped when the others can do without
   * them, and their data stays on the disk. No acknowledged command is lost or applied twice, and a crash at any point
   * leaves either the old epoch or the new one. All groups change; if some of them could not, call this again: it
   * leaves those that have changed as they are.
   *
   * Placed groups take the new algorithm, and stay where they are unless one of their members leaves. They change first;
   * if some cannot, the error has their names in `details.names`, and those that have changed stay so.
   *
   * Files, the available store and service actors with a `handOver` move their data off a node before it is stopped.
   * That can take minutes, so by default there is no deadline: the change fails after 30 s without progress. Changes run
   * one after the other, and `timeoutMs` and `signal` count from the call, so they include the wait for earlier changes.
   *
   * @throws CodedError
   * - `ERR_OPTION_INVALID`, `ERR_MODULE_INVALID`: the change is impossible, or this process lacks the state machine
   *   of a named group. Nothing was changed.
   * - `ERR_OVERLOADED`: another change was under way until the deadline. Nothing was changed.
   * - `ERR_ABORTED`, `ERR_STOPPED`: the signal was aborted, or the cluster stopped, before a leader was asked. Nothing
   *   was changed, and what was prepared is undone.
   * - `ERR_FOREIGN_DATA`, `ERR_LOG_CORRUPT`, `ERR_DISK_FULL`, `ERR_DISK_FAILED`: a new node could not be started.
   *   Nothing was changed.
   * - `ERR_NO_QUORUM`: there was no leader, too few of the remaining members can vote, or new nodes did not open their
   *   disks or catch up in time. Nothing was changed. The time for catching up is a little shorter than `timeoutMs`, so
   *   that the leader's answer still arrives (by twice the longest election timeout, or by a quarter of the time).
   * - `ERR_DATA_LOST`: a node that leaves has the last copy of some data and cannot hand it over. Nothing was changed.
   *   `force: true` accepts the loss.
   * - `ERR_EPOCH_CHANGED`: another change came first. This one was not made, or with several groups not in all of them.
   * - `ERR_OUTCOME_UNKNOWN`: a leader was asked and did not answer in time, so the change may still take effect. With
   *   `details.epoch` it was made, but the new epoch was not seen to work, or the hand-over has not finished. The
   *   nodes that leave keep running until the call is retried. `status()` shows what became of it.
   */
  async reconfigure(order: EpochOrder, options: ChangeOptions = {}): Promise<number> {
    return this.#host.change({ type: 'reconfigure', order }, options);
  }

  /**
   * Readmits a member whose disk is lost: restarts it blank, lets it catch up without a vote, and gives it its vote
   * back in a new epoch. Its old folder is kept under another name. Resolves with the number of the new epoch.
   *
   * A member that still has its data hands over its files and other service data first. If it is down and has the last
   * copy of something, it is restarted for that. The call resolves when the member has been refilled.
   *
   * The call is refused at once when too few other members are up. Otherwise the member is stopped, and the others have
   * ten election timeouts to show that they can serve without it. Until its folder is renamed, a replacement that fails
   * leaves the member on its old data. After that the member has a blank disk, and no vote until it is replaced again.
   *
   * A failed replacement may be repeated, also by the next process. It continues on the new disk, which may have a vote
   * by then, and wipes it only if it cannot be opened. The same holds for a member that has no vote in some group
   * because a reconfiguration has not reached that group: it gets its vote there on the disk it has.
   *
   * @throws CodedError as {@link reconfigure}, and
   * - `ERR_NO_QUORUM`: what the member holds is still needed, because the others are no quorum in some group, or
   *   because with an `acceptQuorum` of 1 only all members together elect a leader. Its data was not touched and it is
   *   up again. In memory it stays down if it had to be stopped to find that out, because its data is gone.
   * - `ERR_DISK_FAILED`: the member's thread did not end because its disk hangs. It is restarted once the thread has
   *   ended.
   */
  async replace(node: string, options: ChangeOptions = {}): Promise<number> {
    return this.#host.change({ type: 'replace', node }, options);
  }

  /**
   * Writes one state of all groups, and the files of the service actors, into a folder that is empty or not there yet.
   * The cluster serves meanwhile; its leaders hold new commands for a moment, a second at most. Resolves when the backup
   * is durable. One that fails leaves the folder empty.
   *
   * @throws CodedError `ERR_FOREIGN_DATA`: the folder is not empty. `ERR_NO_QUORUM`: the groups were not seen in one state.
   *   `ERR_ASK_TIMEOUT`: the copy took too long. `ERR_DATA_LOST`: no node gave the blocks of a file. `ERR_MODULE_INVALID`,
   *   `ERR_VALUE_INVALID`: a state machine is lacking, or cannot be saved. `ERR_OPTION_INVALID`, `ERR_ABORTED`,
   *   `ERR_STOPPED`, `ERR_DISK_FULL`, `ERR_DISK_FAILED`.
   */
  backup(folder: string, options: BackupOptions = {}): Promise<BackupSummary> {
    const { clusterId, groups } = this.#host.identity;
    const parts = {
      ...this.#app.connection.reach(this.#app.runtime),
      clusterId,
      groups,
      fileSystem: nodeFileSystem(),
      stopped: this.stopped,
      nonce: randomUUID,
      memories: () => this.#host.memories(),
    };
    return backUp(parts, folder, options);
  }

  /** Calls `listener` on each such event. What it throws reaches `uncaughtException` and does not stop the cluster. */
  override on<Name extends keyof ClusterEvents>(
    name: Name,
    listener: (...event: ClusterEvents[Name]) => void,
  ): this {
    return super.on(name, listener as (...event: unknown[]) => void);
  }

  /** As {@link on}, for the next such event only. */
  override once<Name extends keyof ClusterEvents>(
    name: Name,
    listener: (...event: ClusterEvents[Name]) => void,
  ): this {
    return super.once(name, listener as (...event: unknown[]) => void);
  }

  /** Removes a listener. */
  override off<Name extends keyof ClusterEvents>(
    name: Name,
    listener: (...event: ClusterEvents[Name]) => void,
  ): this {
    return super.off(name, listener as (...event: unknown[]) => void);
  }

  /**
   * Ends every thread and releases the directory. Waiting calls are rejected with `ERR_STOPPED` if they were never sent
   * and with `ERR_OUTCOME_UNKNOWN` if they were. A change of the cluster that is under way is given up. Nothing
   * acknowledged is lost: it is on the disk. Groups that have changed are saved in a snapshot, as far as half of
   * `stopTimeoutMs` allows.
   *
   * Takes at most `stopTimeoutMs`. A thread that waits for a disk that hangs cannot be ended, and it may write once the
   * disk answers. Until then the directory stays locked, and a `warning` names the node. A process that exits before
   * that ends itself by SIGKILL, because Node would wait for the thread.
   */
  stop(): Promise<void> {
    return this.#stopWith('the cluster has stopped');
  }

  /** As {@link stop}, for `await using`. The errors of later calls name this cause. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.#stopWith(`the cluster has stopped: ${disposalNote('stop()')}`);
  }

  #stopWith(line: string): Promise<void> {
    const error = new CodedError('ERR_STOPPED', line, {});
    this.#stopping ??= this.#app.stop(error);
    this.#stopped.abort(error);
    return this.#stopping;
  }

  #emit<Name extends keyof ClusterEvents>(name: Name, ...event: ClusterEvents[Name]): void {
    if (name === 'node-up') this.#monitor.nodeStarted();
    if (this.#log !== undefined) logEvent(this.#log, name, ...event);
    tellListeners(this, name, ...event);
  }
}
