/** An entry of the first reign. */
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';

export const entry = (index: number, payload: Uint8Array): Entry => ({
  index: index as LogIndex,
  reign: 1 as Reign,
  timeMs: 0,
  payload,
});
