/** The actors after each committed change, as the replicas store them. A *moment* is a position in this list. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { QueryPage } from '../../../../src/actors/indexes/query-options.ts';
import { unpackState } from '../../../../src/actors/packed-state.ts';
import { migrationsOf } from '../../../../src/actors/replicated/actor-table.ts';
import { GroupState } from '../../../../src/actors/replicated/group-state.ts';
import { replace } from '../../../replace.ts';
import type { State } from './releases.ts';
import { type Actors, type Answer, isBroken, type Key, type Question, scan } from './scan.ts';

export class Timeline implements Disposable {
  readonly #moments: Actors[] = [new Map()];
  readonly #recording: Disposable;
  #revision = 0;

  constructor() {
    const note = (group: GroupState, id: string): void => this.#note(group, id);
    this.#recording = replace(
      GroupState.prototype,
      'put',
      (put) =>
        function (this: GroupState, ...given) {
          put.apply(this, given);
          note(this, given[0]);
        },
    );
  }

  /** The latest moment that any replica has reached. */
  get now(): number {
    return this.#moments.length - 1;
  }

  /**
   * The first moment from `since` on at which a scan gives this page. With the `now` of a query's beginning, that is
   * linearizability: whatever an earlier call or query has shown, some replica had applied by then.
   */
  find(question: Question, page: QueryPage<unknown>, since: number): [number, Key | undefined] | undefined {
    const answer = answerOf(page);
    for (const [at, actors] of this.#moments.slice(since).entries()) {
      const scanned = scan(actors, question);
      if (isDeepStrictEqual(scanned?.answer, answer)) return [since + at, scanned?.last];
    }
    return undefined;
  }

  wasBroken(id: string, since: number): boolean {
    return this.#moments.slice(since).some((actors) => {
      const actor = actors.get(id);
      return actor !== undefined && isBroken(actor);
    });
  }

  describe(question: Question, page: QueryPage<unknown> | undefined): string {
    const scanned = scan(this.#moments[this.now] as Actors, question)?.answer;
    return inspect({ question, answer: page && answerOf(page), scanned }, { depth: 6, breakLength: 160 });
  }

  [Symbol.dispose](): void {
    this.#recording[Symbol.dispose]();
  }

  /** The replica that applies a change first reports it. */
  #note({ actors }: GroupState, id: string): void {
    if (actors.lastRevision <= this.#revision) return;
    this.#revision = actors.lastRevision;
    const [next, actor] = [new Map(this.#moments.at(-1)), actors.get(id)];
    if (actor === undefined) next.delete(id);
    else next.set(id, { state: unpackState(actor.state) as State, applied: migrationsOf(actor) });
    this.#moments.push(next);
  }
}

function answerOf({ actors, next, count }: QueryPage<unknown>): Answer {
  const stateOf = (actor: { readonly state: unknown }): State | 'unreadable' => {
    try {
      return actor.state as State;
    } catch {
      return 'unreadable';
    }
  };
  return { actors: actors.map((actor) => [actor.id, stateOf(actor)]), hasNext: next !== undefined, count };
}
