/** Answers a query by looking at every actor. It shares no code with the indexes. */
import type { Release, State } from './releases.ts';

export interface Stored {
  readonly state: State;
  /** How many migrations it has had. */
  readonly applied: number;
}

export type Actors = ReadonlyMap<string, Stored>;

/** The values of an index's fields, and then the id. */
export type Key = readonly unknown[];

export interface Range {
  readonly prefix: readonly unknown[];
  readonly from?: number;
  readonly to?: number;
  readonly reverse: boolean;
  readonly limit: number;
  readonly countUpTo?: number;
}

export interface Question {
  readonly release: Release;
  readonly index: string;
  readonly range: Range;
  readonly after?: { readonly cursor: string; readonly key: Key };
}

export interface Answer {
  readonly actors: readonly (readonly [id: string, state: State | 'unreadable'])[];
  readonly hasNext: boolean;
  readonly count: number | undefined;
}

/** @returns undefined if a migration that would have created an indexed field fails, so that there is no answer */
export function scan(
  actors: Actors,
  question: Question,
): { answer: Answer; last: Key | undefined } | undefined {
  const { release, index, range, after } = question;
  const entries: [Key, Answer['actors'][number]][] = [];
  for (const [id, stored] of actors) {
    const state = migrated(stored, release);
    if (isBroken(stored) && index === 'byTeam') return undefined;
    const values = state === 'unreadable' ? { ...release.state, ...stored.state } : state;
    let keys: Key[] = [[]];
    for (const field of release.indexes[index] ?? [])
      keys = keys.flatMap((key) =>
        [...new Set([values[field]].flat())].map((item) => [...key, item ?? null]),
      );
    for (const key of keys)
      if (isIn(key, range))
        entries.push([
          [...key, id],
          [id, state],
        ]);
  }
  const sign = range.reverse ? -1 : 1;
  const rest = entries
    .filter(([key]) => after === undefined || sign * compare(key, after.key) > 0)
    .sort(([one], [other]) => sign * compare(one, other));
  const page = rest.slice(0, range.limit);
  const answer = {
    actors: page.map(([, actor]) => actor),
    hasNext: page.length > 0 && rest.length > page.length,
    count: range.countUpTo === undefined ? undefined : Math.min(range.countUpTo, entries.length),
  };
  return { answer, last: page.at(-1)?.[0] };
}

export function isBroken({ state, applied }: Stored): boolean {
  return applied === 0 && state['note'] === null;
}

function migrated(stored: Stored, { state: initial, migrations }: Release): State | 'unreadable' {
  if (stored.applied > migrations.length || (isBroken(stored) && migrations.length > 0)) return 'unreadable';
  return migrations
    .slice(stored.applied)
    .reduce((state, step) => step(state), { ...initial, ...stored.state });
}

function isIn(key: Key, { prefix, from, to }: Range): boolean {
  if (prefix.some((value, at) => key[at] !== value)) return false;
  if (from === undefined && to === undefined) return true;
  const value = key[prefix.length];
  return typeof value === 'number' && value >= (from ?? value) && (to === undefined || value < to);
}

function compare(one: Key, other: Key): number {
  const at = one.findIndex((value, place) => value !== other[place]);
  if (at < 0) return 0;
  const rankOf = (value: unknown): number => ['object', 'number', 'string'].indexOf(typeof value);
  return rankOf(one[at]) - rankOf(other[at]) || ((one[at] as string) < (other[at] as string) ? -1 : 1);
}
