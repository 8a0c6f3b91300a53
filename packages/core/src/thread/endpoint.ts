/** comlink over the ports of Node, whose events differ from a browser's. */
/// <reference path="./comlink-node-adapter.d.ts" />
import type { MessagePort, Worker } from 'node:worker_threads';
import { expose, type Remote, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/umd/node-adapter.js';

export function exposeOn(port: MessagePort, value: object): void {
  expose(value, nodeEndpoint(port));
}

export function remoteOn<T>(port: MessagePort | Worker): Remote<T> {
  return wrap<T>(nodeEndpoint(port));
}
