/** The thread with a counter behind each bare port. */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { type Numbered, newCounter } from './counter.ts';

/** A tell, an ask, or the port for a new counter. */
type Request = Numbered | (Numbered & { readonly id: number }) | { readonly port: MessagePort };

export interface Answer {
  readonly id: number;
  readonly count: number;
}

function serve(port: MessagePort): void {
  const count = newCounter();
  port.on('message', (request: Request) => {
    if ('port' in request) serve(request.port);
    else if ('id' in request) port.postMessage({ id: request.id, count: count(request) } satisfies Answer);
    else count(request);
  });
}

serve(parentPort as MessagePort);
