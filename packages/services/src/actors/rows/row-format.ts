/** How timers, answers to idempotency keys, messages and jobs are kept in their columns. This is a stored format. */
import { createHash } from 'node:crypto';
import type { RowPost } from '@quorate/cluster/store/format/row-contents';
import type { ActorRow } from '@quorate/cluster/store/format/row-views';
import type { StoredValue } from '../../format/value.ts';
import { type Actor, noTimers, type PendingTimer } from '../actor.ts';
import type { Message, OutboxJob, ReplyTo } from '../message.ts';
import type { PackedState } from '../packed-state.ts';
import { laneOf } from '../replicated/inbox.ts';
import { messageFormat } from '../replicated/message-queue.ts';
import { type Bytes, textKey } from '../replicated/pages/bytes.ts';
import type { Answer } from '../replicated/pages/idempotency-keys.ts';
import { packFields, packRow, unpackFields, unpackRow } from '../replicated/pages/rows.ts';

export function actorOf({ state, timers, tag, migrations }: ActorRow): Actor {
  return { state: state as PackedState, timers: unpackTimers(timers), mark: [tag, migrations] };
}

export function packTimers(timers: Actor['timers']): Bytes {
  return packFields(timers.flat());
}

export function unpackTimers(packed: Bytes): Actor['timers'] {
  if (packed === '') return noTimers;
  const fields: readonly unknown[] = unpackFields(packed);
  return Array.from(
    { length: fields.length / 3 },
    (_, at) => fields.slice(3 * at, 3 * at + 3) as readonly unknown[] as PendingTimer,
  );
}

export function packAnswer({ fingerprint, result }: Answer): Bytes {
  return packFields([fingerprint, result]);
}

export function unpackAnswer(packed: Bytes): Answer {
  const [fingerprint, result] = unpackFields(packed) as [string, StoredValue];
  return { fingerprint, result };
}

/** @param message has the name of its sender's definition */
export function postOf(message: Message): RowPost {
  const { from, fromId, to, toId } = message;
  return {
    to,
    toId: textKey(toId),
    lane: laneKeyOf(message),
    body: messageFormat.pack(message),
    sender: from === to ? textKey(fromId) : undefined,
  };
}

/** It is a hash, because a name and two ids can be too long for an index. */
export function laneKeyOf(pair: Parameters<typeof laneOf>[0]): string {
  return createHash('sha256').update(laneOf(pair)).digest('hex').slice(0, 32);
}

export const unpackMessage: (body: Bytes) => Message = messageFormat.unpack;

export const packJob: (job: OutboxJob) => Bytes = packRow;
export const unpackJob: (body: Bytes) => OutboxJob = unpackRow;

export const packReplyTo: (replyTo: ReplyTo) => Bytes = packRow;
export const unpackReplyTo: (reply: Bytes) => ReplyTo = unpackRow;
