/**
 * What a node and its task thread share about a series of tasks. The thread claims each task in shared memory before it
 * begins it, so the node can take back the rest at any moment, even from a thread that is blocked or has died.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Outcome } from '../../format/job-messages.ts';
import type { StoredValue } from '../../format/value.ts';

export interface ThreadAnswer {
  readonly outcome: Outcome;
  /** The last, which may not have been sent. */
  readonly progress: StoredValue | undefined;
}

/** The thread's end. */
export interface SeriesLink {
  /** How many tasks have begun, or -1 after the cut. */
  readonly begun: Int32Array;
  readonly port: MessagePort;
}

/** The answer is sent before the claim, so the node has the answers of all tasks before the one that began last. */
export function mayBeginAfter({ begun, port }: SeriesLink, at: number, answer: ThreadAnswer): boolean {
  port.postMessage(answer);
  return Atomics.compareExchange(begun, 0, at + 1, at + 2) === at + 1;
}

export class Series {
  readonly link: SeriesLink;
  readonly #port: MessagePort;

  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    this.link = { begun: new Int32Array(new SharedArrayBuffer(4)).fill(1), port: port2 };
  }

  /** @returns the answers of the tasks before the one that began last */
  cut(): ThreadAnswer[] {
    const length = Atomics.exchange(this.link.begun, 0, -1) - 1;
    return Array.from({ length }, () => receiveMessageOnPort(this.#port)?.message as ThreadAnswer);
  }

  /** Only after the thread has answered, because this closes both ends, and the order may still be waiting for a thread. */
  close(): void {
    this.#port.close();
  }
}
