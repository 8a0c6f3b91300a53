/** The part of a node's runtime that apps use. */
import type { Clock } from '../async/clock.ts';
import type { NodeId } from '../brand.ts';
import type { ActorRef } from './actor-ref.ts';
import type { Address } from './address.ts';
import type { ActorDefinition, SpawnOptions } from './behavior.ts';
import type { PeerCounters } from './router.ts';

/** A snapshot of a node's state, for debugging and tests. The counters start at zero in each incarnation. */
export interface NodeInspection {
  readonly node: NodeId;
  readonly actors: readonly {
    readonly name: string;
    readonly state: 'starting' | 'running' | 'backing-off' | 'stopped';
    readonly mailboxDepth: number;
    readonly displaced: number;
    readonly restarts: number;
  }[];
  readonly peers: readonly ({ readonly peer: NodeId } & Readonly<PeerCounters>)[];
  readonly asksPending: number;
  readonly messagesHandled: number;
  readonly deadLetters: number;
  readonly framesInvalid: number;
}

/** The app's own node, whose actors run in the app's thread. */
export interface LocalNode {
  /** The name of the node. */
  readonly node: NodeId;
  readonly clock: Clock;
  /**
   * Starts an actor. Its factory has been called when this returns, unless an earlier actor of that name is still stopping.
   * @throws CodedError `ERR_OPTION_INVALID` if the name is invalid or taken, or an option is wrong;
   *   `ERR_MODULE_INVALID` if `definition` is no actor definition; `ERR_STOPPED`
   */
  spawn<M, R>(name: string, definition: ActorDefinition<M, R>, options?: SpawnOptions): ActorRef<M, R>;
  /** Resolves when the factory of `name` has succeeded; rejects if the actor has ended or is unknown. */
  started(name: string): Promise<void>;
  /** A reference for code outside of actors. @throws CodedError `ERR_OPTION_INVALID` for an invalid address */
  ref<M = unknown, R = unknown>(address: Address): ActorRef<M, R>;
  /** The actors, links and counters of this node. */
  inspect(): NodeInspection;
}
