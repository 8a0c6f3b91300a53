/** The states of couriers, relays and keys that last only a moment, and that a backup can nevertheless hold. */

import type { WrittenRow } from '@quorate/cluster/store/format/moved-rows';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { expect, test } from 'vitest';
import { messageKind, type OutboxJob, type OutgoingPage } from '../../../src/actors/message.ts';
import { GroupState } from '../../../src/actors/replicated/group-state.ts';
import { repliesTo, rowOf } from '../../../src/actors/replicated/message-queue.ts';
import { TreeShelves } from '../../../src/actors/replicated/pages/shelves.ts';
import { groupReader } from '../../../src/actors/rows/move/group-reader.ts';
import { groupWriter } from '../../../src/actors/rows/move/group-writer.ts';
import { packAnswer, packJob, packReplyTo, unpackMessage } from '../../../src/actors/rows/row-format.ts';

const context = { leaseTimeMs: 0, notify: () => undefined };

function groupOf(name: string) {
  const state = new GroupState(new TreeShelves(new Pages(() => undefined)));
  return {
    state,
    mail: state.mail,
    writer: groupWriter(state, { name, origin: name, agreedMs: 5, jobsFrom: 100 }),
  };
}

function conversation() {
  const [left, right] = [groupOf('left'), groupOf('right')];
  const groups = new Map([
    ['left', left.state],
    ['right', right.state],
  ]);
  const messagesIn = ([table, row]: WrittenRow) => (table === 'messages' ? [unpackMessage(row.body)] : []);
  return {
    left: left.mail,
    right: right.mail,
    ask: (body: string) =>
      left.mail.send(['a', 'right', 'b', messageKind.call, 'note', body, 'keep', null, 0], context),
    deliver: () => right.mail.accept('left', ...(left.mail.outgoingAfter('right', 0) as OutgoingPage)),
    waitingFor: (name: string) => [...groupReader(groups, 0).rowsOf(name)].flatMap(messagesIn),
  };
}

test('a message that was delivered but not confirmed counts once, and precedes the undelivered ones', () => {
  const { right, ask, deliver, waitingFor } = conversation();
  ask('handled');
  ask('delivered');
  deliver();
  right.inbox.take(1);
  ask('outgoing');
  expect(waitingFor('right')).toMatchObject(
    ['delivered', 'outgoing'].map((body) => ({ from: 'left', body, reply: 'keep' })),
  );
});

test('a call that an operator has dropped after its delivery gets no second reply', () => {
  const { left, right, ask, deliver, waitingFor } = conversation();
  ask('handled');
  ask('delivered');
  deliver();
  for (const reply of repliesTo(right.inbox.take(1), [messageKind.value, 1]))
    right.send(rowOf(reply), context);
  for (const number of [1, 2]) left.drop(number, context);
  expect(waitingFor('right')).toMatchObject([{ body: 'delivered', reply: null }]);
  expect(waitingFor('left')).toMatchObject([{ kind: messageKind.error }, { kind: messageKind.error }]);
});

test('keys without a deadline, withdrawn defaults and jobs at every stage come back from a group', () => {
  const { state, writer } = groupOf('left');
  const answer = packAnswer({ fingerprint: 'f', result: 1 });
  const keys = [7_000, -60_000].map((expires) => ({ id: 'a', key: `${expires}`, expires, answer }));
  const defaults = [{ migrations: 2, field: 'gone', value: null }];
  const body = packJob([1, 0, ['queue', 'task']] as unknown as OutboxJob);
  const fresh = { number: 1, made: 9, stage: 0, id: 'a', body, reply: packReplyTo(['keep', 1]) };
  const numbered = { ...fresh, number: 13, stage: 1, id: null, reply: null };
  const settled = { ...numbered, number: 11, stage: 2, body: null };
  const relayed = { ...fresh, number: 12, stage: 2, body: null };
  writer.defaults(defaults);
  writer.keys(keys);
  writer.outboxes([{ created: 3, last: 13, relayed: 12 }]);
  writer.jobs([fresh, numbered, settled, relayed]);
  const reader = groupReader(new Map([['left', state]]), 9);
  expect(reader.agreedMs).toBe(5);
  expect(Array.from(reader.rowsOf('left'), ([, row]) => row)).toEqual([
    ...defaults,
    ...keys,
    { created: 3, last: 101, relayed: 12 },
    ...[numbered, { ...fresh, number: 101, stage: 1 }, settled, relayed],
  ]);
});
