/** A pool from `startPool` and one of piscina. Both have the same number of threads, and give each one task at a time. */
import { startPool, transfer } from '@quorate/core';
import { Piscina } from 'piscina';
import { withStarted } from '../../platform/cleanup.ts';
import { answerMsMax } from './library.ts';
import type * as member from './pool-member.ts';
import type { PoolReply, PoolTask } from './pool-task.ts';

export interface TaskPool {
  readonly name: string;
  run(task: PoolTask): Promise<PoolReply>;
}

/** Each starts its pool, and stops it after the work. */
export const withPool = { Quorate: withQuorate, piscina: withPiscina };

function withQuorate<T>(threads: number, work: (pool: TaskPool) => Promise<T>): Promise<T> {
  const url = new URL('./pool-member.js', import.meta.url);
  const inTime = { timeoutMs: answerMsMax };
  return withStarted(
    startPool<typeof member>(url, { threadsMin: threads, threadsMax: threads }),
    (pool) => pool.stop(),
    (pool) =>
      work({
        name: 'Quorate',
        run(task) {
          if (task.isMoved && task.bytes) transfer(task.bytes);
          return pool.ask(task, inTime);
        },
      }),
  );
}

function withPiscina<T>(threads: number, work: (pool: TaskPool) => Promise<T>): Promise<T> {
  const filename = new URL('./piscina-pool-task.js', import.meta.url).href;
  return withStarted(
    Promise.resolve(new Piscina({ filename, minThreads: threads, maxThreads: threads, recordTiming: false })),
    (pool) => pool.destroy(),
    (pool) =>
      work({
        name: 'piscina',
        run: (task) =>
          task.isMoved && task.bytes
            ? pool.run(task, { transferList: [task.bytes.buffer] as never })
            : pool.run(task),
      }),
  );
}
