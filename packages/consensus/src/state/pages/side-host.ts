/** The calls of one replica that run in side threads. See docs/internals/sql.md. */
import type { Clock, NodeId } from '@quorate/core';

/** The calls of all replicas of a node, oldest first. The first ones of each kind are running. */
export type SideQueue = Set<{ readonly kind: string; start(): void }>;

/** A waiting query for a piece of a long read. Without `piece`, it closes the cursor. */
export interface Fetch {
  /** The prefix tells it from the queries of an app's own SQL state machine. */
  readonly quorateCursor: string;
  readonly piece?: number;
  /** For how long the caller needs that piece. */
  readonly leftMs?: number;
}

export interface SideHost {
  readonly node: NodeId;
  readonly clock: Clock;
  readonly queue: SideQueue;
  /** By id. A call removes itself when it ends. */
  readonly calls: Map<string, { stop(): void; fetch?(query: Fetch, reply: (answer: unknown) => void): void }>;
}

/** What `apply` returns for a command that continues in a side thread. Its entry pauses until then. */
export class Deferred {
  /** Changes the state, and returns or throws the outcome. It is set when `ended` resolves. */
  conclude: (() => unknown) | undefined;
  readonly ended: Promise<unknown>;

  constructor(running: Promise<() => unknown>) {
    this.ended = running.then((conclude) => {
      this.conclude = conclude;
    });
  }
}
