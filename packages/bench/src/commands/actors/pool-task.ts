/** The task that every pool runs. */
import { systemClock } from '@quorate/core';
import { works } from './works.ts';

export interface PoolTask {
  readonly sequence: number;
  /** How long the task keeps its thread busy. */
  readonly busyMs: number;
  readonly bytes?: Uint8Array;
  /** Whether the bytes are moved in both directions, instead of being copied. */
  readonly isMoved?: boolean;
  readonly work?: keyof typeof works;
}

export type PoolReply = number | Uint8Array;

/** Returns the result of the work, the task's bytes or else its number, so that the caller can check the reply. */
export function runTask({ sequence, busyMs, bytes, work }: PoolTask): PoolReply {
  if (work !== undefined) return works[work](bytes as Uint8Array);
  if (busyMs > 0) for (const untilMs = systemClock.nowMs() + busyMs; systemClock.nowMs() < untilMs; );
  return bytes ?? sequence;
}
