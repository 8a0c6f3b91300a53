/** Measures a pool of core actors beside piscina. Both have the same number of threads, and give each one task at a time. */
import { ActorSystem, type Clock } from '@quorate/core';
import { Piscina } from 'piscina';
import { withStarted } from '../cleanup.ts';
import type { OnProgress } from '../progress.ts';
import { answerMsMax } from './library.ts';
import { measureOperations } from './measure-actors.ts';
import { DeliveryError, type Operation } from './operations.ts';
import type { PoolTask } from './pool-task.ts';
import type { ActorConditions, ActorRow } from './result.ts';

interface TaskPool {
  readonly name: string;
  run(task: PoolTask): Promise<number>;
}

/** Enough that the queue is never empty, and few enough that it drains soon after the end of a round. */
const tasksPerThread = 16;

/** @throws DeliveryError */
export function measurePools(
  threads: number,
  conditions: ActorConditions,
  clock: Clock,
  onProgress: OnProgress,
): Promise<ActorRow[]> {
  const operations = [
    poolOperation('pool-empty', 'empty tasks', 0, threads),
    poolOperation('pool-1ms', 'tasks of 1 ms', 1, threads),
  ];
  return withQuorate(threads, (ours) =>
    withPiscina(threads, (theirs) =>
      measureOperations(operations, [ours, theirs], conditions, clock, onProgress),
    ),
  );
}

export function poolOperation(
  name: string,
  tasks: string,
  busyMs: number,
  threads: number,
): Operation<TaskPool> {
  const loops = threads * tasksPerThread;
  let sent = 0;
  return {
    name,
    meaning: `${tasks} on ${threads} ${threads === 1 ? 'thread' : 'threads'}, ${loops} outstanding`,
    loops,
    stepOf: (pool) => async () => {
      const sequence = ++sent;
      const reply = await pool.run({ sequence, busyMs });
      if (reply !== sequence) throw new DeliveryError(`task ${sequence} got the reply of task ${reply}`);
      return 1;
    },
  };
}

function withQuorate<T>(threads: number, work: (pool: TaskPool) => Promise<T>): Promise<T> {
  const nodes = Array.from({ length: threads }, (_, at) => `n${at}`);
  const inTime = { timeoutMs: answerMsMax };
  return withStarted(
    ActorSystem.start({ nodes }),
    (system) => system.stop(),
    async (system) => {
      const pool = await system.pool<PoolTask, number>('pool', new URL('./pool-member.js', import.meta.url));
      return work({ name: 'Quorate', run: (task) => pool.ask(task, inTime) });
    },
  );
}

function withPiscina<T>(threads: number, work: (pool: TaskPool) => Promise<T>): Promise<T> {
  const filename = new URL('./pool-task.js', import.meta.url).href;
  return withStarted(
    Promise.resolve(new Piscina({ filename, minThreads: threads, maxThreads: threads, recordTiming: false })),
    (pool) => pool.destroy(),
    (pool) => work({ name: 'piscina', run: (task) => pool.run(task) }),
  );
}
