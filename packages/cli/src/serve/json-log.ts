/** The log of `quorate serve`: one JSON object per line. */
import type { ClusterLogger } from '@quorate/consensus';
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
