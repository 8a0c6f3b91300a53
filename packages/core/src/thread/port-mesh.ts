/** Connects each pair of nodes in this process by a message port, and keeps the faults injected into those links. */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import { healthy, type LinkConditions } from '../link/conditions.ts';
import type { Port } from './control.ts';
import type { ThreadPlatform } from './thread-platform.ts';
import type { ThreadLinks, Threads } from './threads.ts';
import { Wiring } from './wiring.ts';

type MeshThreads = Pick<Threads, 'upNodes' | 'find' | 'notify'>;

export class PortMesh implements ThreadLinks {
  readonly #localNode: NodeId;
  readonly #localWiring: Wiring;
  readonly #platform: ThreadPlatform;
  readonly #threads: MeshThreads;
  /** Keyed by `from>to`. Healthy links are omitted. */
  readonly #conditions = new Map<string, { from: NodeId; to: NodeId; conditions: LinkConditions }>();

  constructor(local: NodeRuntime, threads: MeshThreads, platform: ThreadPlatform) {
    this.#platform = platform;
    this.#localNode = local.node;
    this.#localWiring = new Wiring(local, platform);
    this.#threads = threads;
  }

  /** Connects `node` and `peer` by a new port. This does not fail if either of them ends in the meantime. */
  async connect(node: NodeId, peer: NodeId): Promise<void> {
    const [port1, port2] = this.#platform.newChannel();
    await Promise.all([this.#attach(node, peer, port1), this.#attach(peer, node, port2)]);
  }

  /** Also restores the faults of the links from `node`, which its previous thread took with it. */
  async connectLocal(node: NodeId): Promise<void> {
    await this.connect(node, this.#localNode);
    for (const { from, to, conditions } of this.#conditions.values()) {
      if (from === node) await this.#apply(from, to, conditions);
    }
  }

  async connectPeers(node: NodeId): Promise<void> {
    const peers = this.#threads.upNodes.filter((peer) => peer !== node);
    await Promise.all(peers.map((peer) => this.connect(node, peer)));
  }

  ended(node: NodeId, reason: string): void {
    this.#localWiring.ended(node, reason);
  }

  /** Changes these conditions of one direction of a link, and keeps the others. */
  setConditions(from: NodeId, to: NodeId, changes: Partial<LinkConditions>): Promise<void> {
    const key = `${from}>${to}`;
    const conditions = { ...(this.#conditions.get(key)?.conditions ?? healthy), ...changes };
    this.#conditions.set(key, { from, to, conditions });
    return this.#apply(from, to, conditions);
  }

  /** Whether an injected fault can lose frames between the two nodes, in either direction. */
  isLossy(node: NodeId, peer: NodeId): boolean {
    return [`${node}>${peer}`, `${peer}>${node}`].some((key) => {
      const { partitioned, dropRate } = this.#conditions.get(key)?.conditions ?? healthy;
      return partitioned || dropRate > 0;
    });
  }

  /** Removes the faults of every link. */
  async heal(): Promise<void> {
    const faulty = [...this.#conditions.values()];
    this.#conditions.clear();
    await Promise.all(faulty.map(({ from, to }) => this.#apply(from, to, healthy)));
  }

  /** Removes the faults of a removed node's links: its peers store them by name, and the name may be reused. */
  async forget(node: NodeId): Promise<void> {
    for (const [key, { from, to }] of [...this.#conditions]) {
      if (from !== node && to !== node) continue;
      this.#conditions.delete(key);
      await this.#apply(from, to, healthy);
    }
  }

  async #attach(node: NodeId, peer: NodeId, port: Port): Promise<void> {
    const incarnation = this.#threads.find(peer)?.incarnation ?? 0;
    if (node === this.#localNode) return this.#localWiring.attach(peer, port, incarnation);
    await this.#threads.notify(node, (handle) =>
      handle
        .call((control) => control.attach(peer, port, incarnation))
        .catch((error) => {
          // The port may not have been transferred. Closing it tells the other end that there is no node.
          this.#platform.closePort(port);
          throw error;
        }),
    );
  }

  async #apply(from: NodeId, to: NodeId, conditions: LinkConditions): Promise<void> {
    if (from === this.#localNode) {
      this.#localWiring.setConditions(to, conditions);
    } else if (this.#threads.find(from)?.isUp === true) {
      await this.#threads.notify(from, (handle) =>
        handle.call((control) => control.setConditions(to, conditions)),
      );
    }
  }
}
