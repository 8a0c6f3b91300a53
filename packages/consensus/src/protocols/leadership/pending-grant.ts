/**
 * A pending grant: a vote or promise that is on its way to the disk. Nobody has it before it is durable.
 *
 * Where a sync takes about as long as an election timeout, a node that stands for election while its grant is being
 * written would end every election before it is decided, its own or that of the candidate which it has just helped. So
 * nobody stands meanwhile. Once the grant is durable, the others get the time to write theirs, too.
 */

export interface PendingGrant {
  /** The mark of the write that holds it. */
  readonly mark: number;
  readonly sinceMs: number;
}

/**
 * How much longer than an election timeout to wait for the grants of others, after the own one took `tookMs`. Theirs may
 * have to wait for another write first, so it is twice as long; but one sync that hung counts for no more than the
 * longest timeout.
 */
export function timeForGrantsMs(tookMs: number, electionTimeoutMaxMs: number): number {
  return 2 * Math.min(tookMs, electionTimeoutMaxMs);
}
