/**
 * The messages between a learner and its catch-up source.
 *
 * The learner asks for each page, and the source remembers nothing about it. So a lost message costs one repeated
 * request, and a slow learner slows nobody else.
 */
import { bytes, CodedError, integer, list, type NodeId, optional, text, tuple } from '@quorate/core';
import type { Entry, LogIndex, Reign } from '../protocol.ts';

export type LearnerMessage = Ask | Page;

/** The learner holds every committed entry below `from` and asks for the next ones. */
export interface Ask {
  readonly type: 'ask';
  readonly from: LogIndex;
  /** The learner's disk id, which the epoch that makes it a voter will name. */
  readonly diskId: string;
  /** The version of the state machine under which it would apply the first entry of the log. */
  readonly firstVersion?: number | undefined;
}

/** Committed entries from the requested index on, without gaps; empty when there are none yet. */
export interface Page {
  readonly type: 'page';
  readonly from: LogIndex;
  readonly entries: readonly Entry[];
  /** The commit index of the catch-up source. */
  readonly commitIndex: LogIndex;
  /** The leader known to the catch-up source. It decides when the learner gets a vote. */
  readonly leader: NodeId | undefined;
}

const kinds = { ask: 1, page: 2 } as const satisfies Record<LearnerMessage['type'], number>;

/** Largest number of entries in a page. */
export const pageEntriesMax = 4_096;

const index = integer<LogIndex>();
const payload = bytes(2 ** 31);
const askSchema = tuple(integer(), integer<LogIndex>(1), text(64), optional(integer()));
const pageSchema = tuple(
  integer(),
  integer<LogIndex>(1),
  index,
  optional(text<NodeId>(128)),
  list(tuple(integer<Reign>(), integer(), payload), pageEntriesMax),
);

export function encodeMessage(message: LearnerMessage): readonly unknown[] {
  switch (message.type) {
    case 'ask':
      return [kinds.ask, message.from, message.diskId, message.firstVersion ?? null];
    case 'page': {
      // The indexes are consecutive, so the first one is enough.
      const entries = message.entries.map(({ reign, timeMs, payload: body }) => [reign, timeMs, body]);
      return [kinds.page, message.from, message.commitIndex, message.leader ?? null, entries];
    }
  }
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeMessage(wire: unknown): LearnerMessage {
  const at = 'learner message';
  const kind: unknown = Array.isArray(wire) ? wire[0] : undefined;
  switch (kind) {
    case kinds.ask: {
      const [, from, diskId, firstVersion] = askSchema(wire, at);
      return { type: 'ask', from, diskId, firstVersion };
    }
    case kinds.page: {
      const [, from, commitIndex, leader, rows] = pageSchema(wire, at);
      index(from + rows.length, `${at}[1]: the index after the last entry`);
      // Copied, because a view would keep the whole frame in memory for as long as the entry lives.
      const entries = rows.map(
        ([reign, timeMs, body], place): Entry => ({
          index: (from + place) as LogIndex,
          reign,
          timeMs,
          payload: body.slice(),
        }),
      );
      return { type: 'page', from, entries, commitIndex, leader };
    }
    default:
      throw new CodedError('ERR_FRAME_INVALID', `${at}: unknown kind ${String(kind)}`, {});
  }
}
