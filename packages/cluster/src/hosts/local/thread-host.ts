/** What all hosts that run nodes in the threads of this process share: modules, service actors, warnings and restarts. */
import { setMaxListeners } from 'node:events';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import {
  ActorSystem,
  CodedError,
  type ErrorData,
  hasCode,
  type NodeId,
  type NodeInspection,
} from '@quorate/core';
import type { App } from '../../app/app.ts';
import { stoppingCommandAdvice } from '../../app/apply-marks.ts';
import { type Emit, type Warning, warningsOnly } from '../../app/cluster-events.ts';
import type { Service } from '../../app/host.ts';
import type { MemorySources, ServiceMemories } from '../../app/service-memories.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { CheckedOptions } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import type { NodeLifecycle } from './node-lifecycle.ts';
import { NodeModules, type NodeModulesParts } from './node-modules.ts';
import { NodeRestarts, type NodeRestartsParts } from './node-restarts.ts';
import { ServiceSpawner } from './service-spawner.ts';

export interface ThreadHostParts {
  readonly app: App;
  readonly options: CheckedOptions;
  readonly emit: Emit;
}

export interface StartedThreads {
  readonly system: ActorSystem;
  /** The host sets this, because it is created after its threads. */
  onWarning?: (node: NodeId, warning: Warning) => void;
}

export async function startThreads(
  app: App,
  nodes: readonly NodeId[],
  stopTimeoutMs: number,
): Promise<StartedThreads> {
  let threads: StartedThreads | undefined;
  const log = warningsOnly((node, warning) => threads?.onWarning?.(node as NodeId, warning));
  threads = { system: await ActorSystem.start({ nodes, local: app.runtime, log, stopTimeoutMs }) };
  return threads;
}

export abstract class ThreadHost<Parts extends ThreadHostParts = ThreadHostParts> {
  abstract readonly nodes: Pick<NodeLifecycle, 'nodes' | 'failureOf' | 'outageOf'>;
  protected abstract readonly restarts: NodeRestarts;
  protected readonly parts: Parts;
  protected readonly system: ActorSystem;
  protected readonly asking: NodeModulesParts;
  protected readonly nodeModules: NodeModules;
  protected readonly services: ServiceSpawner;
  protected readonly stopped = new AbortController();
  readonly #memories: ServiceMemories;
  /** For each thread that is up, whether the actor of its node has started. */
  readonly #started = new Map<NodeId, Promise<boolean>>();
  /** The errors of the nodes whose threads are being ended because their actors have failed. */
  readonly #failed = new Map<NodeId, ErrorData>();
  /** Warnings of the nodes are kept during the start, until the app has the cluster and can listen. */
  #early: { readonly node: NodeId; readonly warning: Warning }[] | undefined = [];

  protected constructor(threads: StartedThreads, parts: Parts, memories: ServiceMemories) {
    const { app, options, emit } = parts;
    const { system } = threads;
    const stopped = this.stopped.signal;
    setMaxListeners(0, stopped);
    const retryAfterMs = 2 * options.tuning.electionTimeoutMs[1];
    this.parts = parts;
    this.system = system;
    this.asking = { system, nodes: () => this.nodes.nodes, retryAfterMs, stopped };
    this.nodeModules = new NodeModules(app.modules.supplied, this.asking);
    this.#memories = memories;
    this.services = new ServiceSpawner([...app.services.spawned.values()], {
      ...this.asking,
      memories,
      actorsOf: (name) => app.services.actorsOf(name),
    });
    threads.onWarning = (node, warning) => {
      if (this.#early === undefined) this.nodeWarned(warning);
      else this.#early.push({ node, warning });
    };
    system.on('actor-failed', ({ node, address, error }) => {
      if (address === `${node}/${nodeActorName}`) void this.#endFailed(node, error);
    });
    system.on('node-down', ({ node, ...exit }) => {
      const failure = this.#failed.get(node);
      const { reason, error } = failure === undefined ? exit : ({ reason: 'error', error: failure } as const);
      this.#failed.delete(node);
      this.#started.delete(node);
      const place = app.applyMarks.remove(node);
      // A thread that was told to end may have been anywhere.
      const isInApply = place !== undefined && (exit.reason === 'exit' || exit.reason === 'out-of-memory');
      const how = isInApply ? `${reason} ${place}` : reason;
      this.nodeEnded(node, reason, error === undefined ? how : `${how}: ${error.message}`);
      if (isInApply) this.warnUnlessStopped(`node ${node} has ended ${place}: ${stoppingCommandAdvice}`);
      emit('node-down', { node, reason, error: error?.message });
    });
    system.on('node-up', ({ node }) => {
      app.clients.nodeUp(node);
      this.restarts.nodeUp(node);
      emit('node-up', { node });
    });
  }

  get tuning(): ReplicaTuning {
    return this.parts.options.tuning;
  }

  get here(): readonly NodeId[] {
    return this.stopped.signal.aborted ? [] : this.nodes.nodes;
  }

  get modules(): ReadonlyMap<string, string> {
    return this.nodeModules.supplied;
  }

  versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]> {
    return this.nodeModules.versionsOf(module, signal);
  }

  supply(key: string, module: string): void {
    this.nodeModules.supply(key, module);
  }

  spawn(service: Service, operation: AdminOperation): Promise<void> {
    return this.services.spawn(service, operation);
  }

  memories(): Promise<MemorySources> {
    return this.#memories.sources();
  }

  inspect(node: string): Promise<NodeInspection> {
    return this.system.inspect(node);
  }

  /** Called before the app is told. */
  protected abstract nodeEnded(node: NodeId, reason: string, cause: string): void;

  protected nodeWarned(warning: Warning): void {
    if (!this.stopped.signal.aborted) this.parts.emit('warning', warning);
  }

  protected warnUnlessStopped(message: string): void {
    if (!this.stopped.signal.aborted) this.parts.emit('warning', { message });
  }

  /** Ends the start. @param warnings have to include one for each node that could not be opened */
  protected releaseWarnings(warnings: readonly string[] = []): void {
    const early = (this.#early ?? []).filter(({ node }) => this.nodes.failureOf(node) === undefined);
    this.#early = undefined;
    for (const warning of [...warnings.map((message) => ({ message })), ...early.map((one) => one.warning)])
      this.parts.app.clock.defer(() => this.nodeWarned(warning));
  }

  protected newRestarts(own: Pick<NodeRestartsParts, 'lifecycle' | 'inMemory'>): NodeRestarts {
    const { app, options, emit } = this.parts;
    return new NodeRestarts({
      ...own,
      clock: app.clock,
      options: options.restart,
      failureOf: (node) => this.nodes.failureOf(node) ?? app.clients.failureOf(node),
      isShort: () => platformOf(app.clock).shortage?.() !== undefined,
      warn: (message) => this.warnUnlessStopped(message),
      givenUp: (node) => emit('node-given-up', node),
    });
  }

  /** If a thread ends between two steps of its start, the next step only finds that nobody is at the address. */
  protected failStart(node: NodeId, cause: unknown): never {
    throw hasCode(cause, 'ERR_DEAD_LETTER') ? this.endedInStart(node) : cause;
  }

  protected endedInStart(node: NodeId): CodedError {
    const line = `node ${node} did not finish its start: it ${this.nodes.outageOf(node) ?? 'has ended'}`;
    return new CodedError('ERR_STOPPED', line, { node });
  }

  /** Starts the actor of a node, with the modules and service actors that the app has asked for so far. */
  protected async spawnNode(node: NodeId, actor: URL, own: object): Promise<void> {
    const { startedVersions } = this.parts.app.modules;
    const argument = {
      ...own,
      stateMachines: this.modules,
      startedVersions,
      applyMark: this.parts.app.applyMarks.add(node),
      services: this.services.spawned,
    };
    const spawning = this.system.spawn(`${node}/${nodeActorName}`, actor, {
      argument,
      mailbox: { capacity: 1_000_000 },
    });
    this.#started.set(
      node,
      spawning.then(
        () => true,
        () => false,
      ),
    );
    await spawning;
  }

  /** A node without its actor does nothing, so its thread is ended, which counts as a death. A start reports its own failure. */
  async #endFailed(node: NodeId, error: ErrorData): Promise<void> {
    const started = this.#started.get(node);
    if (!(await started) || this.#started.get(node) !== started) return;
    if (this.stopped.signal.aborted || !this.system.isUp(node)) return;
    this.#failed.set(node, error);
    await this.system.kill(node);
  }
}
