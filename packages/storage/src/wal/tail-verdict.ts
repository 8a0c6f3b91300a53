/**
 * The decision table of recovery: what it means when the frames of a segment end at some place.
 *
 * A crash can only lose what was not synced, and what is lost reads as zeroes, because the segment was filled with them
 * before. Any other damage has another cause and must not be cut off, because the data may have been acknowledged.
 */

/** What is known about the first position in a log that has no complete commit. */
export interface TailEvidence {
  /** Whether this position is known to have been synced, from a later commit, a later segment or the header. */
  readonly isKnownSynced: boolean;
  /** Whether there are only zeroes from here to the end of the file. */
  readonly isZeroToEnd: boolean;
  /** Whether the next frame lacks a whole sector, or its end and everything after it, as after an interrupted write. */
  readonly isExplainedByZeroes: boolean;
}

/**
 * `end`: the log ends here. `torn`: an interrupted commit, which must be removed. `rot`: corruption, which must be
 * reported.
 */
export type TailVerdict = 'end' | 'torn' | 'rot';

/** Decides whether the tail of a log is its regular end, a torn write or corruption. See `docs/internals/formats.md`. */
export function judgeTail(evidence: TailEvidence): TailVerdict {
  if (evidence.isKnownSynced) return 'rot';
  if (evidence.isZeroToEnd) return 'end';
  return evidence.isExplainedByZeroes ? 'torn' : 'rot';
}
