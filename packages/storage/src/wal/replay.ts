/**
 * Replay: turns the records of the log into the entries that the node held.
 *
 * The snapshots are known by then, so only wanted entries are kept in memory.
 */
import { assertNever } from '@quorate/core';
import type { LogEntry, LogRecord } from './record.ts';

interface LogName {
  readonly group: number;
  readonly epoch: number;
}

export class Replay {
  /** By group and epoch. */
  readonly #logs = new Map<number, Map<number, EntryList>>();
  readonly #payloads = new PayloadMemory();

  /** Keeps the entries of this log above `index`. */
  want(log: LogName, index: number): void {
    const epochs = this.#logs.get(log.group) ?? new Map<number, EntryList>();
    this.#logs.set(log.group, epochs.set(log.epoch, new EntryList(index)));
  }

  /** From the next record on, also keeps the entries between `index` and the index of `want`. */
  alsoWant({ group, epoch }: LogName, index: number): void {
    const log = this.#logs.get(group)?.get(epoch);
    if (log !== undefined) log.above = Math.min(log.neededAbove, index);
  }

  /** Copies what it keeps of the record. */
  apply(record: LogRecord): void {
    const epochs = this.#logs.get(record.group);
    if (record.type === 'drop') {
      for (const log of epochs?.values() ?? []) log.truncate(0);
      return;
    }
    const log = epochs?.get(record.epoch);
    if (log === undefined) return;
    switch (record.type) {
      case 'entries':
        for (const entry of record.entries) {
          if (entry.index <= log.above) continue;
          log.put({ ...entry, payload: this.#payloads.copy(entry.payload) });
        }
        return;
      case 'truncate':
        log.truncate(record.after);
        return;
      case 'snapshot':
        if (record.replaces === 'log') log.truncate(0);
        if (record.replaces !== 'earlier-snapshot') log.discardUpTo(record.index);
        return;
      case 'hard-state':
      case 'state-hash':
      case 'forget':
        // These records are in the catalog already, and no entries of a forgotten epoch are wanted.
        return;
      default:
        assertNever(record, 'record of the log');
    }
  }

  /** Ascending. */
  entriesOf(log: LogName): readonly LogEntry[] {
    return this.#logs.get(log.group)?.get(log.epoch)?.entries ?? [];
  }
}

/** Entries by index. Most are added in that order; others replace an earlier one or fill a gap. */
class EntryList {
  readonly neededAbove: number;
  above: number;
  readonly entries: LogEntry[] = [];

  constructor(above: number) {
    this.neededAbove = above;
    this.above = above;
  }

  put(entry: LogEntry): void {
    if (entry.index > (this.entries.at(-1)?.index ?? 0)) {
      this.entries.push(entry);
      return;
    }
    const at = this.#firstAbove(entry.index - 1);
    this.entries.splice(at, this.entries[at]?.index === entry.index ? 1 : 0, entry);
  }

  truncate(after: number): void {
    this.entries.length = this.#firstAbove(after);
  }

  /** A group may have been dropped and begun again since `index`, so this never affects the entries that are needed. */
  discardUpTo(index: number): void {
    this.above = Math.max(this.above, Math.min(index, this.neededAbove));
    this.entries.splice(0, this.#firstAbove(this.above));
  }

  #firstAbove(index: number): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.entries[middle]?.index ?? 0) <= index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Small payloads share a buffer, because a buffer for each would take more memory than the payload. */
const sharedBytes = 32 * 1024;

class PayloadMemory {
  #left = new Uint8Array();

  copy(payload: Uint8Array): Uint8Array {
    if (payload.byteLength * 8 > sharedBytes) return payload.slice();
    if (payload.byteLength > this.#left.byteLength) this.#left = new Uint8Array(sharedBytes);
    const copy = this.#left.subarray(0, payload.byteLength);
    copy.set(payload);
    this.#left = this.#left.subarray(payload.byteLength);
    return copy;
  }
}
