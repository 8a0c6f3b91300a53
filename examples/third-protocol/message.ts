/** The messages, and their encoding as arrays. Every field is validated when a message is decoded. */
import type { Entry, LogIndex, Reign } from 'quorate';
import { bytes, integer, list, schemaViolation, tuple } from 'quorate/core';
import type { Position } from './log.js';

/** A candidate asks for votes. */
export interface Claim {
  readonly type: 'claim';
  readonly reign: Reign;
  /** The end of the candidate's log. */
  readonly last: Position;
}

/** A member supports the owner of `reign`. */
export interface Vote {
  readonly type: 'vote';
  readonly reign: Reign;
}

/** The leader sends entries, or a heartbeat if there are none. */
export interface Append {
  readonly type: 'append';
  readonly reign: Reign;
  /** The entry that precedes `entries` in the leader's log. */
  readonly previous: Position;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
  readonly round: number;
}

/** A follower has the leader's log on disk up to `matchIndex`. */
export interface Ack {
  readonly type: 'ack';
  readonly reign: Reign;
  readonly matchIndex: LogIndex;
  /** The round of the message that this one answers. */
  readonly round: number;
}

/** The leader asks a follower to claim its next reign now. */
export interface HandOver {
  readonly type: 'hand-over';
  readonly reign: Reign;
}

export type Message = Claim | Vote | Append | Ack | HandOver;

/** The maximum number of entries in one message. */
export const entriesMax = 1_024;

const kinds = { claim: 1, vote: 2, append: 3, ack: 4, 'hand-over': 5 } as const;

export function encodeMessage(message: Message): readonly unknown[] {
  const header = [kinds[message.type], message.reign];
  switch (message.type) {
    case 'claim':
      return [...header, message.last.index, message.last.reign];
    case 'append': {
      const { previous, commitIndex, round } = message;
      const entries = message.entries.map(({ reign, timeMs, payload }) => [reign, timeMs, payload]);
      return [...header, previous.index, previous.reign, commitIndex, round, entries];
    }
    case 'ack':
      return [...header, message.matchIndex, message.round];
    case 'vote':
    case 'hand-over':
      return header;
  }
}

const count = integer();
const index = integer<LogIndex>();
const reign = integer<Reign>();
const entry = tuple(reign, count, bytes(2 ** 28));
const fields = {
  header: tuple(count, reign),
  claim: tuple(count, reign, index, reign),
  append: tuple(count, reign, index, reign, index, count, list(entry, entriesMax)),
  ack: tuple(count, reign, index, count),
};

/** @throws CodedError `ERR_FRAME_INVALID`, and no other error */
export function decodeMessage(wire: unknown): Message {
  switch (Array.isArray(wire) ? wire[0] : undefined) {
    case kinds.claim: {
      const [, reign, lastIndex, lastReign] = fields.claim(wire, 'claim');
      return { type: 'claim', reign, last: { index: lastIndex, reign: lastReign } };
    }
    case kinds.vote:
      return { type: 'vote', reign: fields.header(wire, 'vote')[1] };
    case kinds.append: {
      const [, reign, after, afterReign, commitIndex, round, values] = fields.append(wire, 'append');
      const entries = values.map(([reign, timeMs, payload], at): Entry => {
        return { index: index(after + 1 + at, 'append: index'), reign, timeMs, payload };
      });
      const previous = { index: after, reign: afterReign };
      return { type: 'append', reign, previous, entries, commitIndex, round };
    }
    case kinds.ack: {
      const [, reign, matchIndex, round] = fields.ack(wire, 'ack');
      return { type: 'ack', reign, matchIndex, round };
    }
    case kinds['hand-over']:
      return { type: 'hand-over', reign: fields.header(wire, 'hand-over')[1] };
    default:
      throw schemaViolation('message', 'a known kind of message', wire);
  }
}
