// @module-tag slow
/** A long inbox, its index and the work that awaits newer code stay in their pages. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { NodeCache } from '@quorate/consensus/state/pages/node-cache';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { expect, test, vi } from 'vitest';
import { packState } from '../../../src/actors/packed-state.ts';
import { GroupState } from '../../../src/actors/replicated/group-state.ts';
import { Inbox } from '../../../src/actors/replicated/inbox.ts';
import { messageFrom } from '../../../src/actors/replicated/message-queue.ts';
import { TreeShelves } from '../../../src/actors/replicated/pages/shelves.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

function emptyInbox() {
  const cache = new NodeCache(2 ** 20);
  const pages = new Pages(expect.unreachable as never, () => cache);
  const inbox = new Inbox(new TreeShelves(pages));
  let last = 0;
  const add = (toId: string): number => {
    inbox.add(++last, messageFrom('a', ['sender', 'a', toId, 0, 'note', null, null, null, 0]));
    return last;
  };
  return { pages, inbox, add };
}

test('stuck messages take no heap, and a start reads few of their pages', () => {
  const { pages, inbox, add } = emptyInbox();
  const addStuck = (first: number, end: number): number => {
    for (let at = first; at < end; at++) inbox.fail(add(`receiver number ${at}`), 'failed', at);
    pages.beforeFreeze?.();
    return heapBytes();
  };
  const before = addStuck(0, 2_000);
  // These pages are in memory, where each has an object on the heap.
  expect((addStuck(2_000, 12_000) - before) / 10_000).toBeLessThan(50);
  const ready = add('healthy');
  pages.beforeFreeze?.();
  const view = vi.spyOn(pages, 'view');
  const restarted = new Inbox(new TreeShelves(pages));
  expect(Array.from(restarted.ready(), ([number]) => number)).toEqual([ready]);
  expect(restarted.loadBeside().count).toBe(1);
  expect(view.mock.calls.length).toBeLessThan(50);
});

test('a healthy inbox gets an index when it is half full, which shows the busy actor', () => {
  const { pages, inbox, add } = emptyInbox();
  for (let at = 1; at < 50_000; at++) add(at > 10_000 ? `${at % 5}` : 'busy');
  expect([inbox.loadBeside().count, (pages.count * 4_096) / 50_000 < 70]).toEqual([49_999, true]);
  for (let at = 0; at < 4_000; at++) add('other');
  expect([inbox.loadBeside().count, inbox.busyLoadOf('busy').count]).toEqual([43_999, 10_000]);
});

test('the id of a stored message does not keep its body on the heap', () => {
  const { pages, inbox } = emptyInbox();
  const body = new Uint8Array(100_000);
  for (let number = 1; number <= 100; number++)
    inbox.add(
      number,
      messageFrom('a', ['sender', 'a', `receiver number ${number}`, 0, 'note', body, null, null, 0]),
    );
  pages.beforeFreeze?.();
  const before = heapBytes();
  const ids = Array.from(inbox.range(), ([, { toId }]) => toId);
  expect([heapBytes() - before < 2 ** 20, ids.length]).toEqual([true, 100]);
});

test('timers that await newer code take bounded heap, and all return', () => {
  const cache = new NodeCache(2 ** 18);
  const pages = new Pages(expect.unreachable as never, () => cache);
  const state = new GroupState(new TreeShelves(pages));
  const context = { leaseTimeMs: 0, notify: () => undefined };
  const idOf = (at: number): string => `actor number ${at}`;
  const actor = { state: packState({}), timers: [['old', 0, 0]], mark: undefined } as const;
  const leave = (first: number, end: number): number => {
    for (let at = first; at < end; at++) {
      state.put(idOf(at), actor, context);
      state.leave(idOf(at), undefined, (id) => `${id} has no handler`);
    }
    pages.beforeFreeze?.();
    return heapBytes();
  };
  const before = leave(0, 10_000);
  expect((leave(10_000, 20_000) - before) / 10_000).toBeLessThan(50);
  expect([state.actors.nextToWake, state.problem]).toEqual([
    undefined,
    expect.stringContaining('at least 10000'),
  ]);
  // Newer code changes an actor that is not listed, and then runs the timers of those that are.
  state.put(idOf(19_999), actor, context);
  expect([...state.actors.dueBy(0)]).toEqual([idOf(19_999)]);
  for (let at = 0; at < 10_000; at++) state.put(idOf(at), { ...actor, timers: [] }, context);
  const counts = Array.from({ length: 10 }, () => [...state.actors.dueBy(0)].length);
  expect([counts[0], counts.at(-1), state.problem]).toEqual([1_025, 10_000, undefined]);
});
