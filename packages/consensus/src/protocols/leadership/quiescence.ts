/**
 * Quiescence: when nobody wants anything of a leader it says that it falls silent, and then its group sends nothing.
 *
 * The last round of heartbeats announces it. A follower that lacks nothing then stops its election timer and goes on
 * following, until somebody asks it for something or it is told that the leader's node is gone. When all have answered,
 * the leader stops its heartbeats too. A follower that missed the announcement stands for election after a while; the
 * others do not help it, and by asking it wakes them and the leader.
 *
 * A leader usually waits an election timeout for further calls. In one process it waits only a heartbeat, and not at all
 * after a lone call, which is one that follows a heartbeat without any.
 *
 * Safety does not depend on any of this. Elections are decided as always, and the lease is not extended by silence
 * (`leader-lease.ts`).
 */

import type { ProtocolOptions } from '../protocol.ts';
import type { PeerActivity } from './recently-active.ts';

/** The leader's side. A follower only needs to know whether it is quiesced. */
export interface Quiescence {
  isQuiesced: boolean;
  /** The newest round, if it announced that the leader falls silent. */
  announcedRound: number | undefined;
  /** When somebody last wanted something of this leader. */
  activeAtMs: number;
  /** The time of the last call, if it was a lone one. */
  loneCallAtMs: number | undefined;
}

export function newQuiescence(nowMs: number): Quiescence {
  return { isQuiesced: false, announcedRound: undefined, activeAtMs: nowMs, loneCallAtMs: undefined };
}

interface Moment {
  readonly nowMs: number;
  readonly options: ProtocolOptions;
}

/** To be called for a write or a read, before it wakes the leader. */
export function noteCall(quiescence: Quiescence, moment: Moment): void {
  quiescence.loneCallAtMs = haveCallsPaused(quiescence, moment) ? moment.nowMs : undefined;
}

/** Whether a heartbeat has passed without a call, in a group that may quiesce early. */
function haveCallsPaused({ activeAtMs }: Quiescence, { nowMs, options }: Moment): boolean {
  return (
    options.sparesFollowers === true &&
    nowMs - activeAtMs >= options.heartbeatMs &&
    detectsSilenceInTime(options)
  );
}

/**
 * Whether quiesced followers notice a hung leader as soon as their timers would. The first of two timers fires a third
 * into the range on average. A node counts as silent one heartbeat into it, but its peers check only every second
 * heartbeat, and may need two checks (`node/peer-watch.ts`).
 */
function detectsSilenceInTime({ heartbeatMs, electionTimeoutMs }: ProtocolOptions): boolean {
  return 3 * heartbeatMs <= Math.min(electionTimeoutMs[0], electionTimeoutMs[1] - electionTimeoutMs[0]);
}

/** Whether no call is expected soon. @param isServed whether no read and no transfer is pending */
export function isIdle(quiescence: Quiescence, moment: Moment, isServed: boolean): boolean {
  const { activeAtMs, loneCallAtMs } = quiescence;
  if (isServed && (activeAtMs === loneCallAtMs || haveCallsPaused(quiescence, moment))) return true;
  return moment.nowMs - activeAtMs >= moment.options.electionTimeoutMs[0];
}

/** For a leader that has committed everything: whether to send a round before the heartbeat, to quiesce sooner. */
export function needsEarlyRound(
  { activeAtMs, loneCallAtMs, announcedRound }: Quiescence,
  { nowMs, options }: Moment,
): boolean {
  return (
    announcedRound === undefined && activeAtMs === loneCallAtMs && nowMs - activeAtMs < options.heartbeatMs
  );
}

/** Whether all peers that are there have answered the round that announced the silence. */
export function haveAllAnswered({ announcedRound }: Quiescence, peers: Iterable<PeerActivity>): boolean {
  if (announcedRound === undefined) return false;
  for (const { isGone, answeredRound } of peers) if (!isGone && answeredRound < announcedRound) return false;
  return true;
}

/**
 * Somebody wants something of the leader. After a silence its peers get as long to answer as under a new leader.
 * @returns whether it was silent: then a heartbeat is due
 */
export function wakeLeader(quiescence: Quiescence, peers: Iterable<PeerActivity>, nowMs: number): boolean {
  quiescence.activeAtMs = nowMs;
  quiescence.announcedRound = undefined;
  if (!quiescence.isQuiesced) return false;
  quiescence.isQuiesced = false;
  for (const peer of peers) peer.heardMs = nowMs;
  return true;
}
