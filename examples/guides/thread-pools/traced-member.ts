/** The member of the pool that gets its callers' context in docs/guides/thread-pools.md. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { defineActor, methods } from 'quorate/core';

export const trace = new AsyncLocalStorage<string | undefined>();

const receive = methods({ traceId: () => trace.getStore() });
export type Call = Parameters<typeof receive>[0];

export default defineActor(() => ({
  receive: ([store, call]: [string | undefined, Call]) => trace.run(store, receive, call),
}));
