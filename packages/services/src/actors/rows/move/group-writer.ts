/** Builds the state of a group from the rows of a kind, for a backup. Revisions, collections and messages get new numbers. */
import type { GroupWriter, NewGroup } from '@quorate/cluster/store/format/moved-rows';
import { invariant } from '@quorate/core';
import type { RowChange } from '../../replicated/effects.ts';
import type { GroupState } from '../../replicated/group-state.ts';
import { rowOf } from '../../replicated/message-queue.ts';
import { type Bytes, textOf } from '../../replicated/pages/bytes.ts';
import { actorOf, unpackAnswer, unpackJob, unpackMessage, unpackReplyTo } from '../row-format.ts';

const bufferOf = (bytes: Bytes): Uint8Array => Buffer.from(bytes, 'latin1');
const unwatched = { leaseTimeMs: 0, notify: () => undefined };

export function groupWriter(state: GroupState, group: NewGroup): GroupWriter {
  const { actors, collections, defaults, keys, mail, outbox, wall } = state;
  invariant(collections !== undefined && keys !== undefined, 'a new group is kept in pages');
  wall.nowMs = group.agreedMs;
  mail.identify(group.name, group.origin);
  return {
    defaults(rows) {
      for (const { migrations, field, value } of rows)
        defaults.add([migrations, textOf(field), value === null ? null : bufferOf(value)]);
    },
    states(rows) {
      for (const row of rows) actors.put(textOf(row.id), actorOf(row));
    },
    entries(rows) {
      const run: RowChange[] = [];
      for (const [at, { id, name, key, value }] of rows.entries()) {
        run.push([bufferOf(key), bufferOf(value)]);
        const next = rows[at + 1];
        if (next?.id === id && next.name === name) continue;
        const actor = actors.get(textOf(id));
        invariant(actor !== undefined, 'a collection belongs to an actor');
        const owned = collections.change(actor.owned, [false, [[textOf(name), false, run.splice(0)]]]);
        actors.put(textOf(id), { ...actor, owned });
      }
    },
    indexes(rows) {
      for (const { key, value } of rows) state.indexes?.restoreRow(key, value);
    },
    keys(rows) {
      for (const { id, key, expires, answer } of rows) {
        const { fingerprint, result } = unpackAnswer(answer);
        // An expiry is a lifetime that has begun at the time 0.
        keys.add(
          textOf(id),
          [[textOf(key), fingerprint, result, Math.abs(expires)]],
          expires < 0 ? undefined : 0,
        );
      }
    },
    outboxes(rows) {
      for (const { created, last } of rows) [outbox.createdAtMs, outbox.lastNumber] = [created, last];
    },
    jobs(rows) {
      for (const { number: given, made, stage, id, body, reply } of rows) {
        outbox.createdAtMs ||= made;
        if (stage === 0) outbox.lastNumber = Math.max(outbox.lastNumber, group.jobsFrom) + 1;
        const number = stage === 0 ? outbox.lastNumber : given;
        if (body !== null) outbox.restoreRow([number, unpackJob(body)]);
        if (reply !== null) mail.awaitJob(number, [textOf(id as Bytes), ...unpackReplyTo(reply)]);
        else if (body === null) mail.awaitJob(number, null);
      }
    },
    messages(rows) {
      for (const { body, attempts, retry, error } of rows) {
        // The number of a request would be taken for that of another message.
        const message = { ...unpackMessage(body), request: 0 };
        if (message.to === group.name) {
          mail.inbox.add(++mail.lastNumber, message);
          if (error !== null) mail.inbox.setRetry(mail.lastNumber, [textOf(error), attempts, retry ?? 0]);
        } else if (message.from === group.name) mail.send(rowOf(message), unwatched);
      }
    },
  };
}
