/**
 * A promise of a workflow that rejects before the code awaits it would end the process, and every replay would do so
 * again. So the promises that the workflow's code creates count as handled. Those of the app are left alone.
 *
 * Marking only the promises of the flow would not do, because each async function of the workflow has one of its own.
 */
import { promiseHooks } from 'node:v8';

const { then } = Promise.prototype;
const owned = new WeakSet<object>();
const ignore = (): void => undefined;
let users = 0;
let isInside = false;
let stopHooks: () => void = ignore;

const hooks = {
  init(promise: Promise<unknown>): void {
    if (!isInside) return;
    owned.add(promise);
    // The constructor of a subclass has not run yet, and `then` would call it again.
    if (Object.getPrototypeOf(promise) !== Promise.prototype) return;
    isInside = false;
    then.call(promise, undefined, ignore);
    isInside = true;
  },
  before(promise: Promise<unknown>): void {
    isInside = owned.has(promise);
  },
  after(): void {
    isInside = false;
  },
};

/** Runs `begin` and whatever continues it until `drain` resolves. The hooks exist only for that time. */
export async function guarded(begin: () => void, drain: () => Promise<void>): Promise<void> {
  if (users++ === 0) stopHooks = promiseHooks.createHook(hooks) as () => void;
  isInside = true;
  try {
    begin();
  } finally {
    isInside = false;
    await drain();
    if (--users === 0) stopHooks();
  }
}
