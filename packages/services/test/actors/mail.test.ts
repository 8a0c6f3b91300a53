/** The rules by which each message and each outcome of a job arrives once, and in order. */
import { NotYet } from '@quorate/consensus';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import {
  type MessageRow,
  messageKind,
  type NumberedRow,
  type OutgoingPage,
} from '../../src/actors/message.ts';
import { Mail } from '../../src/actors/replicated/mail.ts';
import { loadMax, messageFrom, noLoad, repliesTo, rowOf } from '../../src/actors/replicated/message-queue.ts';
import { TreeShelves } from '../../src/actors/replicated/pages/shelves.ts';
import { fromStored } from '../../src/format/value.ts';

const topics: unknown[] = [];
const context = { leaseTimeMs: 0, notify: (topic: unknown) => void topics.push(topic) };
const call = (to: string, toId = 'b', reply: string | null = 'keep'): MessageRow => [
  'a',
  to,
  toId,
  messageKind.call,
  'add',
  1,
  reply,
  2,
  0,
];
const replyTo = (request: number): MessageRow => [
  'b',
  'left',
  'a',
  messageKind.value,
  'keep',
  3,
  null,
  2,
  request,
];
const numbersOf = (rows: Iterable<readonly [number, unknown]> = []) => Array.from(rows, ([number]) => number);

function named(name = 'left', origin = 'origin'): Mail {
  const mail = new Mail();
  mail.identify(name, origin);
  return mail;
}

function restored(mail: Mail): Mail {
  const copy = new Mail();
  const restorers: Record<string, (row: never) => unknown> = copy.restorers();
  for (const [table, rows] of Object.entries(mail.tables()))
    for (const row of rows) restorers[table]?.(row as never);
  expect(copy.digest).toBe(mail.digest);
  return copy;
}

test('messages within a group move to its inbox when it first learns its name', () => {
  const mail = new Mail();
  mail.countFrom(50);
  expect([mail.digest, mail.tables().mail]).toEqual(['', []]);
  for (const to of ['left', 'right', 'left']) mail.send(call(to), context);
  const copy = restored(mail);
  expect(copy.lastNumber).toBe(3);
  copy.identify('left', 'origin');
  copy.identify('right', 'other');
  copy.countFrom(50);
  copy.countFrom(10);
  copy.send(call('left'), context);
  expect(Array.from(copy.inbox.range(), ([number, { from }]) => [number, from])).toEqual([
    [1, 'left'],
    [3, 'left'],
    [51, 'left'],
  ]);
  expect([[...copy.outboxes.keys()], copy.loadFor('left')?.count, copy.loadFor('right')?.count]).toEqual([
    ['right'],
    3,
    1,
  ]);
  expect(restored(named()).name).toBe('left');
});

test('a courier is woken, reads after its last message, and confirms exactly what it has delivered', () => {
  const mail = named();
  const wait = mail.outgoingAfter('right', 0) as NotYet;
  topics.length = 0;
  for (const reply of ['keep', null, 'keep']) mail.send(call('right', 'b', reply), context);
  expect(new Set(topics)).toEqual(new Set(wait.topics));
  expect(mail.outgoingAfter('right', 3)).toBeInstanceOf(NotYet);
  expect(mail.outgoingAfter('right', 1)).toEqual([
    'origin',
    [
      [2, call('right', 'b', null)],
      [3, call('right').with(8, 3)],
    ],
  ]);
  // Earlier releases reject a snapshot with this table.
  expect(mail.tables().holds).toEqual([]);
  mail.reportFailure('right', 1, 'down');
  mail.reportFailure('right', 9, 'late');
  mail.hold('right', [['b', '', false]]);
  const copy = restored(mail);
  expect(copy.outboxes.get('right')).toMatchObject({ error: 'down', holds: [['b', '', false]] });
  copy.confirm('right', 2, 'courier');
  expect(numbersOf(copy.outboxes.get('right')?.range())).toEqual([3]);
  expect(copy.outboxes.get('right')).toMatchObject({ error: null, mover: 'courier' });
  copy.confirm('unknown', 3, '');
  copy.hold('unknown', []);
  copy.reportFailure('unknown', 3, 'down');
  expect([...copy.outboxes.keys()]).toEqual(['right']);
});

test('a page of outgoing messages is limited in bytes, so that it fits into a command', () => {
  const mail = named();
  const large = call('right').with(5, new Uint8Array(400_000)) as unknown as MessageRow;
  for (let count = 0; count < 3; count++) mail.send(large, context);
  expect(numbersOf((mail.outgoingAfter('right', 0) as OutgoingPage)[1])).toEqual([1, 2]);
});

test('the digest shows a message that differs in size, and an awaited job', () => {
  const digests = [
    undefined,
    call('left'),
    call('left', 'longer'),
    call('right'),
    call('right', 'longer'),
  ].map((row) => {
    const mail = new Mail();
    if (row === undefined) mail.awaitJob(7, ['a', 'keep', 2]);
    else {
      mail.identify('left', 'origin');
      mail.send(row, context);
    }
    return mail.digest;
  });
  expect(new Set([new Mail().digest, ...digests]).size).toBe(6);
});

/** A group whose actor calls the other group and answers its calls. The context of a call is its serial number. */
class Side {
  mail: Mail;
  readonly sent: number[] = [];
  readonly dropped = new Set<unknown>();
  readonly calls: unknown[] = [];
  readonly replies: unknown[] = [];
  /** What couriers have read. They may deliver any of it again. */
  readonly pages: OutgoingPage[] = [];
  /** The last number of each page that was delivered. */
  readonly delivered: number[] = [];

  constructor(name: string) {
    this.mail = named(name, `origin of ${name}`);
  }

  call({ mail: { name } }: Side): void {
    this.sent.push(this.sent.length);
    this.mail.send(call(name).with(7, this.sent.length - 1) as unknown as MessageRow, context);
  }

  read(other: Side): void {
    const page = this.mail.outgoingAfter(other.mail.name, 0);
    if (!(page instanceof NotYet)) this.pages.push(page);
  }

  deliver(other: Side, page = this.pages.at(-1)): void {
    if (page && other.mail.accept(this.mail.name, ...page))
      this.delivered.push(...numbersOf(page[1]).slice(-1));
  }

  handle(): void {
    for (const [number] of [...this.mail.inbox.range()]) {
      const message = this.mail.inbox.take(number);
      (message.kind === messageKind.call ? this.calls : this.replies).push(message.context);
      for (const reply of repliesTo(message, [messageKind.value, 0])) this.mail.send(rowOf(reply), context);
    }
  }

  drop(number: number): void {
    const message = [...this.mail.outboxes.values()][0]?.get(number);
    if (message?.kind === messageKind.call && this.mail.drop(number, context))
      this.dropped.add(message.context);
  }
}

test.for([1, 2, 3])(
  'calls arrive once and in order, and get one reply each, whatever couriers repeat: seed %i',
  (seed) => {
    const random = seededRandom(seed);
    const recentOf = <Item>(items: readonly Item[]) => items.at(-1 - random.below(3));
    const [left, right] = [new Side('left'), new Side('right')];
    const ways = [
      [left, right],
      [right, left],
    ] as const;
    for (let step = 0; step < 400; step++) {
      const [one, other] = ways[random.below(2) as 0 | 1];
      const actions = [
        () => one.call(other),
        () => one.read(other),
        () => one.deliver(other, recentOf(one.pages)),
        () => one.mail.confirm(other.mail.name, recentOf(one.delivered) ?? 0, ''),
        () => one.handle(),
        () => one.drop(one.mail.lastNumber - random.below(8)),
        () => Object.assign(one, { mail: restored(one.mail) }),
      ];
      actions[random.below(actions.length)]?.();
    }
    for (const [one, other] of [...ways, ...ways]) {
      one.read(other);
      one.deliver(other);
      other.handle();
    }
    for (const [{ sent, dropped, replies }, { calls }] of ways) {
      expect(dropped.size).toBeGreaterThan(0);
      // A call that was dropped may have been delivered before.
      expect(calls).toEqual(sent.filter((serial) => !dropped.has(serial) || calls.includes(serial)));
      expect(replies.toSorted()).toEqual(sent.toSorted());
    }
  },
);

test('a call is not mistaken for the second reply to a request with its number', () => {
  const mail = named();
  mail.send(call('right'), context);
  mail.drop(1, context);
  mail.accept('right', 'other', [[1, call('left').with(8, 1) as unknown as MessageRow]]);
  mail.accept('third', 'another', [[1, replyTo(9)]]);
  mail.accept('right', 'other', [[2, replyTo(1)]]);
  expect(Array.from(mail.inbox.range(), ([, { kind }]) => kind)).toEqual([
    messageKind.error,
    messageKind.call,
    messageKind.value,
  ]);
});

test('a repeated delivery is accepted once for each origin, and a full inbox accepts nothing new', () => {
  const rows = [1, 2, 3].map((number): NumberedRow => [number, call('left')]);
  const first = named();
  expect(first.accept('right', 'one', rows.slice(0, 2))).toBe(true);
  const mail = restored(first);
  mail.accept('right', 'one', rows);
  mail.accept('right', 'two', rows.slice(0, 1));
  expect(numbersOf(mail.inbox.range())).toEqual([1, 2, 3, 4]);
  mail.inbox.load.count = loadMax.count;
  expect([mail.accept('right', 'one', rows), mail.accept('right', 'two', rows)]).toEqual([true, false]);
  mail.inbox.load.count = 4;
  mail.accept('right', 'two', rows);
  expect(mail.inbox.load.count).toBe(6);
});

test.for([
  ['reply confirm', [3]],
  ['confirm reply', [3]],
  ['reply drop', [3]],
  ['drop reply', ['ERR_OUTCOME_UNKNOWN']],
  ['drop confirm reply', ['ERR_OUTCOME_UNKNOWN']],
] as const)('a call gets one reply after: %s', ([steps, replies]) => {
  let mail = named();
  mail.send(call('right'), context);
  mail.reportFailure('right', 1, 'down');
  for (const step of steps.split(' ')) {
    if (step === 'reply') mail.accept('right', 'other', [[1, replyTo(1)]]);
    else if (step === 'confirm') mail.confirm('right', 1, '');
    else expect(mail.drop(1, context)).toBe(true);
    mail = restored(mail);
  }
  const waiting = Array.from(mail.inbox.range(2), ([, message]) => message);
  expect(waiting.map(({ body }) => fromStored<{ code?: string }>(body).code ?? body)).toEqual(replies);
  expect(waiting).toMatchObject([{ from: 'right', to: 'left', toId: 'a', handler: 'keep' }]);
  expect([mail.tables().answered, mail.outboxes.get('right')?.error]).toEqual([[], null]);
});

test('a dropped incoming call is answered with an error', () => {
  const mail = named();
  mail.accept('right', 'other', [[1, call('left')]]);
  expect([mail.drop(1, context), mail.drop(1, context)]).toEqual([true, false]);
  expect(fromStored(mail.outboxes.get('right')?.get(2)?.body ?? null)).toMatchObject({ code: 'ERR_ABORTED' });
});

test('the first outcome of a job counts, and the job is forgotten only after it', () => {
  const first = new Mail();
  first.awaitJob(7, ['a', 'keep', 2]);
  first.forgetJob(7);
  const mail = restored(first);
  mail.inbox.load.count = loadMax.count;
  expect(mail.settleJob(7, [messageKind.value, 1], 'one', noLoad)).toBe(false);
  mail.inbox.load.count = 0;
  for (const body of [2, 3]) expect(mail.settleJob(7, [messageKind.value, body], 'one', noLoad)).toBe(true);
  expect([...mail.inbox.range()]).toMatchObject([
    [1, { fromId: '7', toId: 'a', handler: 'keep', body: 2, context: 2 }],
  ]);
  expect(restored(mail).awaitedJobs.get(7)).toBeNull();
  mail.forgetJob(7);
  expect(mail.awaitedJobs.size).toBe(0);
});

test('a failed message holds up its lane until it is taken, and is retried ever later', () => {
  const first = named();
  expect(first.inbox.wakeAtMs).toBe(Number.POSITIVE_INFINITY);
  for (const toId of 'bcb') first.send(call('left', toId), context);
  expect(first.inbox.wakeAtMs).toBe(0);
  first.inbox.fail(1, 'failed', 100);
  const { inbox } = restored(first);
  expect([numbersOf(inbox.ready()), inbox.wakeAtMs]).toEqual([[2], 0]);
  inbox.take(2);
  inbox.setAside(2);
  expect([1_099, 1_100].map((nowMs) => numbersOf(inbox.retriesDueBy(nowMs)))).toEqual([[], [1]]);
  const retries = Array.from({ length: 7 }, () => {
    inbox.fail(1, 'failed', 0);
    return inbox.wakeAtMs;
  });
  expect(retries).toEqual([2_000, 4_000, 8_000, 16_000, 32_000, 50_000, 50_000]);
  inbox.timeWentBack(5);
  inbox.setAside(3);
  expect(inbox.wakeAtMs).toBe(Number.POSITIVE_INFINITY);
  inbox.takeUp('b');
  expect([inbox.wakeAtMs, inbox.retries.get(1)]).toEqual([5, ['failed', 8, 5]]);
  inbox.take(1);
  expect([numbersOf(inbox.ready()), inbox.retries.size, numbersOf(inbox.retriesDueBy(9))]).toEqual([
    [3],
    0,
    [],
  ]);
});

test('after a restart, the messages in the tree come before new ones, and a failed one still holds up its lane', () => {
  const pages = new Pages(expect.unreachable as never);
  const reopened = (): Mail => {
    pages.beforeFreeze?.();
    return new Mail(new TreeShelves(pages));
  };
  const first = reopened();
  first.accept('right', 'other', [[1, call('left')]]);
  first.awaitJob(7, ['a', 'keep', 2]);
  first.settleJob(7, [messageKind.value, 1], 'one', noLoad);
  const { inbox } = reopened();
  inbox.add(3, messageFrom('right', call('left')));
  expect(numbersOf(inbox.ready())).toEqual([1, 2, 3]);
  inbox.fail(1, 'failed', 0);
  expect(numbersOf(reopened().inbox.ready())).toEqual([2]);
});
