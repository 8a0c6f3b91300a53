/**
 * What the caller of a change asks the nodes before one of them gets a replica. A question travels in a request for a
 * report.
 */
import type { ReportMessage } from './node-message.ts';

/** What a replica takes on a node that has it. */
export interface ReplicaSize {
  readonly heapBytes: number;
  /** Memory outside the heap. */
  readonly bufferBytes: number;
  readonly diskBytes: number;
  /** A copy that has applied this entry is complete. */
  readonly appliedIndex: number;
  /** The share of its heap, or of the memory of its process, that the whole node uses. */
  readonly heapShare: number;
  readonly processShare: number;
}

/**
 * Why a node gets a replica.
 * - `move`: a placed group comes to it.
 * - `join`: it becomes a member of the cluster.
 * - `fill`: every member of the cluster has the group, or the node had it on its former disk.
 */
export type Purpose = 'move' | 'join' | 'fill';

export type RoomQuestion = { readonly group: number } & (
  | { readonly type: 'measure' }
  | { readonly type: 'reserve'; readonly size: ReplicaSize; readonly purpose: Purpose }
  /** Whether the node has dropped its copy for lack of room. */
  | { readonly type: 'check' }
  | { readonly type: 'release' }
);

export interface Lack {
  readonly type: 'lack';
  readonly resource: 'memory' | 'disk';
  /** The figures, and what to do. */
  readonly description: string;
}

export type RoomAnswer =
  | { readonly type: 'size'; readonly size: ReplicaSize }
  | { readonly type: 'done' }
  | { readonly type: 'retry' }
  | Lack;

export interface RoomMessage extends ReportMessage {
  readonly room?: RoomQuestion;
}
