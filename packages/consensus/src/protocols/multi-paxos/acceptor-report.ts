/** What an acceptor reports in phase 1: the values that it has accepted from a slot on, page by page. */
import type { Entry } from '../protocol.ts';
import { copyAfterMs, entryBytes } from './accept-pipeline.ts';
import { nextSlot } from './ballot.ts';
import type { Prepare, Promised } from './message.ts';
import { entriesPerMessageMax } from './message-codec.ts';
import type { MultiPaxosState } from './state.ts';

/**
 * The page that a prepare asks for. A proposer asks again with every heartbeat: undefined if the page may still be
 * on its way, for a copy would only delay it.
 */
export function takeNextReport(state: MultiPaxosState, prepare: Prepare): Promised | undefined {
  const { ballot, fromSlot } = prepare;
  const { report: last, nowMs, options } = state;
  const isAgain = last?.ballot === ballot && last.fromSlot === fromSlot;
  // The proposer has waited for a heartbeat before it asked again.
  if (isAgain && nowMs - last.sentAtMs < copyAfterMs(options, last) - options.heartbeatMs) return undefined;
  const report = takeReport(state, prepare);
  const bytes = report.accepted.reduce((sum, entry) => sum + entryBytes(entry), 0);
  state.report = { ballot, fromSlot, bytes, sentAtMs: nowMs, copies: isAgain ? last.copies + 1 : 0 };
  return report;
}

function takeReport(state: MultiPaxosState, prepare: Prepare): Promised {
  const { ballot, fromSlot } = prepare;
  const accepted: Entry[] = [];
  let bytes = 0;
  let slot = fromSlot;
  for (; slot <= state.log.last; slot = nextSlot(slot)) {
    const entry = state.log.get(slot);
    if (entry === undefined) continue;
    bytes += entryBytes(entry);
    const isFull = accepted.length === entriesPerMessageMax || bytes > state.options.appendBytesMax;
    if (accepted.length > 0 && isFull) break;
    accepted.push(entry);
  }
  const nextPage = slot <= state.log.last ? slot : undefined;
  return { type: 'promise', ballot, fromSlot, nextPage, chosenUpTo: state.chosenUpTo, accepted };
}
