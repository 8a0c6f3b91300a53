/** The catch-up source: how a member sends committed entries to a learner, under any protocol. */
import type { LogIndex, Protocol } from '../protocol.ts';
import { type Ask, type Page, pageEntriesMax } from './message.ts';

/** The entries that `ask` wants; undefined when the log no longer has them, so that the learner needs a snapshot. */
export function pageFor<State>(
  protocol: Pick<Protocol<State, unknown>, 'status' | 'committedFrom'>,
  state: State,
  ask: Ask,
  bytesMax: number,
): Page | undefined {
  const { from } = ask;
  const entries = protocol.committedFrom(state, from, { bytesMax, entriesMax: pageEntriesMax });
  if (entries === undefined) return undefined;
  const { commitIndex, leader } = protocol.status(state);
  return { type: 'page', from, entries, commitIndex, leader };
}

/**
 * Whether a learner has caught up: it now holds everything that was committed when it asked the last time. It then
 * lacks no more than one round of entries, so the next epoch need not wait long for it. [RaftThesis §4.2.1]
 */
export function hasCaughtUp(learner: {
  readonly from: LogIndex;
  readonly commitIndexAtLastAsking: LogIndex;
}): boolean {
  return learner.from > learner.commitIndexAtLastAsking;
}

/** Whether a learner is still there to become a voter: a learner asks all the time, so a silent one is gone. */
export function isStillThere(learner: {
  readonly silentForMs: number;
  readonly silentMsMax: number;
}): boolean {
  return learner.silentForMs < learner.silentMsMax;
}

/**
 * Whether the learner would apply the page under another version of the state machine than it was written under. No entry
 * names the version with which a group began, so it needs a snapshot, which does.
 */
export function wouldMisread(ask: Ask, page: Page, firstVersion: number): boolean {
  return ask.from === 1 && page.entries.length > 0 && (ask.firstVersion ?? firstVersion) !== firstVersion;
}
