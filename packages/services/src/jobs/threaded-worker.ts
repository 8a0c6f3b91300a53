/** The worker actor with real threads, as the module that each node loads. */
import { ThreadPool, tasksWithEndingThreads } from './thread-pool.ts';
import { defineWorkerActor } from './worker-actor.ts';

export default defineWorkerActor(
  (context, settings) => new ThreadPool(context, settings),
  tasksWithEndingThreads,
);
