/** The actor that runs tasks on each node. */
import {
  defineServiceActor,
  type ServiceActorDefinition,
  type ServiceContext,
} from '@quorate/cluster/groups/service-actor';
import { isFromGuest } from '@quorate/core/internal';
import type { TaskRunner } from './task-runner.ts';
import { WorkerLoop } from './worker-loop.ts';
import type { WorkerSettings } from './worker-settings.ts';

export const workersName = 'quorate-workers';

/**
 * - `end-when-idle`: a `Jobs` was closed, so the threads need not wait for further tasks.
 * - `drain`: see `Worker.drain`. The node takes no tasks until `resume`.
 */
export type WorkerMessage = 'end-when-idle' | 'resume' | 'status' | readonly ['drain', drainMs: number];

/** The answer to every message. */
export interface WorkerStatus {
  /** Whether it has yet to hand back its tasks. */
  readonly isDraining: boolean;
  /** The modules of the tasks whose threads were terminated and have not exited. */
  readonly ending: readonly string[];
}

export function defineWorkerActor(
  runnerOf: (context: ServiceContext, settings: WorkerSettings) => TaskRunner,
  ending: () => string[] = () => [],
): ServiceActorDefinition<WorkerMessage, WorkerStatus> {
  return defineServiceActor<WorkerMessage, WorkerStatus>((context) => {
    const { cluster, log } = context;
    const settings = context.argument as WorkerSettings;
    const loop = new WorkerLoop({
      cluster,
      settings,
      queues: null,
      runner: runnerOf(context, settings),
      warn: (line, error) => log.warn(line, error === undefined ? {} : { error }),
    });
    return {
      receive(message, from) {
        // Only the process of this node decides whether it takes tasks.
        if (message === 'end-when-idle' || isFromGuest(from)) loop.endWhenIdle();
        else if (message === 'resume') loop.resume();
        else if (Array.isArray(message) && Number.isSafeInteger(message[1])) loop.drain(message[1]);
        return { isDraining: loop.isDraining, ending: ending() };
      },
      stopped: () => loop.stop(),
    };
  });
}
