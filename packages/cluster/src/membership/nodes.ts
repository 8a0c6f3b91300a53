/** What a change of members needs from the nodes, wherever they run. */
import type { ErrorCode, NodeId } from '@quorate/core';
import type { AdminOperation } from '../groups/admin-operation.ts';

/** Why a replica has stopped. */
export interface Failure {
  readonly code: ErrorCode;
  readonly message: string;
}

/** The nodes of a cluster. `NodeLifecycle` implements this for nodes in the threads of this process. */
export interface Nodes {
  /** All nodes that have to run, voters and learners. */
  readonly nodes: readonly NodeId[];
  /** Whether the thread of the node is up. */
  isUp(node: NodeId): boolean;
  /** Whether the node's replicas have opened since its thread was started. */
  isOpen(node: NodeId): boolean;
  /** Whether the node is up or starting, and its replicas have not failed to open. */
  isServing(node: NodeId): boolean;
  /** Why the node's replicas could not be opened. */
  failureOf(node: NodeId): Failure | undefined;
  /** Why the node cannot answer; undefined when nothing is known to be wrong. */
  outageOf(node: NodeId): string | undefined;
  /** Whether what the service actors of the node held is certainly gone: with its memory, or with its disk. */
  hasLostData(node: NodeId): Promise<boolean>;
  /** Restarts the node on its data, and resolves when its replicas are open. */
  restart(node: NodeId): Promise<void>;
  /** Starts new nodes without a vote: all of them or none. */
  admit(joiners: readonly NodeId[], operation: AdminOperation): Promise<void>;
  /** Undoes {@link admit}. */
  dismiss(joiners: readonly NodeId[]): Promise<void>;
  /** Stops nodes that no group needs. Their data stays on the disk. */
  remove(nodes: readonly NodeId[]): Promise<void>;
  /** Restarts a member blank and without a vote, unless `requireOthers` rejects once the member is down. */
  startBlank(node: NodeId, operation: AdminOperation, requireOthers: () => Promise<void>): Promise<void>;
  /** Continues an earlier {@link startBlank}, and resolves to whether there was a new disk to continue on. */
  resumeBlank(node: NodeId, operation: AdminOperation, hasFailed: () => boolean): Promise<boolean>;
  /** Prevents further starts. */
  close(): void;
}
