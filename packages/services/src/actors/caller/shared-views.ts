/** Lets all watchers of an actor wait for its next state with one query, and its followers read the next page with one. */
import type { Call } from '../../client/call.ts';
import { SharedReads } from '../../client/shared-reads.ts';
import type { ActorGroup, ActorView } from '../message.ts';

export class SharedViews extends SharedReads {
  readonly #group: ActorGroup;

  constructor(group: ActorGroup) {
    super();
    this.#group = group;
  }

  /** Waits until the actor has another revision, or the call ends. */
  next(id: string, revision: number, call: Call): Promise<ActorView> {
    return this.share(`${revision} ${id}`, call, (signal) =>
      this.#group.query(['get', id, revision], { wait: true, signal }),
    ) as Promise<ActorView>;
  }
}
