/** What a node knows of one key, and how two such states merge: dotted version vectors [DottedVersions]. Pure. */
import { type StoredValue, sizeOf } from '../format/value.ts';
import {
  compareDots,
  type Dot,
  includes,
  union,
  type VersionVector,
  vectorOf,
  without,
} from './version-vector.ts';

/** A value that nothing has replaced. Its time only orders the values of a read. */
export type Sibling = readonly [dot: Dot, timeMs: number, value: StoredValue];

/**
 * A write that is in `seen` and not among the siblings was replaced or deleted; without siblings the state is a
 * tombstone. Siblings are sorted, newest first. `unconfirmed` is the part of `seen` that is known only from the versions
 * of clients: a version can be forged, so these dots may belong to other keys.
 */
export type KeyState = readonly [
  seen: VersionVector,
  siblings: readonly Sibling[],
  unconfirmed: VersionVector,
];

const none: VersionVector = [];

export const neverWritten: KeyState = [none, [], none];

/** A put is a state of its own, so merging it twice, or at two nodes, is the same as once. */
export function putOf(replaced: VersionVector, sibling: Sibling): KeyState {
  return [union(replaced, vectorOf([sibling[0]])), [sibling], replaced];
}

export function deleteOf(replaced: VersionVector): KeyState {
  return [replaced, [], replaced];
}

/** The dots whose puts have reached a node. */
export function confirmedOf([seen, , unconfirmed]: KeyState): VersionVector {
  return unconfirmed.length === 0 ? seen : without(seen, unconfirmed);
}

/** A value stays unless one side has seen it and no longer has it. Commutative, associative and idempotent. */
export function merge(state: KeyState, otherState: KeyState): KeyState {
  const [seen, siblings, unconfirmed] = state;
  const [otherSeen, others, otherUnconfirmed] = otherState;
  const kept = siblings.filter(
    ([dot]) => !includes(otherSeen, dot) || others.some(([other]) => compareDots(dot, other) === 0),
  );
  const added = others.filter(([dot]) => !includes(seen, dot));
  const open = union(
    without(unconfirmed, confirmedOf(otherState)),
    without(otherUnconfirmed, confirmedOf(state)),
  );
  // Nearly all states have no unconfirmed dots, and sharing the empty vector saves memory.
  return [union(seen, otherSeen), [...kept, ...added].sort(newestFirst), open.length === 0 ? none : open];
}

/**
 * The part of a state for a node that has confirmed `known`: the newest values that are new to it, until `bytesMax` is
 * reached. The other values are left out of the vector too, or they would count as replaced.
 */
export function partOf(
  [seen, siblings, unconfirmed]: KeyState,
  known: VersionVector,
  bytesMax: number,
): { readonly part: KeyState; readonly isComplete: boolean } {
  const sent: Sibling[] = [];
  const omitted: Dot[] = [];
  let bytes = 0;
  let isComplete = true;
  for (const sibling of siblings) {
    const [dot, , value] = sibling;
    if (includes(known, dot)) omitted.push(dot);
    else if (bytes < bytesMax) {
      sent.push(sibling);
      bytes += sizeOf(value);
    } else {
      omitted.push(dot);
      isComplete = false;
    }
  }
  return { part: [without(seen, vectorOf(omitted)), sent, unconfirmed], isComplete };
}

export function bytesOf(siblings: readonly Sibling[]): number {
  return siblings.reduce((sum, [, , value]) => sum + sizeOf(value), 0);
}

function newestFirst([dot, timeMs]: Sibling, [otherDot, otherTimeMs]: Sibling): number {
  return otherTimeMs - timeMs || compareDots(otherDot, dot);
}
