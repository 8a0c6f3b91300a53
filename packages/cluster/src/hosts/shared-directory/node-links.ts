/** A guest's links to the nodes, and what it knows of them from the owner's roster. */
import type { NodeId } from '@quorate/core';
import { type ByteStream, LinkDialler } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import type { HostView } from '../../app/host.ts';
import type { NodeStatus } from '../../groups/cluster-status.ts';
import type { Roster, RosterNode } from './roster.ts';

export interface NodeLinksParts {
  readonly app: App;
  readonly self: NodeId;
  readonly connect: (socket: string) => Promise<ByteStream>;
  readonly onChange: () => void;
}

type NodeView = HostView['nodes'];

export class NodeLinks implements NodeView {
  readonly #parts: NodeLinksParts;
  readonly #diallers = new Map<NodeId, { readonly socket: string; readonly dialler: LinkDialler }>();
  readonly #linked = new Set<NodeId>();
  /** The nodes for which `node-unreachable` was the last event. */
  readonly #lost = new Set<NodeId>();
  readonly #losses = new Map<string, number>();
  #nodes: readonly NodeId[] = [];
  /** Empty while there is no owner, because its last roster says nothing about the next one's threads. */
  #entries = new Map<NodeId, RosterNode>();

  constructor(parts: NodeLinksParts) {
    this.#parts = parts;
  }

  get nodes(): readonly NodeId[] {
    return this.#nodes;
  }

  /** Whether every node that listens has been reached. */
  get isComplete(): boolean {
    return this.#linked.size === this.#diallers.size;
  }

  /** The nodes that listen and have not been reached. */
  get dialling(): readonly NodeId[] {
    return [...this.#diallers.keys()].filter((node) => !this.#linked.has(node));
  }

  /** How often the links to these nodes have broken. */
  lossesOf(nodes: readonly string[]): number {
    return nodes.reduce((sum, node) => sum + (this.#losses.get(node) ?? 0), 0);
  }

  isUp(node: NodeId): boolean {
    return this.#entries.get(node)?.isUp ?? true;
  }

  isOpen(node: NodeId): boolean {
    return this.#linked.has(node);
  }

  isReachable(node: NodeId): boolean {
    return this.#linked.has(node);
  }

  isBeginning(node: NodeId): boolean {
    const entry = this.#entries.get(node);
    return entry !== undefined && entry.socket === undefined;
  }

  /** The nodes that run, according to the owner, but have no link. A blocked thread accepts none. */
  get blocked(): readonly NodeId[] {
    return [...this.#entries.values()]
      .filter(({ name, outage }) => outage === undefined && !this.#linked.has(name))
      .map(({ name }) => name);
  }

  failureOf(node: NodeId): NodeStatus['failure'] {
    return this.#entries.get(node)?.failure;
  }

  outageOf(node: NodeId): string | undefined {
    const entry = this.#entries.get(node);
    if (entry?.outage !== undefined || this.#linked.has(node) || this.isBeginning(node)) return entry?.outage;
    return entry === undefined ? 'is unreachable (no process serves the directory)' : 'is unreachable';
  }

  follow({ nodes, identity }: Pick<Roster, 'nodes' | 'identity'>): void {
    const { clients } = this.#parts.app;
    const before = this.#nodes;
    this.#entries = new Map(nodes.map((entry) => [entry.name, entry]));
    this.#nodes = nodes.map(({ name }) => name);
    for (const node of before.filter((one) => !this.#entries.has(one))) {
      this.#hangUp(node);
      this.#lost.delete(node);
      clients.nodeRemoved(node);
    }
    for (const { name, socket } of nodes) {
      if (socket !== undefined && socket === this.#diallers.get(name)?.socket) continue;
      this.#hangUp(name);
      if (socket !== undefined) this.#dial(name, socket, identity.clusterId);
    }
  }

  /** The links stay, because the nodes may still serve while the owner's main thread is blocked. */
  ownerLost(): void {
    this.#entries.clear();
  }

  close(): void {
    for (const node of [...this.#diallers.keys()]) this.#hangUp(node);
  }

  /** Emits `node-reachable` if the node was reported as unreachable. */
  reached(node: NodeId): void {
    if (this.#lost.delete(node)) this.#parts.app.emit('node-reachable', { node });
  }

  #dial(node: NodeId, socket: string, clusterId: string): void {
    const { app, self, connect, onChange } = this.#parts;
    const dialler = new LinkDialler({
      runtime: app.runtime,
      self,
      peer: node,
      clusterId,
      connect: () => connect(socket),
      onLinked: () => {
        this.#linked.add(node);
        app.clients.nodeUp(node);
        this.reached(node);
        onChange();
      },
      onUnlinked: (reason) => {
        this.#linked.delete(node);
        this.#lost.add(node);
        this.#losses.set(node, this.lossesOf([node]) + 1);
        app.clients.nodeDown(node);
        app.emit('node-unreachable', { node, reason });
      },
    });
    this.#diallers.set(node, { socket, dialler });
  }

  #hangUp(node: NodeId): void {
    this.#diallers.get(node)?.dialler.close();
    this.#diallers.delete(node);
    this.#linked.delete(node);
    this.#parts.app.clients.nodeDown(node);
  }
}
