/** The transactions and savepoints whose functions have led to the running code. */
import { AsyncLocalStorage, executionAsyncResource } from 'node:async_hooks';

type Scopes = readonly { readonly isOpen: boolean }[];

export const enclosing = new AsyncLocalStorage<Scopes>();

const usesHooks = Number.parseInt(process.versions.node, 10) < 24;
let trackers = 0;

/** With hooks, `enclosing` slows all promises, so it is on only until each caller has called the result. */
export function trackEnclosing(): () => void {
  if (trackers++ === 0) enclosing.run([], () => undefined);
  return () => {
    if (--trackers === 0) enclosing.disable();
  };
}

/** Sets the scopes for the rest of the calling async function, which must have awaited something while tracked. */
export function encloseCaller(scopes: Scopes): void {
  // Otherwise the hooks would store the scopes on a socket or timer that unrelated code shares.
  if (!usesHooks || executionAsyncResource() instanceof Promise) enclosing.enterWith(scopes);
}
