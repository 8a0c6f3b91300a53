/** The task that every pool runs. It is also the module that piscina loads. */
import { systemClock } from '@quorate/core';

export interface PoolTask {
  readonly sequence: number;
  /** How long the task keeps its thread busy. */
  readonly busyMs: number;
}

/** Returns the task's number, so that the caller can check that the reply is its own. */
export default function runTask({ sequence, busyMs }: PoolTask): number {
  if (busyMs > 0) for (const untilMs = systemClock.nowMs() + busyMs; systemClock.nowMs() < untilMs; );
  return sequence;
}
