/** A process that runs the real `Cluster` on a simulated store, with shorthands for scripts. */
import { setMaxListeners } from 'node:events';
import type { ActorSource, Cluster, ClusterOptions, Group, ServiceActorDefinition } from '@quorate/cluster';
import { localNodeName, storeLeaseSlackMs } from '@quorate/cluster/format/on-store';
import type { StoreReplica } from '@quorate/cluster/store/node/store-replica';
import type { StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/state-machine';
import { CodedError, invariant } from '@quorate/core';
import type { Machine } from '../../src/world/machine.ts';
import type { NodeProbes } from '../../src/world/node-worker.ts';
import type { Process, ProcessOptions } from '../../src/world/process.ts';
import { simulatedPostgresUrl } from '../../src/world/simulated-postgres.ts';
import type { SimulatedStore } from '../../src/world/simulated-store.ts';

/** The options of `Cluster.start`, with definitions in place of modules. */
export interface InstanceOptions<D extends AnyDefinition = AnyDefinition>
  extends Pick<ProcessOptions, 'rate' | 'tuning' | 'services'>,
    Pick<ClusterOptions, 'version' | 'acceptReplayedState'> {
  readonly stateMachine?: D | undefined;
  readonly stateMachines?: Readonly<Record<string, AnyDefinition>>;
  /** What `spawn` runs, by name. */
  // biome-ignore lint/suspicious/noExplicitAny: stands for a definition of any types
  readonly actors?: Readonly<Record<string, ServiceActorDefinition<any, any>>>;
  /** Default: `etcd`. */
  readonly engine?: 'etcd' | 'postgres';
  readonly upgradeDelayMs?: number;
  readonly scratchDirectory?: false;
  readonly wallSkewMs?: number;
}

export const simulatedPrefix = '/app';

export class SimulatedInstance<D extends AnyDefinition = StateMachineDefinition> implements ActorSource {
  readonly name: string;
  readonly process: Process;
  readonly clock: Process['clock'];
  readonly warnings: string[];
  readonly isNetworked = true;
  readonly isOnStore = true;
  readonly leaseSlackMs = storeLeaseSlackMs;
  /** The `node-failed` events, as code and message. */
  readonly failures: string[] = [];
  /** The replicas that it has opened, by group, including those that have stopped since. */
  readonly replicas = new Map<number, StoreReplica>();
  readonly started: Promise<Cluster<D>>;
  readonly #options: InstanceOptions<D>;
  readonly #modules: Record<string, unknown> = {};
  readonly #ended = new AbortController();

  constructor(machine: Machine, options: InstanceOptions<D> & Pick<NodeProbes, 'onEtcdReplica'>) {
    const {
      stateMachine,
      stateMachines = {},
      version,
      acceptReplayedState = false,
      upgradeDelayMs,
      scratchDirectory,
    } = options;
    machine.jumpWall(options.wallSkewMs ?? 0);
    this.process = machine.spawn({
      ...options,
      modules: this.#modules,
      leavesCallsPending: true,
      onEvent: ({ event, code }, message) =>
        event === 'node-failed' && this.failures.push(`${code}: ${message}`),
      onEtcdReplica: (group, replica) => {
        this.replicas.set(group, replica);
        options.onEtcdReplica?.(group, replica);
      },
    });
    this.name = machine.name;
    this.clock = this.process.clock;
    this.warnings = this.process.warnings;
    this.#options = options;
    setMaxListeners(0, this.#ended.signal);
    const place = {
      prefix: simulatedPrefix,
      ...(upgradeDelayMs !== undefined && { upgradeDelayMs }),
      ...(scratchDirectory !== undefined && { scratchDirectory }),
    };
    this.started = this.process.start<D>({
      storage:
        options.engine === 'postgres'
          ? { postgres: { url: simulatedPostgresUrl, ...place } }
          : { etcd: { endpoints: ['http://localhost:2379'], ...place } },
      ...(stateMachine && { stateMachine: this.#urlOf('main', stateMachine) }),
      stateMachines: Object.fromEntries(
        Object.entries(stateMachines).map(([key, one]) => [key, this.#urlOf(`groups/${key}`, one)]),
      ),
      ...(version !== undefined && { version }),
      acceptReplayedState,
      startTimeoutMs: 300_000,
      // A script may end the thread any number of times.
      restart: { max: 1_000, delayMs: 1, delayMsMax: 1 },
      signal: this.#ended.signal,
    });
    this.started.catch(() => this.kill());
  }

  get cluster(): Cluster<D> {
    invariant(this.process.cluster !== undefined, 'the instance has started');
    return this.process.cluster;
  }

  get stopped(): AbortSignal {
    return this.process.cluster?.stopped ?? this.#ended.signal;
  }

  /** Group 0. */
  get group(): Group<D> {
    return this.cluster.group(0);
  }

  /** Its latest connection to etcd. */
  get store(): SimulatedStore {
    invariant(this.process.store !== undefined, 'the instance has connected to etcd');
    return this.process.store;
  }

  // These calls may be made during the start.
  readonly openGroup: Cluster['openGroup'] = async (...given) => (await this.started).openGroup(...given);
  readonly members: Cluster['members'] = async (options) => (await this.started).members(options);
  readonly instances: Cluster['instances'] = async (options) => (await this.started).instances(options);
  readonly spawn: Cluster['spawn'] = async (name, _, options) =>
    (await this.started).spawn(name, this.#urlOf(`actors/${name}`, this.#options.actors?.[name]), options);

  /** Keeps the node's thread busy, as a slow state machine does. */
  spend(durationMs: number): void {
    this.process.nodes.get(localNodeName)?.clock.spend(durationMs);
  }

  pause(): void {
    this.process.pause();
  }

  resume(): void {
    this.process.resume();
  }

  /** The node's thread dies. Resolves when the cluster has started another. */
  async restartThread(): Promise<void> {
    const cluster = await this.started;
    this.process.nodes.get(localNodeName)?.crash();
    this.replicas.clear();
    await new Promise((resolve) => cluster.once('node-up', resolve));
  }

  kill(): void {
    this.process.kill();
    this.#ended.abort(new CodedError('ERR_STOPPED', 'the instance was killed', {}));
  }

  /** Cancels a start that is in progress. */
  async stop(): Promise<void> {
    this.#ended.abort(new CodedError('ERR_STOPPED', 'the cluster has stopped', {}));
    await this.started.then(
      (cluster) => cluster.stop(),
      () => undefined,
    );
    this.kill();
  }

  #urlOf(path: string, definition: unknown): URL {
    const url = new URL(`simulated:${path}`);
    this.#modules[url.href] = definition;
    return url;
  }
}
