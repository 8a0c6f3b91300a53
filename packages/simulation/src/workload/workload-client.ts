/** A client of a simulated cluster as a workload sees it: a process with its own clock and links. */
import type {
  ActorSource,
  AnswerOf,
  BackupOptions,
  BackupSummary,
  CallOptions,
  CommandOf,
  Group,
  HandOverStep,
  MemberStatus,
  OpenGroupOptions,
  QueryOf,
  QueryOptions,
  ResultOf,
  ServiceActors,
  SpawnServiceOptions,
  StateMachineDefinition,
} from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/internal';
import {
  backUp,
  Connection,
  Controller,
  checkSpawn,
  serviceActorsOf,
  votersOf,
} from '@quorate/consensus/internal';
import { type Clock, optionInvalid } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import type { ClientNode } from '../cluster/simulated-cluster.ts';
import { withAlgorithmSource } from './options.ts';
import type { WorkloadRun } from './workload-run.ts';

type GroupCalls<D extends AnyDefinition> = Pick<
  Group<D>,
  'propose' | 'query' | 'session' | 'status' | 'reconfigure'
>;

/** A process that uses a simulated cluster. The faults of the cluster know it by its `name`. */
export class WorkloadClient<D extends AnyDefinition = StateMachineDefinition> implements ActorSource {
  readonly name: string;
  /** Drifts as the seed says. Its timers wait while the client is paused, and end when it is killed. */
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly #run: WorkloadRun;
  readonly #node: ClientNode;
  readonly #connection: Connection;
  readonly #handOvers = new Map<string, HandOverStep>();
  /** Of the `stateMachine` with which this client has started. */
  readonly #version: number | undefined;

  constructor(run: WorkloadRun, name: string) {
    const { node, stopped } = run.addClient(name);
    this.name = name;
    this.clock = node.clock;
    this.stopped = stopped;
    this.#run = run;
    this.#node = node;
    const { machine, machines } = run.releases.of(name);
    this.#version = machine?.version;
    this.#connection = new Connection({
      client: (group) => node.clients.of(group),
      nodes: () => run.app.lifecycle,
      recorded: () => ({ ...run.app.orders.identity, epoch: 1 }),
      reconfigure: (group, order, options) => run.app.orders.reconfigureGroup(group, order, options),
      resolveOrder: withAlgorithmSource,
      machines,
      clock: node.clock,
      onChange: () => controller.update(),
    });
    // Every client is a controller, so that runs also show that several controllers at once are harmless.
    const controller: Controller = new Controller(this, this.#connection.named);
    run.handOvers.set(name, {
      spawned: this.#handOvers,
      controlled: async (signal) => {
        await this.#connection.named.refresh({ signal, timeoutMs: 2 ** 31 });
        return controller.handOvers();
      },
    });
  }

  get #first(): Group<D> {
    return this.#connection.numbered(0, this.#version);
  }

  /** As `Cluster.propose`. */
  propose(command: CommandOf<D>, options?: CallOptions): Promise<ResultOf<D>> {
    return this.#first.propose(command, options);
  }

  /** As `Cluster.query`. */
  query(query: QueryOf<D>, options?: QueryOptions): Promise<AnswerOf<D>> {
    return this.#first.query(query, options);
  }

  /** As `Cluster.session`. */
  session(name?: string): ReturnType<Group<D>['session']> {
    return this.#first.session(name);
  }

  /** As `Cluster.openGroup`, with the keys of the option `stateMachines`. */
  async openGroup<G extends AnyDefinition = StateMachineDefinition>(
    name: string,
    options: OpenGroupOptions,
  ): Promise<GroupCalls<G>> {
    this.stopped.throwIfAborted();
    return this.#connection.open<G>(name, options);
  }

  /** As `Cluster.removeGroup`. */
  removeGroup(name: string, options: CallOptions = {}): Promise<boolean> {
    return this.#connection.named.remove(name, options);
  }

  /** As `Cluster.members`. */
  members(options: CallOptions = {}): Promise<readonly MemberStatus[]> {
    return this.#connection.named.members(options);
  }

  /** As `Cluster.spawn`, with the actor of this name in the option `actors`. */
  async spawn<M = unknown, R = unknown>(
    name: string,
    _module: URL,
    options: SpawnServiceOptions = {},
  ): Promise<ServiceActors<M, R>> {
    const { cluster, actors, memories } = this.#run;
    const { argument } = checkSpawn(name, options);
    const definition = actors.get(name);
    if (definition === undefined) throw optionInvalid('name', name, 'a key of the option actors');
    this.stopped.throwIfAborted();
    // The first client of a process makes its links.
    const first = this.#node.clients.of(0);
    if (options.handOver !== undefined) this.#handOvers.set(name, options.handOver);
    cluster.spawn(name, { definition, argument });
    const spawned = serviceActorsOf(
      name,
      () => cluster.members,
      (address) => this.#node.runtime.ref<M, R>(address),
      () => votersOf(first, this.#run.app.orders.identity.members),
    );
    const { memory } = options;
    if (memory !== undefined) {
      const own = new Map(memories.get(this.name));
      memories.set(
        this.name,
        own.set(name, (saving) => memory.save(spawned as ServiceActors, saving)),
      );
    }
    return spawned;
  }

  /** As `Cluster.backup`, into a folder of `fileSystem`, such as a `MemoryFileSystem`: no real disk answers here. */
  backup(fileSystem: FileSystem, folder: string, options: BackupOptions = {}): Promise<BackupSummary> {
    const { cluster, memories } = this.#run;
    const { random, runtime } = this.#node;
    const parts = {
      clusterId: cluster.clusterId,
      groups: 1,
      fileSystem,
      stopped: this.stopped,
      nonce: () => `${random.next()} ${random.next()}`,
      memories: async () =>
        new Map([...memories.values(), memories.get(this.name) ?? []].flatMap((saves) => [...saves])),
      ...this.#connection.reach(runtime),
    };
    return backUp(parts, folder, options);
  }

  /** Resolves when so much time has passed on the clock of this client. */
  async sleep(durationMs: number): Promise<void> {
    if (!(durationMs >= 0)) throw optionInvalid('durationMs', durationMs, 'a number of milliseconds >= 0');
    await new Promise<void>((resolve) => this.clock.after(durationMs, resolve));
  }
}
