/** Version vectors that may have gaps: exact sets of the writes of one key. Pure. */

/** Names one write of a key. A writer is a node from its start to its end; it counts for each key from 1. */
export type Dot = readonly [writer: string, counter: number];

/** The dots of a writer from `first` to `last`, both included. */
export type DotRange = readonly [writer: string, first: number, last: number];

/** Sorted ranges that neither overlap nor touch, so equal sets are equal arrays. Without gaps, one for each writer. */
export type VersionVector = readonly DotRange[];

export function includes(vector: VersionVector, [writer, counter]: Dot): boolean {
  return vector.some(([own, first, last]) => own === writer && first <= counter && counter <= last);
}

/** The ranges may come in any order. */
export function union(some: readonly DotRange[], others: readonly DotRange[]): VersionVector {
  const joined: DotRange[] = [];
  for (const range of [...some, ...others].sort(compareDots)) {
    const [writer, first, last] = range;
    const previous = joined.at(-1);
    if (previous?.[0] !== writer || previous[2] + 1 < first) joined.push(range);
    else if (previous[2] < last) joined[joined.length - 1] = [writer, previous[1], last];
  }
  return joined;
}

export function without(vector: VersionVector, dots: readonly Dot[]): VersionVector {
  const sorted = dots.toSorted(compareDots);
  const rest: DotRange[] = [];
  for (const [writer, first, last] of vector) {
    let next = first;
    for (const [own, counter] of sorted) {
      if (own !== writer || counter < next || counter > last) continue;
      if (counter > next) rest.push([writer, next, counter - 1]);
      next = counter + 1;
    }
    if (next <= last) rest.push([writer, next, last]);
  }
  return rest;
}

export function compareDots(one: Dot | DotRange, other: Dot | DotRange): number {
  if (one[0] === other[0]) return one[1] - other[1];
  return one[0] < other[0] ? -1 : 1;
}
