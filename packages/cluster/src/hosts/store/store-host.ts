/** The `Host` of an instance on a store: one node in a thread of this process, which follows the log of every group. */

import { type CallOptions, unanswered } from '@quorate/consensus/client/waiting-call';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { CodedError, NodeId } from '@quorate/core';
import { lastingMemory } from '@quorate/storage/stores/lasting-value';
import { hasRows, placeOf, type StoreOptions } from '@quorate/storage/stores/store-options';
import type { App } from '../../app/app.ts';
import type { Change, Host } from '../../app/host.ts';
import { ServiceMemories } from '../../app/service-memories.ts';
import { localNodeName, notOnStore, operatedByStore } from '../../format/on-store.ts';
import type { BackupSummary } from '../../maintenance/backup/manifest.ts';
import type { BackupOptions } from '../../maintenance/backup/options.ts';
import type { CheckedOptions } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import {
  type EngineArgument,
  type EngineMessage,
  type InstanceStatus,
  loadingNotice,
} from '../../store/format/messages.ts';
import type { RowClient } from '../../store/rows/client/row-client.ts';
import { askNode } from '../local/ask-node.ts';
import type { NodeRestarts } from '../local/node-restarts.ts';
import { type StartedThreads, startThreads, ThreadHost, type ThreadHostParts } from '../local/thread-host.ts';
import { InstanceNode } from './instance-node.ts';
import type { AppRowCatalog } from './row-catalog.ts';
import { backUpStore } from './store-backup.ts';

/** Room for the latest commits of more than 10,000 instances. Only the part in use takes memory. */
const seenRowsBytes = 2 ** 20;

let isTool = false;

/** Declares that this process is an operator's tool and not a release of the app, so that its instances upgrade nothing. */
export function runAsTool(): void {
  isTool = true;
}

export class StoreHost extends ThreadHost implements Host {
  readonly isTool = isTool;
  readonly #storage: StoreOptions;
  readonly #seen: EngineArgument['seen'];
  /** @internal Set during the start, if actors are rows. */
  rows: { readonly client: RowClient; readonly catalog: AppRowCatalog } | undefined;
  readonly nodes: InstanceNode;
  protected readonly restarts: NodeRestarts;
  /** Known once the first start has succeeded. */
  #clusterId: string | undefined;

  /** Starts the thread, which does nothing until {@link open}. */
  static async start(app: App, options: CheckedOptions, storage: StoreOptions): Promise<StoreHost> {
    const threads = await startThreads(app, [localNodeName], options.stopTimeoutMs);
    return new StoreHost(threads, { app, options, emit: app.emit }, storage);
  }

  private constructor(threads: StartedThreads, parts: ThreadHostParts, storage: StoreOptions) {
    super(threads, parts, new ServiceMemories(undefined));
    const { system } = this;
    this.#storage = storage;
    const rows = hasRows(storage) ? lastingMemory(seenRowsBytes) : undefined;
    this.#seen = { record: lastingMemory(), commit: lastingMemory(), rows };
    this.nodes = new InstanceNode({ system, runtime: system.runtime, spawn: () => this.#spawnNode() });
    this.restarts = this.newRestarts({ lifecycle: this.nodes });
  }

  get identity(): Host['identity'] {
    const clusterId = this.#clusterId ?? '';
    return {
      clusterId,
      groups: 1,
      epoch: 1,
      algorithm: placeOf(this.#storage).engine,
      members: this.nodes.nodes,
    };
  }

  get loadingNote(): string | undefined {
    const outage = this.nodes.outageOf();
    return outage?.startsWith(loadingNotice) === true ? `${localNodeName} ${outage}` : undefined;
  }

  get faults(): never {
    throw notOnStore('faults', operatedByStore);
  }

  /** Resolves when group 0 has everything that the store holds of it. */
  async open(): Promise<void> {
    const { clients, connection } = this.parts.app;
    const { startTimeoutMs: timeoutMs, signal } = this.parts.options;
    const { name, endpoints } = placeOf(this.#storage);
    const first = clients.of(0);
    const line = `the state was not loaded from ${name} at ${endpoints.join(', ')} within ${timeoutMs} ms (startTimeoutMs)`;
    this.#clusterId = await connection.named.operations.atOnce(
      { timeoutMs, ...(signal && { signal }) },
      (operation) =>
        operation.wait(
          () => this.#open().catch((error) => this.failStart(localNodeName, error)),
          () => unanswered('ERR_NO_QUORUM', line, first.outages(), { endpoints }),
        ),
    );
    this.releaseWarnings();
  }

  /** See `Cluster.instances`. */
  instances(options: CallOptions): Promise<readonly InstanceStatus[]> {
    const { clients, connection } = this.parts.app;
    const message: EngineMessage = { type: 'list-instances' };
    return connection.named.operations.atOnce(options, (operation) =>
      operation.wait(
        async () =>
          (await askNode(
            this.asking,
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
    const { modules: stateMachines } = this;
    const instance = { clusterId: this.identity.clusterId, stopped: this.stopped.signal };
    return backUpStore(
      {
        storage: this.#storage,
        stateMachine: this.parts.options.stateMachine?.href,
        stateMachines,
        instance,
        platform: platformOf(this.parts.app.clock),
      },
      folder,
      options,
    );
  }

  async change({ type }: Change): Promise<number> {
    throw notOnStore(type === 'replace' ? type : 'reconfigure', operatedByStore);
  }

  stop(error: CodedError): Promise<void> {
    this.restarts.stop();
    this.stopped.abort(error);
    return this.system.stop();
  }

  /** @returns the id of the data */
  async #open(): Promise<string> {
    const { stateMachine, startTimeoutMs } = this.parts.options;
    await this.nodes.open();
    if (hasRows(this.#storage))
      this.rows = (await import('./row-catalog.ts')).reachRows(this.parts.app, this.nodes, startTimeoutMs);
    if (stateMachine !== undefined) await this.parts.app.modules.load(stateMachine.href, this.stopped.signal);
    void this.parts.app.modules.loadOwn(this.stopped.signal);
    const node = this.system.local.ref<EngineMessage, string>(`${localNodeName}/${nodeActorName}`);
    // Longer than the deadline of the start, whose error says more.
    return node.ask({ type: 'await-open' }, { timeoutMs: 2 * startTimeoutMs });
  }

  async #spawnNode(): Promise<void> {
    const { stateMachine, tuning, startTimeoutMs, stopTimeoutMs, acceptReplayedState } = this.parts.options;
    const argument: EngineArgument = {
      storage: this.#storage,
      place: placeOf(this.#storage),
      seen: this.#seen,
      clusterId: this.#clusterId,
      stateMachine: stateMachine?.href,
      isTool,
      tuning,
      acceptReplayedState: acceptReplayedState && this.#clusterId === undefined,
      finishWithinMs: stopTimeoutMs / 2,
      // Below the limit of the start, so that a module that does not load is reported as the cause.
      loadWithinMs: 0.9 * startTimeoutMs,
    };
    const actor = new URL('../../store/node/store-actor.js', import.meta.url);
    await this.spawnNode(localNodeName, actor, argument);
    this.parts.app.clients.watch(localNodeName);
  }

  protected nodeEnded(node: NodeId, reason: string, cause: string): void {
    this.nodes.noteEnd(cause);
    // A thread that ends during the start fails the start.
    if (this.#clusterId === undefined) this.stopped.abort(this.endedInStart(node));
    else this.restarts.nodeDown(node, reason, { cause, isHeard: false });
    this.parts.app.clients.nodeDown(node);
  }
}
