/** The thread that exposes counters through comlink. */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { expose, proxy } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { newCounter } from './counter.ts';

const exposed = { count: newCounter(), spawn: () => proxy(newCounter()) };
export type Exposed = typeof exposed;

expose(exposed, nodeEndpoint(parentPort as MessagePort));
