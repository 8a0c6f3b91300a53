/** Bounds what the commands of one log entry hold in memory together, since nothing is saved or sent before its end. */

import { pageBytes } from '@quorate/consensus/state/pages/page-store';
import { valueDepthMax } from '@quorate/core/internal';
import { entryLimits, limitExceeded } from './engine/limits.ts';
import { blobOverheadBytes } from './engine/values.ts';

export class EntryBudget {
  readonly pages = new Set<number>();
  resultBytes = 0;

  written(page: number): void {
    // The first page has a counter, which SQLite raises only in the first commit of a connection.
    if (page > 0) this.pages.add(page);
  }

  /** Runs a command within its transaction, so that it is undone if this throws. @throws SqlError */
  admit<T>(command: () => T): T {
    if (this.pages.size * pageBytes > entryLimits.changedBytes) throw limitExceeded('concurrency');
    const result = command();
    const bytes = bytesOf(result, 0);
    if (bytes <= entryLimits.smallResultBytes) return result;
    if (bytes > entryLimits.resultBytes) throw limitExceeded('result');
    if (this.resultBytes + bytes > entryLimits.resultBytes) throw limitExceeded('concurrency');
    this.resultBytes += bytes;
    return result;
  }
}

/** Counts like `bytesOfRow`, and stops beyond the limit. */
function bytesOf(value: unknown, depth: number): number {
  if (typeof value === 'string') return 16 + Buffer.byteLength(value);
  if (typeof value !== 'object' || value === null || depth > valueDepthMax) return 16;
  if (ArrayBuffer.isView(value)) return 16 + blobOverheadBytes + value.byteLength;
  let bytes = 16;
  const isList = Array.isArray(value) || value instanceof Map || value instanceof Set;
  for (const item of isList ? value : Object.values(value)) {
    bytes += bytesOf(item, depth + 1);
    if (bytes > entryLimits.resultBytes) break;
  }
  return bytes;
}
