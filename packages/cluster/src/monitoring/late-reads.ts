/** Tells a default group whose reads are only late from one without a quorum, across the looks of one health check. */

import type { NodeRoles } from '@quorate/consensus/format/node-message';
import type { Clock } from '@quorate/core';
import { inTime } from '@quorate/core/internal';

export class LateReads {
  readonly #clock: Clock;
  /** By node, what the leader had applied at the previous look. */
  #applied = new Map<string, number>();
  #wasAnswered = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether `read` succeeds in time. A later success still shows that an idle group has its quorum. */
  isInTime(read: Promise<unknown>, withinMs: number): Promise<boolean> {
    const succeeds = read.then(
      () => true,
      () => false,
    );
    return inTime(this.#clock, withinMs, succeeds, () => {
      void succeeds.then((hasSucceeded) => {
        this.#wasAnswered ||= hasSucceeded;
      });
      return false;
    });
  }

  /** Ends a look. @returns whether the group has committed, or answered a late read, since the previous one */
  review(nodes: ReadonlyMap<string, NodeRoles | string>): boolean {
    const before = this.#applied;
    let hasProgressed = this.#wasAnswered;
    this.#applied = new Map();
    this.#wasAnswered = false;
    for (const [node, roles] of nodes) {
      if (typeof roles === 'string' || !roles.leading.some(([group]) => group === 0)) continue;
      const index = roles.progress?.find(([group]) => group === 0)?.[1] ?? 0;
      hasProgressed ||= index > (before.get(node) ?? index);
      this.#applied.set(node, index);
    }
    return hasProgressed;
  }
}
