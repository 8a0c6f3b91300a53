/** The inbox and its index, on the heap and in pages. */
import { NodeCache } from '@quorate/consensus/state/pages/node-cache';
import { Pages } from '@quorate/consensus/state/pages/pages';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Message } from '../../src/actors/message.ts';
import { Inbox } from '../../src/actors/replicated/inbox.ts';
import { messageFrom } from '../../src/actors/replicated/message-queue.ts';
import { beyond } from '../../src/actors/replicated/pages/bytes.ts';
import { area } from '../../src/actors/replicated/pages/rows.ts';
import { TreeShelves } from '../../src/actors/replicated/pages/shelves.ts';
import { Tree } from '../../src/actors/replicated/pages/tree.ts';

const message = (fromId: string, toId: string): Message =>
  messageFrom('left', [fromId, 'left', toId, 0, 'add', null, null, null, 0]);
const numbersOf = (rows: Iterable<[number, Message]>): number[] => Array.from(rows, ([number]) => number);
const from = (first: number, count: number): number[] => Array.from({ length: count }, (_, at) => first + at);

/** @returns a function that starts the inbox again from its pages */
function inPages(cacheBytes?: number): () => Inbox {
  const cache = new NodeCache(cacheBytes);
  const pages = new Pages(expect.unreachable as never, () => cache);
  return () => {
    pages.beforeFreeze?.();
    return new Inbox(new TreeShelves(pages));
  };
}

function filled(count: number, receiverOf: (number: number) => string, inbox = new Inbox()): Inbox {
  for (const number of from(1, count)) inbox.add(number, message('sender', receiverOf(number)));
  return inbox;
}

/** The receivers that one search finds, for a caller that passes over all their messages. */
function searched(inbox: Inbox, first: number): string[] {
  return Array.from(inbox.search(first), ([waiting]) => waiting?.[1].toId ?? []).flat();
}

test.for([
  ['on the heap', undefined],
  ['in pages', 2 ** 20],
  ['in pages with a small cache', 8_192],
] as const)(
  '%s, a message is stuck exactly if its lane has failed or its receiver is set aside',
  ([, bytes]) => {
    const id = fc.constantFrom('a', 'aa', `${'é'.repeat(510)}1`, `${'é'.repeat(510)}2`);
    const actions = ['add', 'add', 'add', 'take', 'drop', 'fail', 'setAside', 'takeUp', 'restart'] as const;
    const step = fc.tuple(fc.constantFrom(...actions), id, id, fc.nat(3));
    const property = fc.property(fc.array(step, { minLength: 40, maxLength: 100 }), (steps) => {
      const start = bytes === undefined ? undefined : inPages(bytes);
      let inbox = start?.() ?? new Inbox();
      const aside = new Set<string>();
      let all: [number, Message][] = [];
      const laneWith = ({ fromId, toId }: Message) =>
        numbersOf(all.filter(([, other]) => other.fromId === fromId && other.toId === toId));
      for (const [at, [action, sender, toId, place]] of steps.entries()) {
        const sent = message(sender.slice(-2), toId);
        const lane = laneWith(sent);
        if (action === 'restart') {
          if (start !== undefined) aside.clear();
          inbox = start?.() ?? inbox;
        } else if (action === 'add' || lane[0] === undefined) inbox.add(at + 1, sent);
        else {
          if (action === 'takeUp') inbox.takeUp(toId);
          else if (action === 'drop') inbox.take(lane[place % lane.length] as number);
          else inbox[action](lane[0], 'failed', 100 * place);
          aside[action === 'setAside' ? 'add' : 'delete'](toId);
        }
        all = [...inbox.range()];
        const visible = all.filter(([, one]) => !aside.has(one.toId));
        const ready = visible.filter(([, one]) => !inbox.retries.has(laneWith(one)[0] as number));
        const timeOf = (number: number) => inbox.retries.get(number)?.[2] ?? Number.POSITIVE_INFINITY;
        const failed = numbersOf(visible).filter((number) => inbox.retries.has(number));
        failed.sort((one, other) => timeOf(one) - timeOf(other));
        const byReceiver = (rows: [number, Message][]) =>
          numbersOf(rows.sort(([, one], [, other]) => one.toId.localeCompare(other.toId)));
        expect({
          count: inbox.loadBeside().count,
          wakeAtMs: inbox.wakeAtMs,
          ready: numbersOf(inbox.ready()),
          failed: numbersOf(inbox.retriesDueBy(60_000)),
          found: byReceiver([...inbox.search(at >> 1)].flatMap((run) => [...run])),
        }).toEqual({
          count: ready.length,
          wakeAtMs: ready.length > 0 ? 0 : timeOf(failed[0] ?? 0),
          ready: numbersOf(ready),
          failed,
          found: byReceiver(ready.filter(([number]) => number >= at >> 1)),
        });
      }
    });
    fc.assert(property, { numRuns: 12 });
  },
);

test('the index of a long inbox catches up in steps, and no message passes a failed one meanwhile', () => {
  const start = inPages();
  let inbox = filled(4_000, (number) => (number <= 3_000 ? 'busy' : `${number % 2}`), start());
  // Another leader has found this message by a search.
  inbox.fail(3_001, 'failed', 0);
  inbox.take(3_002);
  inbox.add(4_001, message('sender', '1'));
  expect(numbersOf(inbox.ready())).toEqual(from(1, 2_054));
  inbox = start();
  expect(inbox.backlogFor('right').stuck.count).toBe(40);
  const even = from(3_003, 998).filter((number) => number % 2 === 0);
  expect(numbersOf(inbox.ready())).toEqual([...from(1, 3_000), ...even]);
  expect([inbox.loadBeside().count, numbersOf(inbox.retriesDueBy(1_000))]).toEqual([3_499, [3_001]]);
});

test('a failed message beyond the index is retried after all before it were handled', () => {
  const inbox = filled(1_026, (number) => `${number}`);
  inbox.fail(1_026, 'failed', 0);
  for (const number of from(1, 1_025)) inbox.take(number);
  expect([inbox.wakeAtMs, numbersOf(inbox.ready())]).toEqual([1_000, []]);
});

test('a message with a low number that arrives late is indexed too', () => {
  const inbox = new Inbox();
  for (const number of from(10, 1_100)) inbox.add(number, message('sender', 'stuck'));
  inbox.fail(10, 'failed', 0);
  inbox.add(5, message('sender', 'other'));
  expect([numbersOf(inbox.ready()), inbox.loadBeside().count]).toEqual([[5], 1]);
});

test('a search that finds nothing starts the index, and then reads one message of a busy actor', () => {
  const inbox = filled(5_000, (number) => (number < 5_000 ? 'busy' : 'quiet'));
  expect(searched(inbox, 2)).toEqual(Array(4_096).fill('busy'));
  for (let wake = 0; wake < 4; wake++) inbox.ready();
  expect(searched(inbox, 2)).toEqual(['busy', 'quiet']);
});

test('each search of many receivers includes the newest, and two more include all', () => {
  const inbox = filled(1_400, (number) => `${10_000 + number}`);
  inbox.fail(1, 'failed', 0);
  inbox.ready();
  const searches = from(0, 3).map(() => searched(inbox, 0));
  expect(searches.map((ids) => [ids.length <= 640, ids.includes('11400')])).toEqual(
    Array(3).fill([true, true]),
  );
  expect(searches.map((ids) => new Set(ids).size)).toEqual(searches.map((ids) => ids.length));
  expect(new Set(searches.flat()).size).toBe(1_399);
});

test('the first message beyond the index can fail or be taken', () => {
  for (const action of ['fail', 'take'] as const) {
    const inbox = filled(1_030, (number) => (number < 1_025 ? 'stuck' : 'other'));
    inbox.fail(1, 'failed', 0);
    inbox[action](1_025, 'failed', 0);
    const ready = numbersOf(inbox.ready());
    expect([ready, inbox.loadBeside().count]).toEqual(action === 'fail' ? [[], 0] : [from(1_026, 5), 5]);
    expect(numbersOf(inbox.retriesDueBy(1_000))).toEqual(action === 'fail' ? [1, 1_025] : [1]);
  }
});

test('a message that follows dropped ones holds up its lane when it fails', () => {
  const inbox = filled(5, () => 'one');
  inbox.fail(1, 'failed', 0);
  for (const number of [3, 2, 1]) inbox.take(number);
  inbox.fail(4, 'failed', 0);
  expect([numbersOf(inbox.ready()), numbersOf(inbox.retriesDueBy(1_000))]).toEqual([[], [4]]);
});

test('a restart shows the messages that were set aside, and an empty inbox leaves no rows', () => {
  const pages = new Pages(expect.unreachable as never);
  const start = (): Inbox => {
    pages.beforeFreeze?.();
    return new Inbox(new TreeShelves(pages));
  };
  const first = filled(6, (number) => `${number % 3}`, start());
  for (const number of [1, 4, 2]) first.setAside(number);
  first.takeUp('absent');
  first.takeUp('0');
  expect([numbersOf(first.ready()), first.loadBeside().count]).toEqual([[3, 6], 2]);
  const second = start();
  expect(numbersOf(second.ready())).toEqual(from(1, 6));
  second.fail(1, 'failed', 0);
  second.setAside(2);
  const third = start();
  for (const number of [4, 1, 2, 3, 5, 6]) third.take(number);
  pages.beforeFreeze?.();
  expect(Array.from(new Tree(pages).range('', beyond), ([key]) => key)).toEqual([area.head]);
});

test('searches and the index read large messages a few at a time', () => {
  const inbox = new Inbox();
  const body = new Uint8Array(2 ** 20);
  for (const number of from(1, 30)) inbox.add(number, { ...message('sender', `${100 + number}`), body });
  const searches = from(0, 2).map(() => searched(inbox, 1).length);
  inbox.fail(1, 'failed', 0);
  expect([searches, numbersOf(inbox.ready()), searched(inbox, 1).length]).toEqual([[8, 8], from(2, 15), 8]);
});

test('due retries continue from the later of two messages, of which one may be gone', () => {
  const inbox = filled(4, (number) => `${number}`);
  for (const number of from(1, 4)) inbox.fail(number, 'failed', 10 - number);
  const due = (...starts: number[]) => numbersOf(inbox.retriesDueBy(2_000, ...starts)).join();
  expect([due(), due(3, 2), due(2, 3), due(3, 9)]).toEqual(['4,3,2,1', '2,1', '2,1', '3,2,1']);
});
