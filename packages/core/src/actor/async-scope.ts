/**
 * The async context in which an actor's code runs, as `AsyncLocalStorage` sees it.
 *
 * One turn serves many senders, so it must not inherit the context of the sender that happened to schedule it.
 */
import { AsyncResource } from 'node:async_hooks';

/** It belongs to no request. No code of the app runs directly in it. */
const root = new AsyncResource('QuorateActor');
// The app may load this module during a request, and Node has no public way to leave all stores. It keeps them under
// these symbols, the second since Node 22 (lib/internal/async_local_storage/async_hooks.js, lib/async_hooks.js).
for (const key of Object.getOwnPropertySymbols(root))
  if (key.description === 'kResourceStore' || key.description === 'context_frame')
    Reflect.set(root, key, undefined);

/** Captures the caller's context. */
export function currentScope(): AsyncResource {
  return new AsyncResource('QuorateActor');
}

/** A context of no request, to be entered many times. */
export function newNeutralScope(): AsyncResource {
  return root.runInAsyncScope(currentScope);
}

/** Calls `run` in a context of no request. The context is a new one, because `run` may change it with `enterWith`. */
export function inNeutralScope<T>(run: () => T): T {
  return newNeutralScope().runInAsyncScope(run);
}
