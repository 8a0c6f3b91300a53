/** Which acceptors a leader counts on: those that answer it, and those that are there although they do not. */
import { silentForMs } from '../leadership/recently-active.ts';
import { type AcceptorSet, noAcceptors, withAcceptor } from './acceptor-set.ts';
import type { PeerProgress } from './peer-progress.ts';
import { type Leading, type MultiPaxosState, silenceMsMax } from './state.ts';

/** The leader itself, and those that have answered it lately. */
export function heardOf(state: MultiPaxosState, leading: Leading): AcceptorSet {
  return itselfAnd(state, leading, (peer) => isHeard(state, peer));
}

/**
 * The leader itself and everyone who could take part in an election: also those that obey a higher ballot by now, and
 * none that is known to be gone, though it may have answered a moment ago.
 */
export function presentOf(state: MultiPaxosState, leading: Leading): AcceptorSet {
  const hasRefused = ({ refusedMs }: PeerProgress) => state.nowMs - refusedMs < silenceMsMax(state);
  return itselfAnd(state, leading, (peer) => (!peer.isGone && isHeard(state, peer)) || hasRefused(peer));
}

function isHeard(state: MultiPaxosState, peer: PeerProgress): boolean {
  return silentForMs(peer, state.nowMs) < silenceMsMax(state);
}

function itselfAnd(
  { ordinal }: MultiPaxosState,
  { peers }: Leading,
  counts: (peer: PeerProgress) => boolean,
): AcceptorSet {
  let acceptors = withAcceptor(noAcceptors, ordinal);
  for (const peer of peers.values()) if (counts(peer)) acceptors = withAcceptor(acceptors, peer.ordinal);
  return acceptors;
}
