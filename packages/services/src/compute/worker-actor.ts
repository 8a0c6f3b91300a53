/** The actor that runs tasks on each node. While there are none it has one waiting query, and no lease or thread. */
import { defineServiceActor, type ServiceActorDefinition, type ServiceContext } from '@quorate/consensus';
import { CodedError, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { openRoot } from '../shard/layout.ts';
import type { TaskRunner } from './task-runner.ts';
import { Worker } from './worker.ts';
import type { WorkerSettings } from './worker-settings.ts';

export const workersName = 'quorate-workers';

/** From a `Jobs` that is closed: the threads need not wait for further tasks. */
export type WorkerMessage = 'end-when-idle';

const retryAfterMs = 250;

export function defineWorkerActor(
  runnerOf: (context: ServiceContext, settings: WorkerSettings) => TaskRunner,
): ServiceActorDefinition<WorkerMessage, void> {
  return defineServiceActor<WorkerMessage>((context) => {
    const { cluster, clock, log } = context;
    const settings = context.argument as WorkerSettings;
    const life = new Call(clock, {}).endsWith(cluster.stopped);
    let worker: Worker | undefined;

    async function serve(): Promise<void> {
      using call = life;
      while (!call.signal.aborted) {
        try {
          const root = await openRoot(cluster, call);
          await root.waitFor(['queuedTasks'], call);
          worker = new Worker(root, runnerOf(context, settings), settings, call.signal);
          await worker.work();
        } catch (error) {
          if (!call.signal.aborted)
            log.warn('restarting the job worker after an error', { error: messageOf(error) });
          await pause(clock, retryAfterMs, call.signal);
        }
      }
    }

    void serve();
    return {
      receive: () => worker?.endWhenIdle(),
      stopped: () => life.abort(new CodedError('ERR_STOPPED', 'the worker has stopped', {})),
    };
  });
}
