/** The lock of a simulated directory, and the nodes that its holder runs: in place of `socket-folder.ts` and `LocalNodes`. */
import type { ReplicaTuning } from '@quorate/consensus';
import { type App, type Claim, type OwnNodes, ownerSocket } from '@quorate/consensus/internal';
import { CodedError, invariant, type NodeId, type Random } from '@quorate/core';
import { type ByteStream, LinkAcceptor } from '@quorate/core/internal';
import { SimulatedApp } from '../cluster/simulated-app.ts';
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import type { NodeClock } from '../cluster/virtual-time.ts';
import type { SimulatedSockets, SocketsParts } from '../world/simulated-sockets.ts';

/** What all processes of the machine share. */
export interface Machine extends SocketsParts {
  readonly cluster: SimulatedCluster;
  readonly sockets: SimulatedSockets;
  readonly algorithm: string;
  readonly tuning: ReplicaTuning;
  readonly violated: (what: string) => void;
}

/** A process that wants the lock. */
export interface Claimant {
  readonly name: string;
  readonly app: App;
  readonly clock: NodeClock;
  readonly random: Random;
}

export class SimulatedLock {
  holder: SimulatedClaim | undefined;
  /** How often it was taken. */
  claims = 0;
  readonly #machine: Machine;
  #threads: SimulatedApp | undefined;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** @throws CodedError ERR_DIRECTORY_IN_USE */
  async claim(claimant: Claimant): Promise<Claim> {
    const { time, trace } = this.#machine;
    await takeTime(claimant, 10);
    const pid = this.holder?.claimant.name;
    if (pid !== undefined) throw new CodedError('ERR_DIRECTORY_IN_USE', `${pid} has the lock`, { pid });
    const claim = new SimulatedClaim(this.#machine, this, claimant);
    this.holder = claim;
    this.claims += 1;
    trace.add(time.nowMs, `${claimant.name} locks the directory`);
    await takeTime(claimant, 10);
    return claim;
  }

  /** Starts the nodes on the disks that the last owner has left. */
  async startThreads(): Promise<SimulatedApp> {
    const machine = this.#machine;
    await this.#threads?.startAnew();
    this.#threads ??= await SimulatedApp.start({ ...machine, members: machine.cluster.members, groups: 1 });
    return this.#threads;
  }
}

export class SimulatedClaim implements Claim {
  readonly clusterId: string;
  readonly claimant: Claimant;
  readonly #machine: Machine;
  readonly #lock: SimulatedLock;
  readonly #number: number;
  /** Set while the nodes run. */
  #threads: SimulatedApp | undefined;

  constructor(machine: Machine, lock: SimulatedLock, claimant: Claimant) {
    this.clusterId = machine.cluster.clusterId;
    this.claimant = claimant;
    this.#machine = machine;
    this.#lock = lock;
    this.#number = lock.claims + 1;
  }

  /** The threads of the nodes, while they run. */
  get nodeClocks(): readonly NodeClock[] {
    return this.#threads === undefined ? [] : this.#machine.cluster.nodes.map(({ clock }) => clock);
  }

  async listen(onStream: (stream: ByteStream) => void): Promise<void> {
    await takeTime(this.claimant, 5);
    this.#machine.sockets.listen(ownerSocket, this.claimant.clock, onStream);
  }

  socketOf(node: NodeId): string {
    return `${node}${this.#number}.sock`;
  }

  async startNodes({ changed }: Parameters<Claim['startNodes']>[0]): Promise<OwnNodes> {
    const { cluster, sockets, violated } = this.#machine;
    const { name, app, clock, random } = this.claimant;
    await takeTime(this.claimant, 30);
    if (this.#lock.holder !== this || cluster.nodes.some(({ runtime }) => runtime !== undefined))
      violated(`${name} starts a second set of nodes`);
    const threads = await this.#lock.startThreads();
    this.#threads = threads;
    const { runtime, clients } = app;
    cluster.adoptClientNode({ name: runtime.node, runtime, clock, random, clients });
    for (const node of cluster.nodes) {
      invariant(node.runtime !== undefined, `${node.name} has started`);
      const acceptor = new LinkAcceptor({ runtime: node.runtime, clusterId: this.clusterId });
      sockets.listen(this.socketOf(node.name), node.clock, (stream) => acceptor.accept(stream));
    }
    return this.#ownNodes(threads, changed);
  }

  async abandon(): Promise<void> {
    if (this.#threads !== undefined)
      this.#machine.violated(`${this.claimant.name} unlocks while its nodes run`);
    await takeTime(this.claimant, 5);
    this.release();
  }

  /** Ends the nodes and frees the lock at once, as the end of the process does. */
  release(): void {
    if (this.#lock.holder !== this) return;
    this.#endNodes();
    this.#machine.sockets.stopListening(ownerSocket);
    this.#lock.holder = undefined;
  }

  #endNodes(): void {
    for (const clock of this.nodeClocks) this.#machine.sockets.closeAllOf(clock);
    this.#threads?.end();
    this.#threads = undefined;
  }

  #ownNodes({ lifecycle }: SimulatedApp, changed: () => void): OwnNodes {
    const { cluster, algorithm, tuning } = this.#machine;
    const { app, clock } = this.claimant;
    const { members, clusterId } = cluster;
    const unused = (): never =>
      invariant(false, 'simulated processes load no modules and change no members') as never;
    let stopping: Promise<void> | undefined;
    const stop = async (): Promise<void> => {
      await takeTime(this.claimant, 30);
      this.#endNodes();
      await this.abandon();
    };
    const openNode = async (node: NodeId): Promise<void> => {
      // A node that cannot open is reported by the cluster, unless it was ended on purpose.
      await lifecycle.open(node).catch(() => undefined);
      await new Promise<void>((resolve) => clock.whenRunning(resolve));
      app.clients.watch(node);
      changed();
    };
    return {
      identity: { clusterId, groups: 1, epoch: 1, algorithm, members },
      tuning,
      nodes: lifecycle,
      modules: new Map(),
      get here() {
        return stopping === undefined ? members : [];
      },
      async open() {
        for (const node of members) app.clients.nodeUp(node);
        app.clients.of(0);
        await Promise.all(members.map(openNode));
      },
      stop() {
        stopping ??= stop();
        return stopping;
      },
      async inspect(node) {
        const { runtime } = cluster.node(node as NodeId);
        if (runtime === undefined) throw new CodedError('ERR_STOPPED', `node ${node} is down`);
        return runtime.inspect();
      },
      versionsOf: unused,
      supply: unused,
      spawn: unused,
      memories: unused,
      change: unused,
    };
  }
}

/** Never resolves if the process ends meanwhile. */
export function takeTime(
  { clock, random }: Pick<Claimant, 'clock' | 'random'>,
  msMax: number,
): Promise<void> {
  return new Promise((resolve) => clock.after(random.next() * msMax, resolve));
}
