/** Judges what the callers of the audit have seen by what the actors hold at its end. */

export interface Tally {
  readonly tokens: readonly number[];
  readonly waiting: readonly number[];
  readonly passed: readonly number[];
}

export interface Operation {
  readonly kind: 'add' | 'read';
  readonly outcome: 'acknowledged' | 'refused' | 'unknown';
  /** The token that it has added, or the last one that it has read. */
  readonly token: number | undefined;
  /** Of the list, as its answer has shown it. */
  readonly length?: number;
  readonly beganAtMs: number;
  readonly endedAtMs: number;
}

/** The list of a tally, after all timers have run, is the only order that its calls can have had. */
export function violationsOf(history: readonly Operation[], { tokens, waiting, passed }: Tally): string[] {
  const violations: string[] = [];
  if (new Set(tokens).size < tokens.length) violations.push('a call has counted twice');
  if (waiting.length > 0 || passed.join() !== tokens.join())
    violations.push('a timer has not run exactly once');
  const placed: [place: number, Operation][] = [];
  for (const one of history) {
    const { kind, outcome, token, length } = one;
    const place = tokens.indexOf(token as number) + 1;
    if (outcome === 'acknowledged' && place !== length)
      violations.push(
        `the ${kind} of ${token} was acknowledged at ${length}, but ${place ? `is at ${place}` : 'is lost'}`,
      );
    else if (outcome === 'refused' && place > 0) violations.push(`the refused call ${token} has counted`);
    else if (outcome === 'acknowledged' || place > 0)
      placed.push([kind === 'add' ? place : place + 0.5, one]);
  }
  let latestBeginMs = 0;
  placed.sort((one, other) => one[0] - other[0] || one[1].beganAtMs - other[1].beganAtMs);
  for (const [, { kind, token, outcome, beganAtMs, endedAtMs }] of placed) {
    if (outcome === 'acknowledged' && endedAtMs < latestBeginMs)
      violations.push(`not linearizable: the ${kind} of ${token} ended before an earlier operation began`);
    latestBeginMs = Math.max(latestBeginMs, beganAtMs);
  }
  return violations;
}

/** The answer of a query for the tallies of one generation, by the lengths of their lists. */
export interface Page {
  readonly tallies: readonly { readonly id: string; readonly length: number; readonly token: number }[];
  readonly count: number;
}

/** Lists only grow. @param pages in the order in which they were read */
export function wrongPages(pages: readonly Page[]): string[] {
  return pages.flatMap(({ tallies, count }, at) => {
    const shown = tallies.map(({ id, length }) => `${id}: ${length}`).join(', ');
    const sorted = tallies.toSorted(
      (one, other) => one.length - other.length || (one.id < other.id ? -1 : 1),
    );
    if (sorted.some((one, place) => one !== tallies[place])) return `the page [${shown}] is out of order`;
    if (count !== tallies.length || count !== new Set(tallies.map(({ id }) => id)).size)
      return `the page [${shown}] has the count ${count}`;
    const hasGrown = pages[at - 1]?.tallies.every((former) =>
      tallies.some(({ id, length }) => id === former.id && length >= former.length),
    );
    return hasGrown === false ? `the page [${shown}] is from no moment after the one before it` : [];
  });
}

/**
 * For each tally, the tokens in the journal. For each order, its steps, its lines in the journals, and its parcels. For each
 * trip, its steps and undos, its status, and its line in the journal.
 */
export type Trails = ReadonlyMap<string, readonly (string | number)[]>;

export const trailOfFate = {
  'sold out': ['placed', 'sold out'],
  declined: ['placed', 'reserved', 'declined', 'reserve', 'release'],
  undeliverable: ['placed', 'reserved', 'charged', 'undeliverable', 'reserve', 'release', 'charge', 'refund'],
  shipped: ['placed', 'reserved', 'charged', 'shipped', 'reserve', 'charge', 'parcel'],
} as const;

export const trailOfLodging = {
  hotel: ['book flight', 'book hotel', 'completed', 'pay'],
  castle: ['book flight', 'book castle', 'unbook castle', 'unbook flight', 'failed'],
} as const;

/** What the calls of an actor have to leave behind: all of the trail, none of it, or with an unknown outcome either. */
export interface Cause {
  readonly outcome: Operation['outcome'];
  readonly trail: readonly (string | number)[];
}

export function wrongTrails(causes: ReadonlyMap<string, Cause>, trails: Trails): string[] {
  return [...causes].flatMap(([id, { outcome, trail }]) => {
    const found = trails.get(id) ?? [];
    const hasCounted = outcome === 'unknown' ? found.length > 0 : outcome === 'acknowledged';
    const wanted = hasCounted ? trail : [];
    return found.join() === wanted.join()
      ? []
      : `${id}: its messages and jobs have left [${found}] instead of [${wanted}]`;
  });
}
