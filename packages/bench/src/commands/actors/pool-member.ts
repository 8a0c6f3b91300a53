/** The task of the pools as an actor. */
import { defineActor, transfer } from '@quorate/core';
import { type PoolTask, runTask } from './pool-task.ts';

export default defineActor(() => ({
  receive: (task: PoolTask) => (task.isMoved ? transfer(runTask(task) as Uint8Array) : runTask(task)),
}));
