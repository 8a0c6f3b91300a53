/** Version vectors that may have gaps: exact sets of writes. Pure. */

/** Names one put. No two puts share a dot, even if their keys differ; `writer.ts` assigns them. */
export type Dot = readonly [writer: string, counter: number];

/** The dots of a writer from `first` to `last`, both included. */
export type DotRange = readonly [writer: string, first: number, last: number];

/** Sorted ranges that neither overlap nor touch, so equal sets are equal arrays. Without gaps, one for each writer. */
export type VersionVector = readonly DotRange[];

export function includes(vector: VersionVector, [writer, counter]: Dot): boolean {
  const range = vector[firstReaching(vector, writer, counter)];
  return range?.[0] === writer && range[1] <= counter;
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

export function without(vector: VersionVector, removed: VersionVector): VersionVector {
  const rest: DotRange[] = [];
  for (const [writer, first, last] of vector) {
    let next = first;
    for (let at = firstReaching(removed, writer, first); next <= last; at++) {
      const range = removed[at];
      if (range?.[0] !== writer || range[1] > last) break;
      if (range[1] > next) rest.push([writer, next, range[1] - 1]);
      next = range[2] + 1;
    }
    if (next <= last) rest.push([writer, next, last]);
  }
  return rest;
}

export function vectorOf(dots: readonly Dot[]): VersionVector {
  return union(
    dots.map(([writer, counter]) => [writer, counter, counter]),
    [],
  );
}

/** The index of the first range that does not end before this dot. */
function firstReaching(vector: VersionVector, writer: string, counter: number): number {
  let [low, high] = [0, vector.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const range = vector[middle];
    if (range !== undefined && (range[0] === writer ? range[2] < counter : range[0] < writer))
      low = middle + 1;
    else high = middle;
  }
  return low;
}

export function compareDots(one: Dot | DotRange, other: Dot | DotRange): number {
  if (one[0] === other[0]) return one[1] - other[1];
  return one[0] < other[0] ? -1 : 1;
}
