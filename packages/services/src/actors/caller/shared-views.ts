/** Lets all watchers of an actor wait for its next state with one query, and its followers read the next page with one. */
import type { Call, Step } from '../../client/call.ts';
import type { ActorGroup, ActorView } from '../message.ts';

type Read = (signal: AbortSignal) => Promise<unknown>;

interface SharedQuery {
  readonly watchers: Set<Step<unknown>>;
  readonly aborting: AbortController;
}

export class SharedViews {
  readonly #group: ActorGroup;
  readonly #queries = new Map<string, SharedQuery>();

  constructor(group: ActorGroup) {
    this.#group = group;
  }

  /** Waits until the actor has another revision, or the call ends. */
  next(id: string, revision: number, call: Call): Promise<ActorView> {
    return this.share(`${revision} ${id}`, call, (signal) =>
      this.#group.query(['get', id, revision, true], { wait: true, signal }),
    ) as Promise<ActorView>;
  }

  /** Joins the read in progress that has this key, or starts one. It is cancelled when its last call has ended. */
  async share(key: string, call: Call, read: Read): Promise<unknown> {
    const step = call.beginStep<unknown>();
    const query = this.#queries.get(key) ?? this.#ask(key, read);
    query.watchers.add(step);
    try {
      return await step.promise;
    } finally {
      query.watchers.delete(step);
      if (query.watchers.size === 0 && this.#forget(key, query)) query.aborting.abort();
    }
  }

  #ask(key: string, read: Read): SharedQuery {
    const query: SharedQuery = { watchers: new Set(), aborting: new AbortController() };
    this.#queries.set(key, query);
    read(query.aborting.signal)
      .finally(() => this.#forget(key, query))
      .then(
        (answer) => {
          for (const step of query.watchers) step.resolve(answer);
        },
        (error: unknown) => {
          for (const step of query.watchers) step.reject(error);
        },
      );
    return query;
  }

  #forget(key: string, query: SharedQuery): boolean {
    return this.#queries.get(key) === query && this.#queries.delete(key);
  }
}
