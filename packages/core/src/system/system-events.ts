/** What an actor system tells its listeners. */
import type { ActorFailure } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import type { ErrorData } from '../errors/coded-error.ts';
import type { DeadLetterReport } from '../thread/control.ts';
import type { NodeDownReason } from '../thread/node-down-reason.ts';

/** The events of {@link ActorSystem.on}. */
export interface ActorSystemEvents {
  /** A message that no actor received. If there are too many, some are only counted. */
  'dead-letter': DeadLetterReport & { readonly node: NodeId };
  'actor-failed': ActorFailure & { readonly node: NodeId };
  /** An actor has failed and will be restarted, without its state. */
  'actor-restarting': ActorFailure & { readonly node: NodeId };
  'node-up': { readonly node: NodeId; readonly incarnation: number };
  /** A node's thread has ended, but not because the whole system was stopped. */
  'node-down': {
    readonly node: NodeId;
    readonly incarnation: number;
    readonly reason: NodeDownReason;
    readonly exitCode: number;
    readonly error?: ErrorData;
  };
  /** `node` received bytes from `peer` that are not a valid frame. */
  'frame-invalid': { readonly node: NodeId; readonly peer: NodeId; readonly error: ErrorData };
}
