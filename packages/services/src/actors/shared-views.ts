/** Lets all watchers of an actor wait for its next state with one query. */
import type { Call, Step } from '../client/call.ts';
import type { ActorGroup, ActorView } from './message.ts';

interface SharedQuery {
  readonly watchers: Set<Step<ActorView>>;
  readonly aborting: AbortController;
}

export class SharedViews {
  readonly #group: ActorGroup;
  readonly #queries = new Map<string, SharedQuery>();

  constructor(group: ActorGroup) {
    this.#group = group;
  }

  /** Waits until the actor has another revision, or the call ends. */
  async next(id: string, revision: number, call: Call): Promise<ActorView> {
    const step = call.beginStep<ActorView>();
    const key = `${revision} ${id}`;
    const query = this.#queries.get(key) ?? this.#ask(key, id, revision);
    query.watchers.add(step);
    try {
      return await step.promise;
    } finally {
      query.watchers.delete(step);
      if (query.watchers.size === 0 && this.#forget(key, query)) query.aborting.abort();
    }
  }

  #ask(key: string, id: string, revision: number): SharedQuery {
    const query: SharedQuery = { watchers: new Set(), aborting: new AbortController() };
    this.#queries.set(key, query);
    this.#group
      .query(['get', id, revision, true], { wait: true, signal: query.aborting.signal })
      .finally(() => this.#forget(key, query))
      .then(
        (view) => {
          for (const step of query.watchers) step.resolve(view as ActorView);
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
