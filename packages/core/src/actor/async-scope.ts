/**
 * The async context in which an actor's code runs, as `AsyncLocalStorage` sees it.
 *
 * One turn serves many senders, so it must not inherit the context of the sender that happened to schedule it.
 */
import { AsyncResource } from 'node:async_hooks';

/** Created when the module loads, so it belongs to no request. No code of the app runs directly in it. */
const root = new AsyncResource('QuorateActor');

/** Captures the caller's context. */
export function currentScope(): AsyncResource {
  return new AsyncResource('QuorateActor');
}

/** Calls `run` in a context of no request. The context is a new one, because `run` may change it with `enterWith`. */
export function inNeutralScope<T>(run: () => T): T {
  return root.runInAsyncScope(currentScope).runInAsyncScope(run);
}
