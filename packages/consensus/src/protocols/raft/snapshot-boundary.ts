/**
 * Messages about entries that a snapshot has replaced. [Raft §7, fig. 13]
 *
 * Everything in a snapshot is committed, so it is in the log of every later leader [Raft §5.4]. Its entries are
 * forgotten and cannot be compared any more, and need not be: they count as equal. Otherwise an append that is
 * merely late would be rejected, or committed entries would be written again.
 */
import type { Entry } from '../protocol.ts';
import type { LogPosition, RaftLog } from './log.ts';

/** Whether what follows `prev` joins this log: at or below the snapshot everything is equal. [Raft §5.3] */
export function joinsLog(log: RaftLog, prev: LogPosition): boolean {
  return prev.index <= log.snapshot.index || log.matches(prev);
}

/** Whether the log lacks this entry, or has another one in its place. [Raft §5.3] */
export function isNewEntry(log: RaftLog, { index, reign: term }: Pick<Entry, 'index' | 'reign'>): boolean {
  return index > log.snapshot.index && !log.matches({ index, term });
}

/**
 * Whether a received snapshot replaces the whole log. If the log contains the snapshot's last entry, the entries
 * after it stay, since they may have been acknowledged; otherwise the log differs from the leader's. [Raft fig. 13,
 * 6 and 7]
 */
export function replacesLog(log: RaftLog, last: LogPosition): boolean {
  return !log.matches(last);
}
