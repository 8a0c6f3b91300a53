/** Lets the calls of one client that wait for the same answer share one query. They get the same object, and must not change it. */
import type { Call, Step } from './call.ts';

type Read = (signal: AbortSignal) => Promise<unknown>;

interface SharedQuery {
  readonly waiting: Set<Step<unknown>>;
  readonly aborting: AbortController;
}

export class SharedReads {
  readonly #queries = new Map<string, SharedQuery>();

  /** Joins the read in progress that has this key, or starts one. It is cancelled when its last call has ended. */
  async share(key: string, call: Call, read: Read): Promise<unknown> {
    const step = call.beginStep<unknown>();
    const query = this.#queries.get(key) ?? this.#ask(key, read);
    query.waiting.add(step);
    try {
      return await step.promise;
    } catch (error) {
      query.waiting.delete(step);
      // Without a reason, Node would create an exception with a stack trace for each watch that ends.
      if (query.waiting.size === 0 && this.#forget(key, query)) query.aborting.abort(error);
      throw error;
    }
  }

  #ask(key: string, read: Read): SharedQuery {
    const query: SharedQuery = { waiting: new Set(), aborting: new AbortController() };
    read(query.aborting.signal).then(
      (answer) => {
        this.#forget(key, query);
        for (const step of query.waiting) step.resolve(answer);
      },
      (error: unknown) => {
        this.#forget(key, query);
        for (const step of query.waiting) step.reject(error);
      },
    );
    this.#queries.set(key, query);
    return query;
  }

  #forget(key: string, query: SharedQuery): boolean {
    return this.#queries.get(key) === query && this.#queries.delete(key);
  }
}
