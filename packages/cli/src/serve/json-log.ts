/** The log of `quorate serve`: one JSON object per line. */
import type { Writable } from 'node:stream';
import type { ClusterLogger } from '@quorate/cluster';
import { printable } from '@quorate/core';

/** Debug lines are dropped: the death of one node can cause thousands of them. */
export function jsonLog(write: (line: string) => void): ClusterLogger {
  const at = (level: string) => (fields: object, message: string) => {
    const line = JSON.stringify({ time: new Date().toISOString(), level, ...fields, message });
    // JSON leaves some control characters as they are, and a peer may have sent them.
    write(`${printable(line)}\n`);
  };
  return { debug: () => undefined, info: at('info'), warn: at('warn'), error: at('error') };
}

const pendingBytesMax = 2 ** 20;

/** Drops the lines that the stream does not take, and logs their number when it works again. */
export function lossyWriter(stream: Writable): (line: string) => void {
  let dropped = 0;
  const write = (line: string, standsFor: number): void => {
    if (stream.writableLength > pendingBytesMax) dropped += standsFor;
    else
      stream.write(line, (error) => {
        if (error) dropped += standsFor;
      });
  };
  return (line) => {
    const count = dropped;
    dropped = 0;
    if (count > 0)
      jsonLog((notice) => write(notice, count)).warn(
        { event: 'log-dropped', count },
        'lines of the log could not be written',
      );
    write(line, 1);
  };
}
