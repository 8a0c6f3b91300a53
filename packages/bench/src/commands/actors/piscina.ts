/** piscina: tasks for a pool of one thread. */
import { Piscina } from 'piscina';
import type { Library } from './library.ts';

export const piscina: Library = {
  name: 'piscina',
  async start(outstanding) {
    const pool = new Piscina({
      filename: new URL('./piscina-task.js', import.meta.url).href,
      minThreads: 1,
      maxThreads: 1,
      // By default a task is sent only when the one before it has been answered, and each is timed.
      concurrentTasksPerWorker: outstanding,
      recordTiming: false,
    });
    return {
      ask: (message) => pool.run(message),
      tell: 'it answers every task',
      spawn: 'a task has no state or address of its own',
      stop: () => pool.destroy(),
    };
  },
};
