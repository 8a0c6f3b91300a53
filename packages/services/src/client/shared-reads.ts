/**
 * Lets the calls of one client that wait for the same answer share one query. They get the same object, and must not change it.
 *
 * The query has the signal of one of these calls. Most queries are never shared, and a signal of their own would make each
 * of them noticeably more costly. If that call ends first, the query is sent again for the others.
 */
import type { Call, Step } from './call.ts';

type Read = (signal: AbortSignal) => Promise<unknown>;
type Waiting = Map<Step<unknown>, Call>;

export class SharedReads {
  readonly #queries = new Map<string, Waiting>();

  /** Joins the read in progress that has this key, or starts one. It is cancelled when its last call has ended. */
  async share(key: string, call: Call, read: Read): Promise<unknown> {
    const step = call.beginStep<unknown>();
    const waiting = this.#queries.get(key) ?? this.#ask(key, new Map(), call, read);
    waiting.set(step, call);
    try {
      return await step.promise;
    } finally {
      waiting.delete(step);
    }
  }

  #ask(key: string, waiting: Waiting, { signal }: Call, read: Read): Waiting {
    read(signal).then(
      (answer) => {
        this.#queries.delete(key);
        for (const step of waiting.keys()) step.resolve(answer);
      },
      (error: unknown) => {
        if (signal.aborted)
          for (const call of waiting.values())
            if (!call.isAborted) return void this.#ask(key, waiting, call, read);
        this.#queries.delete(key);
        for (const step of waiting.keys()) step.reject(error);
      },
    );
    this.#queries.set(key, waiting);
    return waiting;
  }
}
