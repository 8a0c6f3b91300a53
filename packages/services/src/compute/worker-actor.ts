/** The actor that runs tasks on each node. While there are none it has one waiting query, and no lease or thread. */
import { defineServiceActor, type ServiceActorDefinition, type ServiceContext } from '@quorate/consensus';
import { CodedError, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { openRoot } from '../shard/layout.ts';
import type { TaskRunner } from './task-runner.ts';
import { Wakeup } from './wakeup.ts';
import { Worker } from './worker.ts';
import type { WorkerSettings } from './worker-settings.ts';

export const workersName = 'quorate-workers';

/**
 * - `end-when-idle`: a `Jobs` was closed, so the threads need not wait for further tasks.
 * - `drain`: see `Worker.drain`. The node takes no tasks until `resume`.
 */
export type WorkerMessage = 'end-when-idle' | 'resume' | 'status' | readonly ['drain', drainMs: number];

/** The answer to every message. An earlier release gives none. */
export interface WorkerStatus {
  /** Whether it has yet to hand back its tasks. */
  readonly isDraining: boolean;
  /** The modules of the tasks whose threads were terminated and have not exited. */
  readonly ending: readonly string[];
}

const retryAfterMs = 250;

export function defineWorkerActor(
  runnerOf: (context: ServiceContext, settings: WorkerSettings) => TaskRunner,
  ending: () => string[] = () => [],
): ServiceActorDefinition<WorkerMessage, WorkerStatus> {
  return defineServiceActor<WorkerMessage, WorkerStatus>((context) => {
    const { cluster, clock, log } = context;
    const settings = context.argument as WorkerSettings;
    const life = new Call(clock, {}).endsWith(cluster.stopped);
    const resumed = new Wakeup();
    let isDrained = false;
    let worker: Worker | undefined;

    async function serve(): Promise<void> {
      using call = life;
      while (!call.signal.aborted) {
        try {
          const root = await openRoot(cluster, call);
          await root.waitFor(['queuedTasks'], call);
          while (isDrained) await resumed.changed();
          worker = new Worker(root, runnerOf(context, settings), settings, call.signal);
          await worker.work().finally(() => {
            worker = undefined;
          });
        } catch (error) {
          if (!call.signal.aborted)
            log.warn('restarting the job worker after an error', { error: messageOf(error) });
          await pause(clock, retryAfterMs, call.signal);
        }
      }
    }

    void serve();
    return {
      receive(message) {
        if (message === 'end-when-idle') worker?.endWhenIdle();
        else if (message === 'resume') {
          isDrained = false;
          resumed.wake();
        } else if (message !== 'status') {
          isDrained = true;
          worker?.drain(message[1]);
        }
        return { isDraining: worker?.isDraining === true, ending: ending() };
      },
      stopped: () => life.abort(new CodedError('ERR_STOPPED', 'the worker has stopped', {})),
    };
  });
}
