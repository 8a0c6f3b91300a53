/** The type with which a function can take a handler's first argument. */
import type { TaskDefinition, TaskUrl } from '../jobs/task.ts';
import type { CollectionOwner } from './collection.ts';
import type { DurableActor, Sender } from './handlers.ts';

/** The type that `Parts` has under `Name`, if any. */
type PartOf<Parts, Name, Default = unknown> = unknown extends Parts
  ? Default
  : Name extends keyof Parts
    ? Parts[Name]
    : Default;

type InputsOf<Tasks> = {
  [Name in keyof Tasks]: Tasks[Name] extends TaskUrl<TaskDefinition<infer In>> ? In : unknown;
};

type TaskNames<Parts> = keyof PartOf<Parts, 'tasks', Record<string, URL>> & string;

/**
 * The first argument of a handler in a definition without `version`, for a function that handlers share. Name only the
 * parts that it uses: the types of `state`, `collections` and `tasks`, and the names of `timers` and `replies`.
 *
 * @example
 * ```ts
 * import type { HandlerContext } from 'quorate/services';
 *
 * function touch(cart: HandlerContext<{ state: { usedAtMs: number }; timers: 'abandon' }>) {
 *   cart.state.usedAtMs = cart.nowMs;
 *   cart.setTimer('abandon', cart.nowMs + 86_400_000);
 * }
 * ```
 */
export type HandlerContext<
  Parts extends {
    state?: unknown;
    collections?: object;
    tasks?: object;
    timers?: string;
    replies?: string;
  } = object,
> = DurableActor<
  PartOf<Parts, 'state'>,
  PartOf<Parts, 'timers'> & string,
  TaskNames<Parts>,
  InputsOf<PartOf<Parts, 'tasks'>>
> &
  Sender<PartOf<Parts, 'replies'> & string, TaskNames<Parts>, InputsOf<PartOf<Parts, 'tasks'>>> &
  CollectionOwner<PartOf<Parts, 'collections'>>;
