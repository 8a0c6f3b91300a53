/**
 * Which members of the cluster take part, as one node sees it. Each node tells the others whom it does not hear, and a
 * member takes part while it and a majority hear each other.
 */

import type { MemberStatus } from '@quorate/consensus/format/message';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import type { NodeId } from '@quorate/core';

export class MemberLiveness {
  readonly #self: NodeId;
  /** Without the nodes that hear all others. */
  readonly #unheardBy = new Map<NodeId, readonly NodeId[]>();
  #silentSinceMs = new Map<NodeId, number>();

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** @returns whether `node` had said something else before */
  note(node: NodeId, unheard: readonly NodeId[]): boolean {
    const before = this.#unheardBy.get(node);
    if (unheard.length === 0) return this.#unheardBy.delete(node);
    this.#unheardBy.set(node, unheard);
    return before?.join() !== unheard.join();
  }

  get areAllHeard(): boolean {
    return this.#unheardBy.size === 0 && this.#silentSinceMs.size === 0;
  }

  /** To be called several times a second, unless all are heard. */
  review(members: readonly NodeId[], nowMs: number): void {
    if (this.areAllHeard) return;
    // To a node that is cut off all others seem silent, so that time does not count.
    const silent = this.#takesPart(this.#self, members)
      ? members.filter((node) => !this.#takesPart(node, members))
      : [];
    this.#silentSinceMs = new Map(silent.map((node) => [node, this.#silentSinceMs.get(node) ?? nowMs]));
  }

  /** Undefined if this node does not take part. */
  statuses(members: readonly NodeId[], nowMs: number): readonly MemberStatus[] | undefined {
    if (!this.#takesPart(this.#self, members)) return undefined;
    this.review(members, nowMs);
    return members.map((name) => {
      const sinceMs = this.#silentSinceMs.get(name);
      return { name, silentForMs: sinceMs === undefined ? 0 : Math.max(1, Math.round(nowMs - sinceMs)) };
    });
  }

  #takesPart(node: NodeId, members: readonly NodeId[]): boolean {
    const linked = members.filter((other) => this.#hears(node, other) && this.#hears(other, node));
    return linked.includes(node) && linked.length >= majoritySize(members.length);
  }

  #hears(node: NodeId, other: NodeId): boolean {
    return this.#unheardBy.get(node)?.includes(other) !== true;
  }
}
