/** Types for a comlink module whose own types NodeNext resolution does not find. */
declare module 'comlink/dist/umd/node-adapter.js' {
  import type { MessagePort, Worker } from 'node:worker_threads';
  import type { Endpoint } from 'comlink';

  export default function nodeEndpoint(port: MessagePort | Worker): Endpoint;
}
