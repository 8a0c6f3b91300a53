/**
 * Follows a workflow's code through its promises, microtasks and ticks, to tell which scope it is in.
 *
 * A promise of a workflow that rejects before the code awaits it would end the process, and every replay would do so again.
 * So the promises that this code creates also count as handled. Those of the app are left alone.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import type { Scope } from './scope.ts';

const scopes = new AsyncLocalStorage<Scope | undefined>();
const { then } = Promise.prototype;
const ignore = (): void => undefined;
let users = 0;
let isMarking = false;
let stopHook: () => void = ignore;

function markAsHandled(promise: Promise<unknown>): void {
  if (isMarking || scopes.getStore() === undefined) return;
  // The constructor of a subclass has not run yet, and `then` would call it again.
  if (Object.getPrototypeOf(promise) !== Promise.prototype) return;
  isMarking = true;
  then.call(promise, undefined, ignore);
  isMarking = false;
}

export function ambientScope(): Scope | undefined {
  return scopes.getStore();
}

/** @param scope undefined for code that is no workflow's */
export function within<Result>(scope: Scope | undefined, run: () => Result): Result {
  return scopes.getStore() === scope ? run() : scopes.run(scope, run);
}

/** Runs `begin` and whatever continues it until `drain` resolves. The hook and the storage are active only for that time. */
export async function guarded(scope: Scope, begin: () => void, drain: () => Promise<void>): Promise<void> {
  if (users++ === 0) stopHook = promiseHooks.onInit(markAsHandled) as () => void;
  try {
    scopes.run(scope, begin);
  } finally {
    await drain();
    if (--users === 0) {
      stopHook();
      // Before Node 24, an enabled storage slows every promise of the app. The promises that wait keep their scopes.
      scopes.disable();
    }
  }
}
