/** The limits on stuck messages. All messages share one large body, so that a few reach the limits in bytes. */

import { builtInKey } from '@quorate/consensus/state/machine-extensions';
import { expect, test } from 'vitest';
import { actorCommandKind as kind, type Message } from '../../src/actors/message.ts';
import { Mail } from '../../src/actors/replicated/mail.ts';
import { loadMax, messageFrom, noLoad, rowOf } from '../../src/actors/replicated/message-queue.ts';
import { requireRoomForMessages } from '../../src/actors/replicated/send-limits.ts';
import { account } from './bank.ts';
import type { Machine } from './log.ts';
import { asOf } from './releases.ts';

const mebibyte = new Uint8Array(2 ** 20);
const forwarded = Number.POSITIVE_INFINITY;
const message = (fromId: string, toId: string, reply: string | null = null): Message =>
  messageFrom('left', [fromId, 'left', toId, 0, 'add', null, reply, null, 0]);

/** @returns the number of the first message */
function fill(mail: Mail, fromId: string, toId: string, mebibytes: number): number {
  mail.identify('left', 'origin');
  for (let count = 0; count < mebibytes; count++)
    mail.inbox.add(++mail.lastNumber, { ...message(fromId, toId), body: mebibyte });
  return mail.lastNumber - mebibytes + 1;
}

/** The index catches up in the wakes that follow. */
function stop(mail: Mail, how: 'fail' | 'setAside', number: number): void {
  mail.inbox[how](number, 'failed', 0);
  for (let wake = 0; wake < 16; wake++) mail.inbox.ready();
}

const sending =
  (mail: Mail, sent: Message, factor = 1) =>
  () =>
    requireRoomForMessages(mail, [sent], [], factor);

test('a pair has the lower limit only while its first message is stuck, and so do requests for its replies', () => {
  const mail = new Mail();
  const first = fill(mail, 'a', 'b', 40);
  expect(sending(mail, message('a', 'b'))).not.toThrow();
  stop(mail, 'fail', first);
  expect(sending(mail, message('a', 'b'))).toThrow('from one sender');
  expect(sending(mail, message('b', 'a', 'keep'))).toThrow('from one sender');
  expect(sending(mail, message('b', 'a'))).not.toThrow();
  expect(sending(mail, message('a', 'b'), forwarded)).not.toThrow();
  mail.inbox.take(first);
  expect(sending(mail, message('a', 'b'))).not.toThrow();
});

test('forwarding to a full actor fails, but two full actors do not wait for each other', () => {
  const mail = new Mail();
  stop(mail, 'fail', fill(mail, 'a', 'b', 256));
  expect(sending(mail, message('a', 'b'), forwarded)).toThrow('from all senders');
  stop(mail, 'fail', fill(mail, 'b', 'a', 256));
  expect(sending(mail, message('a', 'b'), forwarded)).not.toThrow();
});

test('the backlog of a busy actor counts only for messages to that actor', () => {
  const mail = new Mail();
  fill(mail, 'a', 'busy', 255);
  expect(sending(mail, message('x', 'busy'))).not.toThrow();
  fill(mail, 'a', 'busy', 1);
  expect(sending(mail, message('x', 'busy'))).toThrow('too many messages are waiting');
  expect(sending(mail, message('x', 'busy'), forwarded)).not.toThrow();
  expect(sending(mail, message('a', 'idle'))).not.toThrow();
  expect(mail.inbox.loadBeside()).toEqual(noLoad);
  for (const [number] of [...mail.inbox.range(0, 251)]) mail.inbox.take(number);
  expect(mail.inbox.loadBeside()).toEqual(mail.inbox.load);
});

test('another group delivers past a busy actor, and is held at what its outbox and the inbox allow', () => {
  const mail = new Mail();
  fill(mail, 'a', 'busy', 511);
  const { stuck, ...rest } = mail.inbox.backlogFor('right');
  expect(rest).toEqual({ isFull: false, holds: [] });
  expect(mail.accept('right', 'other', [[1, rowOf(message('x', 'idle'))]], stuck)).toBe(true);
  const last = fill(mail, 'a', 'busy', 1);
  expect(mail.inbox.backlogFor('right')).toMatchObject({ isFull: false, holds: [['busy', '', true]] });
  expect(sending(mail, message('x', 'busy'), forwarded)).not.toThrow();
  mail.inbox.take(last);
  expect(mail.inbox.backlogFor('right').holds).toEqual([]);
});

test('another group is held only for its own full lanes, and for receivers that are stuck', () => {
  const mail = new Mail();
  stop(mail, 'fail', fill(mail, 'x', 'y', 256));
  stop(mail, 'fail', fill(mail, 'a', 'b', 32));
  expect(mail.inbox.backlogFor('right').holds).toEqual([['y', '', false]]);
  expect(mail.inbox.backlogFor('left').holds).toEqual([
    ['b', 'a', false],
    ['y', '', false],
    ['y', 'x', false],
  ]);
});

test('the stuck messages of a definition are bounded', () => {
  const mail = new Mail();
  for (const id of ['b', 'c', 'd']) {
    expect(sending(mail, message('x', 'y'))).not.toThrow();
    stop(mail, 'setAside', fill(mail, 'a', id, 256));
  }
  expect(sending(mail, message('x', 'y'))).toThrow('too many messages are waiting');
});

test('whether a full inbox accepts a message depends only on the command and the version', () => {
  const results = [asOf('0.3.0', account), account].map((definition) => {
    const machine = definition?.create() as Machine;
    const { mail } = machine[builtInKey].state();
    stop(mail, 'setAside', fill(mail, 'a', 'b', 256));
    const accept = [kind.accept, 'right', 'other', [[1, rowOf(message('x', 'y'))]]] as const;
    return [accept, [...accept, loadMax] as const].map((command) =>
      machine.apply(command, undefined as never),
    );
  });
  expect(results).toEqual([
    [false, false],
    [false, true],
  ]);
});
