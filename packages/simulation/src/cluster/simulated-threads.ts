/**
 * Starts and ends the threads of a simulated cluster for the app, as `ActorSystem` does in production. Each step takes
 * virtual time.
 */
import { CodedError, type NodeId, type Random } from '@quorate/core';
import type { SimulatedCluster } from './simulated-cluster.ts';
import type { VirtualTime } from './virtual-time.ts';

/** How long a thread takes to start, at most. */
const beginsMsMax = 30;
/** How often to check whether a disk has stopped hanging, so that the thread which waits for it can end. */
const lookAgainMs = 20;

export class SimulatedThreads {
  readonly #parts: {
    readonly cluster: SimulatedCluster;
    readonly time: VirtualTime;
    readonly random: Random;
  };
  readonly #restarting = new Map<NodeId, Promise<void>>();
  readonly #removing = new Set<NodeId>();
  /** How often each node was removed. A start that a removal has overtaken fails, even if the node was added again. */
  readonly #removals = new Map<NodeId, number>();
  #isEnded = false;

  constructor(parts: { cluster: SimulatedCluster; time: VirtualTime; random: Random }) {
    this.#parts = parts;
  }

  /** The process has ended, and every thread with it. Promises that are open never resolve. */
  end(): void {
    this.#isEnded = true;
    for (const node of this.#parts.cluster.nodes)
      if (node.runtime !== undefined) this.#parts.cluster.kill(node.name);
  }

  get nodes(): readonly NodeId[] {
    return this.#parts.cluster.members;
  }

  isUp(name: string): boolean {
    return this.#parts.cluster.nodes.some((node) => node.name === name && node.runtime !== undefined);
  }

  /** Resolves when the thread has ended: not before its disk answers. */
  async kill(name: string): Promise<void> {
    const { cluster } = this.#parts;
    await this.#passes(0);
    const node = cluster.node(name as NodeId);
    if (node.runtime !== undefined) cluster.kill(node.name);
    while (node.isDiskHanging) await this.#passes(lookAgainMs);
  }

  /** Joins a restart that is under way. */
  restart(name: string): Promise<void> {
    const node = name as NodeId;
    const underWay = this.#restarting.get(node);
    if (underWay !== undefined) return underWay;
    const restarting = this.#restart(node).finally(() => this.#restarting.delete(node));
    this.#restarting.set(node, restarting);
    return restarting;
  }

  async #restart(node: NodeId): Promise<void> {
    await this.kill(node);
    await this.#begin(node);
  }

  async addNode(name: string): Promise<void> {
    await this.#passes(0);
    this.#parts.cluster.add(name as NodeId);
    await this.#begin(name as NodeId);
  }

  async removeNode(name: string): Promise<void> {
    const node = name as NodeId;
    this.#removing.add(node);
    this.#removals.set(node, (this.#removals.get(node) ?? 0) + 1);
    try {
      await this.kill(node);
      this.#parts.cluster.dismiss(node);
    } finally {
      this.#removing.delete(node);
    }
  }

  async #begin(node: NodeId): Promise<void> {
    const { cluster, random } = this.#parts;
    const removals = this.#removals.get(node);
    await this.#passes(random.next() * beginsMsMax);
    if (this.#removing.has(node) || this.#removals.get(node) !== removals || !cluster.members.includes(node))
      throw new CodedError('ERR_STOPPED', `node ${node} was removed`, { node });
    cluster.begin(node);
  }

  #passes(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#parts.time.after(durationMs, () => {
        if (!this.#isEnded) resolve();
      });
    });
  }
}
