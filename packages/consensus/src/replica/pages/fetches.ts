/** The pieces of a long read come from its image, so they wait neither for a leader nor for a readable state. */
import { decodeValue } from '@quorate/core';
import { answerSome } from '../../format/outcomes.ts';
import type { LogIndex } from '../../protocols/protocol.ts';
import type { Fetch, SideHost } from '../../state/pages/side-host.ts';
import { answer, type Requester } from '../clients.ts';

/** Larger queries are not decoded a second time. */
const fetchBytesMax = 128;

/** Answers null for an unknown cursor. @returns false if the query is for the state machine */
export function servesFetch(side: SideHost | undefined, requester: Requester, queries: Uint8Array): boolean {
  const fetch = side && fetchIn(queries);
  if (side === undefined || typeof fetch?.quorateCursor !== 'string') return false;
  const { request } = requester;
  const reply = (piece: unknown): void =>
    answer(requester, {
      type: 'answers',
      request,
      index: 0 as LogIndex,
      answers: answerSome([fetch], () => piece),
    });
  const cursor = side.calls.get(fetch.quorateCursor);
  answer(requester, { type: 'waiting', request });
  if (cursor?.fetch === undefined || !isWellFormed(fetch)) reply(null);
  else cursor.fetch(fetch, reply);
  return true;
}

function fetchIn(queries: Uint8Array): Fetch | undefined {
  try {
    return queries.length > fetchBytesMax ? undefined : (decodeValue(queries) as Fetch[])[0];
  } catch {
    return undefined;
  }
}

function isWellFormed({ piece = 0, leftMs = 0 }: Fetch): boolean {
  return Number.isSafeInteger(piece) && piece >= 0 && Number.isFinite(leftMs);
}
