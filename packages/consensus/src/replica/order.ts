/**
 * What proposals and reads need from whatever orders the log: the protocol of an epoch (`epoch-run.ts`), or etcd
 * (`store/node/log-order.ts`).
 */
import type { NodeId } from '@quorate/core';
import type { Epoch } from '../format/epoch.ts';
import type { Input, ProtocolStatus } from '../protocols/protocol.ts';

/** `Proposals` has to be told the result of each `propose`, and `Reads` that of each `read`. */
export type OrderInput = Extract<Input<never>, { readonly type: 'propose' | 'read' }>;

export interface Order {
  readonly epoch: Epoch;
  readonly knownLeader: NodeId | undefined;
  readonly isStopped: boolean;
  status(): Pick<ProtocolStatus, 'role' | 'leader'>;
  input(input: OrderInput): void;
}

/** The order of a group, which may be a different one in each epoch. */
export interface CurrentOrder {
  readonly run: Order;
  /** Whether the replica is between two epochs. */
  readonly isMoving: boolean;
  /** The level at which entries are proposed. */
  readonly level: number;
}
