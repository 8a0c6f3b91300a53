/**
 * The learner: it knows what is chosen, in order, and asks for what it missed.
 *
 * To know that a slot is chosen binds like a promise. An acceptor acknowledges a chosen slot without writing it
 * again. That is right only if the leader that asks must propose the chosen value, as all leaders from the choosing
 * ballot on must. So whatever tells that something is chosen, be it a value or a snapshot, also raises the promise
 * to its ballot, and older leaders get no acknowledgement any more.
 */
import { invariant, type NodeId } from '@quorate/core';
import { pageBytes, pieceBytesMin } from '../leadership/flow-control.ts';
import { lostCommits } from '../leadership/lost-commits.ts';
import type { Entry, Input, PageLimits } from '../protocol.ts';
import { entryBytes, pieceLimits, takeBatch } from './accept-pipeline.ts';
import { earlierSlot, higherBallot, nextSlot, previousSlot, type Slot } from './ballot.ts';
import { knownChosenUpTo } from './chosen-rule.ts';
import { raisePromise, resetStandTimer } from './following.ts';
import type { CatchUp, CatchUpRequest, MultiPaxosMessage } from './message.ts';
import { firstUnderWay, type PageWindow, type PeerProgress, slowBytesAHeartbeat } from './peer-progress.ts';
import { type MultiPaxosState, writeEntry } from './state.ts';

/** The longest wait for a page, in heartbeats, before it is requested again. */
const catchUpHeartbeatsMax = 32;
const pagesInFlightMax = 4;

/** Tells the state machine that every slot up to `upTo` is chosen, as this node holds it. */
export function advanceChosen(state: MultiPaxosState, upTo: Slot): void {
  if (upTo <= state.chosenUpTo) return;
  const entries = state.log.range(nextSlot(state.chosenUpTo), upTo);
  invariant(entries.length === upTo - state.chosenUpTo, 'what is known to be chosen is held without a gap');
  state.chosenUpTo = upTo;
  for (const { payload } of entries) state.outbox.noteChosen(payload.byteLength);
  state.catchUpAtMs = state.nowMs + state.options.heartbeatMs;
  state.outbox.effects.push({ type: 'committed', entries });
}

/** Learns from the leader of the promised ballot how far it knows slots to be chosen. */
export function learnFromLeader(state: MultiPaxosState, watermark: Slot): void {
  if (watermark > state.leaderWatermark) state.leaderWatermark = watermark;
  const leader = { ballot: state.promised, watermark: state.leaderWatermark };
  advanceChosen(state, knownChosenUpTo(state.log, leader, state.chosenUpTo));
  askForMissing(state);
}

/**
 * Asks the leader for chosen values that have not arrived. It does so a heartbeat after the last progress, since
 * what is missing is mostly still under way.
 */
export function askForMissing(state: MultiPaxosState): void {
  if (state.leader === undefined || state.leader === state.options.self) return;
  if (state.leaderWatermark <= state.chosenUpTo) {
    state.catchUpHeartbeats = 1;
    return;
  }
  if (state.nowMs < state.catchUpAtMs || !state.outbox.isDurable(state.catchUpMark)) return;
  state.catchUpAtMs = state.nowMs + state.catchUpHeartbeats * state.options.heartbeatMs;
  state.outbox.send(state.leader, { type: 'catch-up-request', fromSlot: nextSlot(state.chosenUpTo) });
}

/** Takes over values known to be chosen, ascending, as far as they join what is known already. */
export function learnChosen(state: MultiPaxosState, chosen: readonly Entry[]): void {
  let upTo = state.chosenUpTo;
  for (const entry of chosen) {
    if (entry.index <= upTo) continue;
    if (entry.index !== nextSlot(upTo)) break;
    raisePromise(state, entry.reign);
    if (state.log.get(entry.index)?.reign !== entry.reign) writeEntry(state, entry);
    upTo = entry.index;
  }
  advanceChosen(state, upTo);
}

/**
 * Sends chosen values to a learner that lacks them, or the snapshot that holds them. A leader leaves out what it
 * sends to that node as proposals anyway.
 */
export function onCatchUpRequest(state: MultiPaxosState, from: NodeId, request: CatchUpRequest): void {
  if (request.fromSlot <= state.log.forgottenUpTo) {
    offerSnapshot(state, from);
    return;
  }
  const progress = state.proposer.phase === 'leading' ? state.proposer.peers.get(from) : undefined;
  const taughtUpTo = progress === undefined ? state.chosenUpTo : previousSlot(firstUnderWay(progress));
  const last = earlierSlot(taughtUpTo, state.chosenUpTo);
  if (progress?.pages.first === request.fromSlot && mayBeInFlight(state, progress.pages)) return;
  const { bytesMax, ends } = nextWindow(state, progress, request.fromSlot);
  while (ends.length < Math.max(1, Math.floor(bytesMax / fullPageBytes(state)))) {
    const first = nextSlot(ends.at(-1) ?? previousSlot(request.fromSlot));
    const entries = takeBatch(state.log, { first, last }, pieceLimits(state, bytesMax));
    const end = entries.at(-1);
    if (end === undefined) return;
    ends.push(end.index);
    if (end.index < last) state.backlogSentAtMs = state.nowMs;
    state.outbox.send(from, { type: 'catch-up', entries });
  }
}

/**
 * The answers to a follower that repeats its request could fill a slow link. So a page gets twice
 * the time that the last one took, but no more than the slowest link needs for it.
 */
function mayBeInFlight({ log, nowMs, options }: MultiPaxosState, pages: PageWindow): boolean {
  const [end] = pages.ends;
  if (end === undefined) return false;
  const bytes = log.range(pages.first, end).reduce((sum, entry) => sum + entryBytes(entry), 0);
  const longestMs = options.heartbeatMs * Math.floor(bytes / slowBytesAHeartbeat);
  return nowMs - pages.answeredAtMs < Math.min(2 * pages.tookMs, longestMs);
}

/**
 * Notes a request. One page is in flight until it has grown to its full size, and then several. A repeated request shows
 * that a page was too slow or was lost, so the window starts again with one small page.
 */
function nextWindow(state: MultiPaxosState, peer: PeerProgress | undefined, first: Slot): PageWindow {
  const { nowMs, options } = state;
  const smallest = { first, bytesMax: pieceBytesMin, answeredAtMs: nowMs, ends: [] };
  if (peer === undefined) return { ...smallest, askedAtMs: nowMs, tookMs: 0 };
  const { pages } = peer;
  const tookMs = nowMs - pages.askedAtMs;
  const bytes = pageBytes(pages.bytesMax, tookMs, options.heartbeatMs);
  const full = fullPageBytes(state);
  // The pages after a lost or overtaken one are sent again, so the window opens slowly beyond the first.
  const bytesMax = Math.min(bytes, Math.max(full, pages.bytesMax + full / 4), pagesInFlightMax * full);
  const ends = pages.ends.filter((end) => end >= first);
  peer.pages =
    first > pages.first
      ? { ...smallest, bytesMax, askedAtMs: nowMs, tookMs, ends }
      : { ...pages, ...smallest };
  return peer.pages;
}

function fullPageBytes({ options }: MultiPaxosState): number {
  return Math.max(options.appendBytesMax, pieceBytesMin);
}

/** Chosen values from `from` on, without a gap; undefined where some of them are forgotten. */
export function chosenFrom(
  state: MultiPaxosState,
  from: Slot,
  limits: PageLimits,
): readonly Entry[] | undefined {
  if (from <= state.log.forgottenUpTo) return undefined;
  return takeBatch(state.log, { first: from, last: state.chosenUpTo }, limits);
}

export function onCatchUp(state: MultiPaxosState, message: CatchUp): void {
  // A leader learns what is chosen by its own phase 2.
  if (state.proposer.phase === 'leading') return;
  const before = state.chosenUpTo;
  learnChosen(state, message.entries);
  if (state.chosenUpTo === before) {
    // The page came twice, so the link is slow rather than lossy. Each further repetition would delay the next page,
    // and thereby cause more repetitions.
    state.catchUpHeartbeats = Math.min(2 * state.catchUpHeartbeats, catchUpHeartbeatsMax);
    return;
  }
  state.catchUpHeartbeats = Math.max(1, 0.95 * state.catchUpHeartbeats);
  // Asks for the next page when this one is durable, and does not wait for the next heartbeat.
  state.catchUpAtMs = state.nowMs;
  if (state.outbox.writesEntries) state.catchUpMark = state.outbox.markOfThisStep;
  askForMissing(state);
}

/** Has the newest snapshot sent to `peer`, one transfer at a time. */
export function offerSnapshot(state: MultiPaxosState, peer: NodeId): void {
  if (!state.outbox.hasDurableSnapshot) return;
  if (state.nowMs < (state.snapshotOffers.get(peer) ?? Number.NEGATIVE_INFINITY)) return;
  state.snapshotOffers.set(peer, Number.POSITIVE_INFINITY);
  state.outbox.effects.push({ type: 'send-snapshot', to: peer });
}

export function onSnapshotSent(
  state: MultiPaxosState,
  input: Input<MultiPaxosMessage> & { readonly type: 'snapshot-sent' },
): void {
  const { electionTimeoutMs, heartbeatMs } = state.options;
  // After a delivery the peer is given time to install before it is sent the same again.
  const pauseMs = input.delivered ? electionTimeoutMs[0] : heartbeatMs;
  state.snapshotOffers.set(input.to, state.nowMs + pauseMs);
}

export function onSnapshotReceived(
  state: MultiPaxosState,
  input: Input<MultiPaxosMessage> & { readonly type: 'snapshot-received' },
): void {
  const { last, reign } = input;
  if (last.index <= state.chosenUpTo || state.proposer.phase === 'leading') return;
  raisePromise(state, higherBallot(reign, last.reign));
  state.outbox.install(last, state);
  state.log.forget(last.index);
  state.chosenUpTo = last.index;
  if (state.proposer.phase === 'idle') resetStandTimer(state);
  state.catchUpAtMs = state.nowMs;
  learnFromLeader(state, state.leaderWatermark);
}

/** A snapshot of this node's own state is durable: what it holds may be forgotten in the log. */
export function onCompacted(state: MultiPaxosState, index: Slot): void {
  if (index <= state.log.forgottenUpTo) return;
  invariant(index <= state.chosenUpTo, 'only what is chosen is put into a snapshot');
  state.log.forget(index);
}

/**
 * A chosen slot never gets another value; if it does, acceptors have lost their data, and the node stops. `held` is undefined
 * once forgotten.
 */
export function assertSameValue(held: Entry | undefined, proposed: Entry): void {
  if (held === undefined) return;
  const same = held.timeMs === proposed.timeMs && held.payload.byteLength === proposed.payload.byteLength;
  if (!same)
    throw lostCommits(`slot ${proposed.index} is chosen, and another value was proposed in it`, 'elsewhere');
}
