/** Settings, nodes and outcomes of a simulated cluster. */
import type { NodeId } from '@quorate/core';
import type { Entry, LogIndex, Protocol, ProtocolOptions, RefusalReason } from '../protocol.ts';
import { DurableStore } from './durable-store.ts';
import { LocalClock } from './local-clock.ts';

/** A message in flight. */
export interface Envelope<M> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: M;
  /** The encoded message, so that each duplicate is decoded separately. */
  readonly wire: unknown;
}

/** How links delay, lose and duplicate messages. */
export interface NetworkConditions {
  /** The range of message delays, in virtual milliseconds. */
  readonly delayMs: readonly [min: number, max: number];
  /** The probability that a message is lost, 0 to 1. */
  readonly lossChance: number;
  /** The probability that a message is delivered twice, 0 to 1. */
  readonly duplicateChance: number;
}

/** Settings of a {@link ProtocolCluster}. The same settings and calls produce the same run. */
export interface ClusterSettings<S, M> {
  readonly protocol: Protocol<S, M>;
  /** The names of the nodes, or their number. With a number, they are named `n1`, `n2` and so on. */
  readonly nodes: number | readonly string[];
  /** The seed of all random choices. Default: 1. */
  readonly seed?: number;
  /** The conditions of the links. Default: no delay and no loss. */
  readonly network?: Partial<NetworkConditions>;
  /** The range of times that a write takes to become durable, in virtual milliseconds. Default: 0. */
  readonly syncMs?: readonly [min: number, max: number];
  /** The range of clock rates, relative to virtual time. A node gets a random rate each time it starts. */
  readonly clockRates?: readonly [min: number, max: number];
  readonly options?: Partial<ProtocolOptions>;
  /**
   * The designated leader, which leads the first term or ballot without an election. By default, the nodes elect one.
   */
  readonly appointed?: string;
}

/** How a protocol answered a proposal. */
export type ProposeOutcome =
  | { readonly type: 'accepted'; readonly first: LogIndex; readonly last: LogIndex }
  | { readonly type: 'refused'; readonly reason: RefusalReason };

/** The outcome of a read. An index means that the read can be served once the state has applied that index. */
export type ReadOutcome = 'waiting' | 'refused' | LogIndex;

export interface AskedRead {
  readonly node: NodeId;
  readonly incarnation: number;
  outcome: ReadOutcome;
}

/** A node's protocol state, applied entries and disk. `state` is `undefined` while the node is down. */
export interface ClusterNode<S> {
  readonly id: NodeId;
  readonly store: DurableStore;
  state: S | undefined;
  incarnation: number;
  /** The node's clock, which is replaced at each start. */
  clock: LocalClock;
  paused: boolean;
  diskHeld: boolean;
  /** If `false`, the node gets no ticks. It answers messages, but starts no elections and sends no heartbeats. */
  ticking: boolean;
  /** Every entry committed on this node, including those received in snapshots. Index `i` is at `[i - 1]`. */
  committed: Entry[];
}

/** A node that has never run. */
export function stoppedNode<S>(id: NodeId): ClusterNode<S> {
  return {
    id,
    store: new DurableStore(),
    state: undefined,
    incarnation: 0,
    clock: new LocalClock({ startMs: 0, sinceMs: 0, rate: 1 }),
    paused: false,
    diskHeld: false,
    ticking: true,
    committed: [],
  };
}
