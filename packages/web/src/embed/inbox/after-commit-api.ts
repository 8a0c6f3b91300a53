/** The types of `afterCommit`. */
import type { CallOptions } from '@quorate/consensus';
import type { EnqueueOptions } from '@quorate/services/jobs/queue/queue-options';
import type { TaskDefinition, TaskUrl } from '@quorate/services/jobs/task';

/** The methods of opened actors or workflows with these names, without their results. */
type WithoutResults<Opened, Names> = Opened extends { at(id: string): infer Calls }
  ? {
      at(id: string): {
        readonly [Name in keyof Calls & Names]: Calls[Name] extends (...args: infer Args) => unknown
          ? (...args: Args) => Promise<void>
          : never;
      };
    }
  : never;

/**
 * Calls that count once if a transaction of the app commits, and never otherwise. Each resolves when it is stored in that
 * transaction, and rejects with `ERR_OPTION_INVALID` if the transaction has ended. Calls for one actor or run keep their
 * order. Different receivers have none.
 */
export interface AfterCommit<Actors = unknown, Flows = unknown> {
  /** The methods of the actors. Their transactions cannot be called. */
  readonly actors: { readonly [Key in keyof Actors]: WithoutResults<Actors[Key], string> };
  /** `start`, `notify`, `append` and `cancel` of the runs. */
  readonly workflows: {
    readonly [Key in keyof Flows]: WithoutResults<Flows[Key], 'start' | 'notify' | 'append' | 'cancel'>;
  };
  readonly jobs: {
    /** As `Jobs.enqueue`. A `delayMs` counts from when the job is passed on. */
    enqueue<Task extends TaskDefinition = TaskDefinition>(
      task: TaskUrl<Task>,
      input: Parameters<Task['run']>[0],
      options?: Omit<EnqueueOptions, keyof CallOptions | 'transaction'>,
    ): Promise<string>;
  };
  /**
   * Resolves when the transaction has ended and none of these calls waits any more, so also after a rollback. Await it
   * outside the transaction. The default timeout is 10 seconds.
   *
   * @throws `ERR_COMMAND_FAILED` if a call was refused. `from` finds the rejection of an actor in it.
   * @throws `ERR_OUTCOME_UNKNOWN` at the deadline. The calls still wait in the inbox then.
   */
  delivered(options?: CallOptions): Promise<void>;
}
