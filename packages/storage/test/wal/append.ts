/** Appends to a log, and resolves when the records are durable. */
import type { LogRecord, WriteAheadLog } from '../../src/index.ts';

export function append(log: Pick<WriteAheadLog, 'append'>, ...records: readonly LogRecord[]): Promise<void> {
  return new Promise((resolve) => log.append(records, resolve));
}
