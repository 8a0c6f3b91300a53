/** The `Host` of an instance on etcd: one node in a thread of this process, which follows the log of every group. */

import { setMaxListeners } from 'node:events';
import { ActorSystem, type CodedError, type NodeInspection } from '@quorate/core';
import type { App } from '../../app/app.ts';
import { warningsOnly } from '../../app/cluster-events.ts';
import type { Change, Host, Service } from '../../app/host.ts';
import { type MemorySources, ServiceMemories } from '../../app/service-memories.ts';
import { type CallOptions, unanswered } from '../../client/waiting-call.ts';
import { nodeActorName } from '../../format/names.ts';
import { localNodeName, notOnEtcd, operatedByEtcd } from '../../format/on-etcd.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import { type Asking, askNode } from '../../hosts/local/ask-node.ts';
import { NodeModules } from '../../hosts/local/node-modules.ts';
import { NodeRestarts } from '../../hosts/local/node-restarts.ts';
import { ServiceSpawner } from '../../hosts/local/service-spawner.ts';
import type { BackupSummary } from '../../maintenance/backup/manifest.ts';
import type { BackupOptions } from '../../maintenance/backup/options.ts';
import type { EtcdOptions } from '../../options/etcd-options.ts';
import type { CheckedOptions } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import type { EngineArgument, EngineMessage, InstanceStatus } from '../format/messages.ts';
import { backUpEtcd } from './etcd-backup.ts';
import { InstanceNode } from './instance-node.ts';

let isTool = false;

/** Declares that this process is an operator's tool and not a release of the app, so that its instances upgrade nothing. */
export function runAsTool(): void {
  isTool = true;
}

export class EtcdHost implements Host {
  readonly etcd: EtcdOptions;
  readonly nodes: InstanceNode;
  readonly #app: App;
  readonly #options: CheckedOptions;
  readonly #system: ActorSystem;
  readonly #asking: Asking;
  readonly #modules: NodeModules;
  readonly #memories = new ServiceMemories(undefined);
  readonly #services: ServiceSpawner;
  readonly #restarts: NodeRestarts;
  readonly #stopped = new AbortController();
  /** Known once the first start has succeeded. */
  #clusterId: string | undefined;
  /** Warnings are kept during the start, until the app has the cluster and can listen. */
  #early: string[] | undefined = [];

  /** Starts the thread, which does nothing until {@link open}. */
  static async start(app: App, options: CheckedOptions, etcd: EtcdOptions): Promise<EtcdHost> {
    let host: EtcdHost | undefined;
    const system = await ActorSystem.start({
      nodes: [localNodeName],
      local: app.runtime,
      log: warningsOnly((_, message) => {
        if (host !== undefined) host.#warn(message);
      }),
      stopTimeoutMs: options.stopTimeoutMs,
    });
    host = new EtcdHost(system, app, options, etcd);
    return host;
  }

  private constructor(system: ActorSystem, app: App, options: CheckedOptions, etcd: EtcdOptions) {
    const stopped = this.#stopped.signal;
    setMaxListeners(0, stopped);
    const node = new InstanceNode({ system, runtime: app.runtime, spawn: () => this.#spawnNode() });
    const retryAfterMs = 2 * options.tuning.electionTimeoutMs[1];
    const asking = { system, nodes: () => node.nodes, retryAfterMs, stopped };
    this.etcd = etcd;
    this.nodes = node;
    this.#app = app;
    this.#options = options;
    this.#system = system;
    this.#asking = asking;
    this.#modules = new NodeModules(app.modules.supplied, asking);
    this.#services = new ServiceSpawner([], {
      ...asking,
      memories: this.#memories,
      actorsOf: (name) => app.services.actorsOf(name),
    });
    this.#restarts = new NodeRestarts({
      clock: app.clock,
      options: options.restart,
      lifecycle: node,
      failureOf: () => node.failureOf() ?? app.clients.failureOf(localNodeName),
      warn: (message) => this.#warn(message),
      givenUp: (event) => app.emit('node-given-up', event),
    });
    this.#watchThread();
  }

  get identity(): Host['identity'] {
    const clusterId = this.#clusterId ?? '';
    return { clusterId, groups: 1, epoch: 1, algorithm: 'etcd', members: this.nodes.nodes };
  }

  get tuning(): Host['tuning'] {
    return this.#options.tuning;
  }

  get here(): Host['here'] {
    return this.#stopped.signal.aborted ? [] : this.nodes.nodes;
  }

  get modules(): ReadonlyMap<string, string> {
    return this.#modules.supplied;
  }

  get faults(): never {
    throw notOnEtcd('faults', operatedByEtcd);
  }

  /** Resolves when group 0 has everything that etcd holds of it. */
  async open(): Promise<void> {
    const { clients, connection } = this.#app;
    const { startTimeoutMs: timeoutMs, signal } = this.#options;
    const { endpoints } = this.etcd;
    const first = clients.of(0);
    const line = `the state was not loaded from etcd at ${endpoints.join(', ')} within ${timeoutMs} ms`;
    this.#clusterId = await connection.named.operations.atOnce(
      { timeoutMs, ...(signal && { signal }) },
      (operation) =>
        operation.wait(
          () => this.#open(),
          () => unanswered('ERR_NO_QUORUM', line, first.outages(), { endpoints }),
        ),
    );
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const message of early) this.#app.clock.defer(() => this.#warn(message));
  }

  /** See `Cluster.instances`. */
  instances(options: CallOptions): Promise<readonly InstanceStatus[]> {
    const { clients, connection } = this.#app;
    const message: EngineMessage = { type: 'list-instances' };
    return connection.named.operations.atOnce(options, (operation) =>
      operation.wait(
        async () =>
          (await askNode(
            this.#asking,
            localNodeName,
            message,
            () => !operation.signal.aborted,
          )) as InstanceStatus[],
        () => unanswered('ERR_NO_QUORUM', 'the instances were not listed in time', clients.of(0).outages()),
      ),
    );
  }

  /** See `Cluster.backup`. */
  backUp(folder: string, options: BackupOptions): Promise<BackupSummary> {
    const { etcd, modules: stateMachines } = this;
    const instance = { clusterId: this.identity.clusterId, stopped: this.#stopped.signal };
    return backUpEtcd(
      {
        etcd,
        stateMachine: this.#options.stateMachine?.href,
        stateMachines,
        instance,
        platform: platformOf(this.#app.clock),
      },
      folder,
      options,
    );
  }

  versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]> {
    return this.#modules.versionsOf(module, signal);
  }

  supply(key: string, module: string): void {
    this.#modules.supply(key, module);
  }

  spawn(service: Service, operation: AdminOperation): Promise<void> {
    return this.#services.spawn(service, operation);
  }

  memories(): Promise<MemorySources> {
    return this.#memories.sources();
  }

  async change({ type }: Change): Promise<number> {
    throw notOnEtcd(type === 'replace' ? type : 'reconfigure', operatedByEtcd);
  }

  inspect(node: string): Promise<NodeInspection> {
    return this.#system.inspect(node);
  }

  stop(error: CodedError): Promise<void> {
    this.#restarts.stop();
    this.#stopped.abort(error);
    return this.#system.stop();
  }

  /** @returns the id of the data */
  async #open(): Promise<string> {
    const { stateMachine, startTimeoutMs } = this.#options;
    await this.nodes.open();
    if (stateMachine !== undefined) await this.#app.modules.load(stateMachine.href, this.#stopped.signal);
    void this.#app.modules.loadOwn(this.#stopped.signal);
    const node = this.#system.local.ref<EngineMessage, string>(`${localNodeName}/${nodeActorName}`);
    // Longer than the deadline of the start, whose error says more.
    return node.ask({ type: 'await-open' }, { timeoutMs: 2 * startTimeoutMs });
  }

  async #spawnNode(): Promise<void> {
    const { stateMachine, tuning, startTimeoutMs, stopTimeoutMs, acceptReplayedState } = this.#options;
    const argument: EngineArgument = {
      etcd: this.etcd,
      clusterId: this.#clusterId,
      usedGroups: this.#app.clients.groups(),
      stateMachine: stateMachine?.href,
      stateMachines: this.#modules.supplied,
      startedVersions: this.#app.modules.startedVersions,
      isTool,
      services: this.#services.spawned,
      tuning,
      acceptReplayedState: acceptReplayedState && this.#clusterId === undefined,
      finishWithinMs: stopTimeoutMs / 2,
      // Below the limit of the start, so that a module that does not load is reported as the cause.
      loadWithinMs: 0.9 * startTimeoutMs,
    };
    const actor = new URL('../node/engine-actor.js', import.meta.url);
    const mailbox = { capacity: 1_000_000 };
    await this.#system.spawn(`${localNodeName}/${nodeActorName}`, actor, { argument, mailbox });
    this.#app.clients.watch(localNodeName);
  }

  #watchThread(): void {
    const { clients, emit } = this.#app;
    this.#system.on('node-down', ({ node, reason, error }) => {
      const cause = error === undefined ? reason : `${reason}: ${error.message}`;
      this.nodes.noteEnd(cause);
      // A thread that ends during the start fails the start.
      if (this.#clusterId !== undefined) this.#restarts.nodeDown(node, reason, { cause, isHeard: false });
      clients.nodeDown(node);
      emit('node-down', { node, reason, error: error?.message });
    });
    this.#system.on('node-up', ({ node }) => {
      clients.nodeUp(node);
      this.#restarts.nodeUp(node);
      emit('node-up', { node });
    });
  }

  #warn(message: string): void {
    if (this.#early !== undefined) this.#early.push(message);
    else if (!this.#stopped.signal.aborted) this.#app.emit('warning', { message });
  }
}
