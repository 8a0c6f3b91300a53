import type { LogIndex } from '../../src/protocols/protocol.ts';
import type { OwnRead, PendingReads } from '../../src/replica/reads.ts';

export function dueReads(reads: PendingReads, appliedIndex: LogIndex): OwnRead[] {
  const due: OwnRead[] = [];
  reads.serveDue(appliedIndex, (read) => due.push(read) > 0);
  return due;
}
