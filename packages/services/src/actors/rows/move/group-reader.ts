/** Turns the states of the groups in a backup into rows, for a restore. */
import type { GroupReader, WrittenRow } from '@quorate/cluster/store/format/moved-rows';
import { type Message, messageKind } from '../../message.ts';
import { migrationsOf, wakeTimeOf } from '../../replicated/actor-table.ts';
import { tagOf } from '../../replicated/effects.ts';
import type { GroupState } from '../../replicated/group-state.ts';
import type { Retry } from '../../replicated/inbox.ts';
import { type Bytes, beyond, bytesFrom, textKey } from '../../replicated/pages/bytes.ts';
import type { StoredRows } from '../../replicated/pages/collections.ts';
import { packJob, packReplyTo, packTimers, postOf } from '../row-format.ts';

type Groups = ReadonlyMap<string, GroupState>;

const [pageRows, pageBytes] = [1_024, 2 ** 20];

export function groupReader(groups: Groups, wallMs: number): GroupReader {
  const states = [...groups.values()];
  const receivers = states.flatMap(({ mail }) =>
    [...mail.outboxes].flatMap(([to, { load }]) => (load.count > 0 ? [to] : [])),
  );
  return {
    agreedMs: Math.max(0, ...states.map(({ wall }) => wall.nowMs)),
    names: [...new Set([...groups.keys(), ...receivers])],
    *rowsOf(name) {
      const state = groups.get(name);
      if (state !== undefined) {
        yield* actorRows(state);
        yield* jobRows(state, wallMs);
      }
      yield* messageRows(name, groups);
    },
  };
}

function* actorRows(group: GroupState): Generator<WrittenRow> {
  for (const [migrations, field, value] of group.defaults.rows())
    yield ['defaults', { migrations, field: textKey(field), value: value && bytesFrom(value) }];
  for (const [text, actor] of group.actors.range()) {
    const { revision, state, owned = [] } = actor;
    const [id, timers] = [textKey(text), packTimers(actor.timers)];
    yield [
      'states',
      { id, version: 1, tag: tagOf(actor), revision, migrations: migrationsOf(actor), timers, state },
    ];
    if (timers !== '') yield ['wakes', { id, due: wakeTimeOf(actor) }];
    // The table gives out only positive numbers.
    for (const [name, number] of owned)
      yield* collectionRows(id, textKey(name), -number, group.rowsOf(text, name));
  }
  for (const [key, value] of group.indexes?.rows() ?? []) yield ['entries', { collection: 0, key, value }];
  for (const key of group.keys?.all() ?? []) yield ['keys', key];
}

function* collectionRows(id: Bytes, name: Bytes, number: number, stored: StoredRows): Generator<WrittenRow> {
  let [low, high] = ['', ''];
  for (let [from, hasMore] = ['', true]; hasMore; from = `${high}\0`) {
    const [rows, mayHaveMore] = stored.page(from, beyond, false, pageRows, pageBytes);
    for (const [key, value] of rows) yield ['entries', { collection: number, key, value }];
    if (from === '') low = rows[0]?.[0] ?? low;
    high = rows.at(-1)?.[0] ?? high;
    hasMore = mayHaveMore;
  }
  yield ['collections', { number, size: stored.size, id, name, low, high }];
}

/** The jobs keep their numbers, by which the queues know them. */
function* jobRows({ outbox, mail }: GroupState, made: number): Generator<WrittenRow> {
  const { createdAtMs, firstNumber, lastNumber } = outbox;
  if (createdAtMs === 0) return;
  const rowOf = (number: number, body: Bytes | null): WrittenRow => {
    const awaited = mail.awaitedJobs.get(number) ?? null;
    const [id, reply] = [awaited && textKey(awaited[0]), awaited && packReplyTo([awaited[1], awaited[2]])];
    return ['jobs', { number, made, stage: body === null ? 2 : 1, id, body, reply }];
  };
  yield ['outboxes', { created: createdAtMs, last: lastNumber, relayed: firstNumber - 1 }];
  for (const [number, job] of outbox.rows()) yield rowOf(number, packJob(job));
  for (const [number] of mail.awaitedJobs.range(0, firstNumber)) yield rowOf(number, null);
}

/** Rows have no couriers, so this finishes their work: the inbox is followed by what it has not accepted from each outbox. */
function* messageRows(to: string, groups: Groups): Generator<WrittenRow> {
  const receiver = groups.get(to)?.mail;
  for (const [number, message] of receiver?.inbox.range() ?? []) {
    const isAnswered = groups.get(message.from)?.mail.hasAnswered(message.request) === true;
    yield messageRow(isAnswered ? { ...message, reply: null } : message, receiver?.inbox.retries.get(number));
  }
  for (const [from, { mail: sender }] of groups) {
    const accepted = receiver?.lastAcceptedFrom(sender) ?? 0;
    for (const [, message] of sender.outboxes.get(to)?.range(accepted + 1) ?? [])
      if (message.kind === messageKind.call || !receiver?.hasAnswered(message.request))
        yield messageRow({ ...message, from });
  }
}

function messageRow(message: Message, failure?: Retry): WrittenRow {
  const [error = null, attempts = 0, retry = null] = failure ?? [];
  return [
    'messages',
    { ...postOf({ ...message, request: 0 }), attempts, retry, error: error && textKey(error) },
  ];
}
