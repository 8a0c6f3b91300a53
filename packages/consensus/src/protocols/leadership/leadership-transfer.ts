/**
 * Leadership transfer: how a leader hands its lead over without a pause that anyone would call a failure.
 * [RaftThesis §3.10]
 *
 * The leader takes no more proposals, waits until its successor has everything, and tells it to stand for election at
 * once. The others would not help the successor as long as they stick to their leader; so its requests say which leader
 * has handed over, and whoever sticks to that one is released. For the same reason the leader ends its lease before it
 * sends anything (`leader-lease.ts`).
 *
 * Messages get lost, so the successor is told again with every heartbeat. If nobody else leads after the shortest
 * election timeout, the transfer has failed: the leader goes on, without a lease.
 */
import type { NodeId } from '@quorate/core';
import { endLease, type LeaderLease } from './leader-lease.ts';

export interface LeadershipTransfer {
  readonly to: NodeId;
  /** When it has failed. */
  readonly untilMs: number;
  /** When the successor was last told to stand. */
  toldAtMs: number;
}

export function beginTransfer(to: NodeId, nowMs: number, electionTimeoutMinMs: number): LeadershipTransfer {
  return { to, untilMs: nowMs + electionTimeoutMinMs, toldAtMs: Number.NEGATIVE_INFINITY };
}

export function hasTransferFailed({ untilMs }: LeadershipTransfer, nowMs: number): boolean {
  return nowMs >= untilMs;
}

/** Whether a successor that has everything should be told to stand, for the first time or again. */
export function isSuccessorDue(
  { toldAtMs }: LeadershipTransfer,
  nowMs: number,
  heartbeatMs: number,
): boolean {
  return nowMs - toldAtMs >= heartbeatMs;
}

/** To be called before the successor is told: once it may be elected, no read may be answered by lease. */
export function releaseFollowers(transfer: LeadershipTransfer, lease: LeaderLease, nowMs: number): void {
  transfer.toldAtMs = nowMs;
  endLease(lease);
}
