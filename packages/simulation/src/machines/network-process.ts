/** The processes of a cluster with addresses. They start as `Cluster.start` and `Cluster.connect` do, with the same modules. */
import type { ReplicaTuning } from '@quorate/consensus';
import {
  type ClusterIdentity,
  ClusterRecord,
  epochsOf,
  foundOrJoin,
  type Host,
  NodeLifecycle,
  nodeArgument,
  OwnMembers,
  reachMembers,
  reachOthers,
} from '@quorate/consensus/internal';
import { invariant, type NodeId, type NodeRuntime } from '@quorate/core';
import { guestPrefix } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { calmNetwork } from '../cluster/circumstances.ts';
import { clusterDirectory } from '../cluster/simulated-directory.ts';
import { SimulatedNetwork } from '../cluster/simulated-network.ts';
import type { SimulatedNode } from '../cluster/simulated-node.ts';
import type { NodeClock } from '../cluster/virtual-time.ts';
import { AppThread, deadlineMs } from '../processes/app-thread.ts';
import { addressOf, type SimulatedRoutes } from '../world/simulated-routes.ts';
import type { SocketsParts } from '../world/simulated-sockets.ts';

/** What all machines of a run share. */
export interface Site extends SocketsParts {
  readonly routes: SimulatedRoutes;
  readonly members: readonly NodeId[];
  readonly algorithm: string;
  readonly groups: number;
  readonly tuning: ReplicaTuning;
}

const startTimeoutMs = 10_000;

function unused(): never {
  throw new TypeError('a simulated process loads no modules, and its supervisor restarts it as a whole');
}

export abstract class NetworkProcess extends AppThread {
  isRunning = true;
  hasStarted = false;
  protected readonly site: Site;
  protected readonly machine: string;
  #host: Host | undefined;

  constructor(site: Site, machine: string, name: string) {
    super(site, name);
    this.site = site;
    this.machine = machine;
  }

  get host(): Host {
    invariant(this.#host !== undefined, 'no client runs before there is a host');
    return this.#host;
  }

  get threads(): readonly NodeClock[] {
    return [this.clock];
  }

  async start(): Promise<void> {
    await this.reach();
    if (!this.isRunning) return;
    this.hasStarted = true;
    this.app.started();
  }

  /** As SIGKILL. */
  kill(): void {
    this.isRunning = false;
    for (const thread of this.threads) {
      thread.end();
      this.site.routes.sockets.closeAllOf(thread);
    }
    this.forget();
  }

  protected abstract reach(): Promise<void>;

  protected get addresses(): (readonly [NodeId, string])[] {
    return this.listed.map((node) => [node, addressOf(node)]);
  }

  /** The names in its option `nodes`. */
  protected get listed(): readonly NodeId[] {
    return this.site.members;
  }

  protected get reaching() {
    const { app, name, clock, machine, site } = this;
    const self = `${guestPrefix}${name}` as NodeId;
    return {
      app,
      setHost: (host: Host): void => {
        this.#host = host;
      },
      client: { app, self, transport: site.routes.transportOf(machine, clock), loadVersions: unused },
    };
  }
}

export class ClientProcess extends NetworkProcess {
  protected reach(): Promise<void> {
    const limits = { timeoutMs: deadlineMs, signal: this.stopped.signal };
    return reachMembers(this.reaching, { seeds: this.addresses, secrets: [], ...limits });
  }
}

export class MemberProcess extends NetworkProcess {
  readonly #node: SimulatedNode;
  readonly #runtime: NodeRuntime;
  readonly #nodeThread: NodeClock;
  #record: ClusterRecord | undefined;

  /** The thread of the node begins at once, because the disk answers on its clock. It stays empty until the founding ends. */
  constructor(site: Site, machine: string, name: string, node: SimulatedNode) {
    super(site, machine, name);
    this.#node = node;
    this.#runtime = node.begin();
    this.#nodeThread = node.clock;
  }

  override get threads(): readonly NodeClock[] {
    return [this.clock, this.#nodeThread];
  }

  /** A machine that joins lists the founders and itself, and has to find the others. */
  protected override get listed(): readonly NodeId[] {
    return [...new Set([...this.site.members, this.#node.name])];
  }

  /** Undefined until it has founded or joined a cluster. */
  get identity(): ClusterIdentity | undefined {
    return this.#record?.identity;
  }

  protected async reach(): Promise<void> {
    const { app, random, reaching } = this;
    const { algorithm, groups } = this.site;
    const fileSystem = this.#node.disk.content.mount();
    const identity = await foundOrJoin({
      ...{ runtime: app.runtime, stopped: app.stopped, fileSystem, network: this.#network },
      transport: reaching.client.transport,
      directory: clusterDirectory,
      terms: { members: this.listed, algorithm, acceptQuorum: undefined, groups },
      newDiskId: () => `${this.name} ${random.below(2 ** 32)}`,
      timeoutMs: startTimeoutMs,
      warn: this.#warn,
    });
    const { host, lifecycle } = this.#ownNode(identity, fileSystem);
    reaching.setHost(host);
    this.#connectThreads();
    app.clients.of(0);
    await lifecycle.open(this.#node.name);
    await reachOthers(reaching, host);
  }

  get #network() {
    return { addresses: this.addresses, here: [this.#node.name], listen: undefined, secrets: [] };
  }

  readonly #warn = (message: string): void => this.app.emit('warning', { message });

  /** In place of the message ports between the two threads. */
  #connectThreads(): void {
    const [own, node] = [this.app.runtime, this.#runtime];
    const ports = new SimulatedNetwork({
      ...this.site,
      random: this.random.fork('ports'),
      isMember: (name) => name === node.node,
      deliver: (to, from, frame) => {
        const [thread, runtime] = to === own.node ? [this.clock, own] : [this.#nodeThread, node];
        thread.whenRunning(() => runtime.receiveFrame(from, frame));
      },
    });
    ports.setNetworkConditions(calmNetwork);
    own.attachLink(node.node, ports.connect(own.node, node.node));
    node.attachLink(own.node, ports.connect(node.node, own.node));
  }

  /** In place of `LocalNodes`. */
  #ownNode(identity: ClusterIdentity, fileSystem: FileSystem): { host: Host; lifecycle: NodeLifecycle } {
    const { app } = this;
    const { tuning, routes } = this.site;
    const [network, warn] = [this.#network, this.#warn];
    const storage = { fileSystem, directory: clusterDirectory };
    const record = new ClusterRecord(identity, storage);
    this.#record = record;
    const isOpen = (node: NodeId): boolean => lifecycle.isOpen(node);
    const own = new OwnMembers({
      system: { local: app.runtime },
      record,
      network,
      startTimeoutMs,
      isOpen,
      warn,
    });
    const threads = { kill: unused, restart: unused, addNode: unused, removeNode: unused };
    const lifecycle: NodeLifecycle = new NodeLifecycle({
      ...{ record, storage, warn, nodeRemoved: unused },
      system: { ...threads, nodes: network.here, isUp: () => true },
      openReplicas: async (node) => {
        const settings = { stateMachine: undefined, storage: 'memory', tuning } as const;
        const argument = nodeArgument(node, record.identity, settings, epochsOf(app.clients.started));
        const { clusterId, diskId, firstDiskId, epoch, joins } = argument;
        const transport = routes.transportOf(this.machine, this.#nodeThread);
        const links = { ...own.networkOf(node), runtime: this.#runtime, transport };
        await this.#node.open({ clusterId, diskId, firstDiskId, epoch, joins, network: links });
        await record.noteDisk(node);
        await own.connect(node);
        app.clients.watch(node);
      },
    });
    const host: Host = {
      ...{ tuning, network, nodes: lifecycle, here: network.here, modules: new Map() },
      get identity() {
        return record.identity;
      },
      firstGroupReported: (status) => own.follow(status),
      addressesLearned: (addresses) => own.noteAddresses(addresses),
      ...{ versionsOf: unused, supply: unused, spawn: unused, memories: unused },
      ...{ change: unused, inspect: unused, stop: unused },
    };
    return { host, lifecycle };
  }
}
