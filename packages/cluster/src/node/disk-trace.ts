/**
 * Records the disk writes and syncs of a node, one JSON line each, for a later audit.
 *
 * All threads of the process share the clock of these times, so the traces of the nodes and the acknowledgements that
 * the app received can be put in one order.
 */
import { appendFileSync } from 'node:fs';
import type { DiskEvent } from '@quorate/storage/internal';

/** A line of a trace. `bytes` is what was written, in base64. */
export interface DiskTraceLine {
  readonly kind: 'write' | 'datasync';
  readonly path: string;
  readonly position?: number;
  readonly bytes?: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** The time of the monotonic clock that all threads of this process share. */
export function traceNowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** A sink for `tracingFileSystem`. It writes synchronously, so no line is lost when the thread is killed. */
export function traceWriter(file: string): (event: DiskEvent) => void {
  return ({ kind, path, position, bytes, startMs, endMs, error }) => {
    if ((kind !== 'write' && kind !== 'datasync') || error !== undefined) return;
    const line: DiskTraceLine = {
      kind,
      path,
      startMs,
      endMs,
      ...(position === undefined ? {} : { position }),
      ...(bytes === undefined ? {} : { bytes: Buffer.from(bytes).toString('base64') }),
    };
    appendFileSync(file, `${JSON.stringify(line)}\n`, { mode: 0o600 });
  };
}
