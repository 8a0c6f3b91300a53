/** What a process knows of each node of a cluster with addresses. Of a remote one it knows only whether there is a link. */
import type { NodeId } from '@quorate/core';
import type { HostView } from '../../app/host.ts';
import type { NodeStatus } from '../../groups/cluster-status.ts';
import type { MemberLinks } from './member-links.ts';

type NodeView = HostView['nodes'];

export interface MemberViewParts {
  readonly links: MemberLinks;
  readonly nearby: { readonly host: HostView; readonly nodes: readonly NodeId[] } | undefined;
  readonly members: () => readonly NodeId[];
}

export class MemberView implements NodeView {
  readonly #parts: MemberViewParts;

  constructor(parts: MemberViewParts) {
    this.#parts = parts;
  }

  /** The members, and the other nodes that are known to run. */
  get nodes(): readonly NodeId[] {
    const { links, nearby, members } = this.#parts;
    return [...new Set([...members(), ...(nearby?.nodes ?? []), ...links.linked])];
  }

  addressOf(node: NodeId): string | undefined {
    return this.#parts.links.addressOf(node);
  }

  isUp(node: NodeId): boolean {
    return this.#nearby(node)?.isUp(node) ?? true;
  }

  isOpen(node: NodeId): boolean {
    return this.#nearby(node)?.isOpen(node) ?? this.#parts.links.isLinked(node);
  }

  isReachable(node: NodeId): boolean {
    const nearby = this.#nearby(node);
    return nearby === undefined ? this.#parts.links.isLinked(node) : (nearby.isReachable?.(node) ?? true);
  }

  isBeginning(node: NodeId): boolean {
    return this.#nearby(node)?.isBeginning(node) ?? false;
  }

  failureOf(node: NodeId): NodeStatus['failure'] {
    return this.#nearby(node)?.failureOf(node);
  }

  outageOf(node: NodeId): string | undefined {
    return (this.#nearby(node) ?? this.#parts.links).outageOf(node);
  }

  #nearby(node: NodeId): NodeView | undefined {
    const { nearby } = this.#parts;
    return nearby?.nodes.includes(node) === true ? nearby.host.nodes : undefined;
  }
}
