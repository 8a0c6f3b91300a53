/** The log in memory: the position of a snapshot, and the entries after it. */
import type { Entry, LogIndex, PageLimits, Reign } from 'quorate';

/** Identifies an entry. Two logs that share a position are identical up to it. */
export interface Position {
  readonly index: LogIndex;
  readonly reign: Reign;
}

export interface Log {
  snapshot: Position;
  /** The entries after the snapshot, without a gap. */
  entries: Entry[];
}

export function lastPosition({ entries, snapshot }: Log): Position {
  const { index, reign } = entries.at(-1) ?? snapshot;
  return { index, reign };
}

export function lastIndex({ entries, snapshot }: Log): LogIndex {
  return (snapshot.index + entries.length) as LogIndex;
}

/** Returns undefined for an index before the snapshot or after the end of the log. */
export function reignAt({ entries, snapshot }: Log, index: LogIndex): Reign | undefined {
  return index === snapshot.index ? snapshot.reign : entries[index - snapshot.index - 1]?.reign;
}

/** Returns as many entries of the range as the limits allow, and at least one if the range has any. */
export function entriesFrom(
  { entries, snapshot }: Log,
  range: { readonly from: number; readonly to: number },
  limits: PageLimits,
): Entry[] {
  const found: Entry[] = [];
  let bytes = 0;
  for (let index = range.from; index <= range.to && found.length < limits.entriesMax; index++) {
    const entry = entries[index - snapshot.index - 1];
    if (entry === undefined) break;
    bytes += entry.payload.byteLength;
    if (found.length > 0 && bytes > limits.bytesMax) break;
    found.push(entry);
  }
  return found;
}

/** Discards the entries that `snapshot` covers. */
export function compact(log: Log, snapshot: Position): void {
  log.entries = log.entries.slice(snapshot.index - log.snapshot.index);
  log.snapshot = snapshot;
}
