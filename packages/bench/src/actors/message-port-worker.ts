/** The thread with a counter behind each bare port. */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { newCounter } from './counter.ts';
import type { Answer, Request } from './message-port.ts';

function serve(port: MessagePort): void {
  const count = newCounter();
  port.on('message', (request: Request) => {
    if ('port' in request) serve(request.port);
    else if ('id' in request) port.postMessage({ id: request.id, count: count(request) } satisfies Answer);
    else count(request);
  });
}

serve(parentPort as MessagePort);
