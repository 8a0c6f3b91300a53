/** The task that every pool runs. */
import { systemClock } from '@quorate/core';

export interface PoolTask {
  readonly sequence: number;
  /** How long the task keeps its thread busy. */
  readonly busyMs: number;
  readonly bytes?: Uint8Array;
  /** Whether the bytes are moved in both directions, instead of being copied. */
  readonly isMoved?: boolean;
}

export type PoolReply = number | Uint8Array;

/** Returns the task's bytes or else its number, so that the caller can check that the reply is its own. */
export function runTask({ sequence, busyMs, bytes }: PoolTask): PoolReply {
  if (busyMs > 0) for (const untilMs = systemClock.nowMs() + busyMs; systemClock.nowMs() < untilMs; );
  return bytes ?? sequence;
}
