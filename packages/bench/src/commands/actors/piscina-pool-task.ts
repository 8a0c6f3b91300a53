/** The task of the pools as piscina loads it. */
import { move } from 'piscina';
import { type PoolTask, runTask } from './pool-task.ts';

export default (task: PoolTask): unknown =>
  task.isMoved ? move(runTask(task) as Uint8Array) : runTask(task);
