/** Lets an actor in a node's worker open that node to other processes, although an actor cannot reach its runtime. */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import { invariant } from '../errors/invariant.ts';

/** A loader may give the actor's module another copy of this one, so the runtime is kept on the thread's global object. */
const runtimeKey = Symbol.for('quorate.threadRuntime');
const thread = globalThis as { [runtimeKey]?: NodeRuntime };

export function setThreadRuntime(runtime: NodeRuntime): void {
  thread[runtimeKey] = runtime;
}

/** The runtime of the node in whose thread this is called. */
export function threadRuntime(): NodeRuntime {
  const runtime = thread[runtimeKey];
  invariant(runtime !== undefined, 'the caller runs in the thread of a node');
  return runtime;
}
