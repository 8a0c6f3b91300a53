// @module-tag slow
/** A state in pages against one on the heap, under the same random changes, through restores and a conversion. */

import { NodeCache } from '@quorate/consensus/state/pages/node-cache';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { drained } from '@quorate/consensus/state/state-bytes';
import { type Random, seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import type { Actor, PendingTimer } from '../../../src/actors/actor.ts';
import type { MessageRow, NumberedRow } from '../../../src/actors/message.ts';
import { packState, stateToBytes } from '../../../src/actors/packed-state.ts';
import type { CollectionChanges } from '../../../src/actors/replicated/effects.ts';
import { GroupState } from '../../../src/actors/replicated/group-state.ts';
import { laneOf } from '../../../src/actors/replicated/inbox.ts';
import { noLoad } from '../../../src/actors/replicated/message-queue.ts';
import { beyond, u32 } from '../../../src/actors/replicated/pages/bytes.ts';
import { boundsOf, encodeKey } from '../../../src/actors/replicated/pages/collection-keys.ts';
import { HeapCopy } from '../../../src/actors/replicated/pages/heap-copy.ts';
import { area } from '../../../src/actors/replicated/pages/rows.ts';
import { TreeShelves } from '../../../src/actors/replicated/pages/shelves.ts';
import * as layout from '../../../src/actors/replicated/pages/tree-page.ts';

const context = { leaseTimeMs: 0, notify: () => undefined };
const ids = [...'abcdefghijklmnopqrstuvwxyzé\uffff😀', 'a\0', 'x'.repeat(1_024)];

class Stored {
  readonly pages: Pages;
  state!: GroupState;

  constructor(cache: NodeCache) {
    this.pages = new Pages(expect.unreachable as never, () => cache);
  }

  open(): this {
    this.state = new GroupState(new TreeShelves(this.pages));
    return this;
  }

  async reopened(): Promise<Stored> {
    const next = new Stored(this.pages.cached.cache);
    await next.pages.restore(drained(this.pages.image()), undefined);
    await this.pages.close();
    return next.open();
  }
}

/** Draws a change from what `model` holds. */
function drawChange(random: Random, model: GroupState): (state: GroupState) => unknown {
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.below(items.length || 1)] as Item;
  const [id, to, atMs] = [oneOf(ids), oneOf(['own', 'own', 'other', 'third']), random.below(100)];
  const body = new Uint8Array(oneOf([0, 10, 3_000])).fill(atMs);
  const row: MessageRow = [oneOf(ids.slice(0, 3)), to, oneOf(ids.slice(0, 4)), 0, 'note', body, 'keep', 1, 0];
  const { inbox, lastNumber } = model.mail;
  const firsts = new Map([...inbox.range()].reverse().map(([number, message]) => [laneOf(message), number]));
  const first = oneOf([...firsts.values()]) as number | undefined;
  const recent = lastNumber - random.below(20);
  const job = model.outbox.lastNumber - random.below(5);
  const timers = oneOf<Actor['timers']>([
    [],
    model.actors.get(id)?.timers ?? [],
    [['one', atMs, atMs + random.below(2)]],
    [['one', atMs, atMs + 60] as PendingTimer, ['two', 2 ** 45, 2 ** 45]],
  ]);
  const actor = {
    state: packState('s'.repeat(oneOf([1, 2, 5_000]))),
    timers,
    mark: [2 + atMs, atMs % 2] as const,
  };
  const put = (state: GroupState) => {
    // The machine passes the stored list if the timers are unchanged.
    const isSame = timers === modelTimers;
    state.put(id, { ...actor, timers: (isSame && state.actors.get(id)?.timers) || timers }, context);
  };
  const modelTimers = model.actors.get(id)?.timers;
  const incoming: NumberedRow[] = [[lastNumber + 1, row]];
  return oneOf<(state: GroupState) => unknown>([
    ...Array.from({ length: 6 }, () => put),
    (state) => state.put(id, undefined, context),
    ({ mail }) => mail.send(row, context),
    ({ mail }) => mail.send(row, context),
    ({ mail }) => atMs < 20 && mail.identify('own', 'origin'),
    ({ mail }) => mail.name && mail.accept('other', `origin ${atMs % 2}`, incoming),
    ({ mail }) => first && mail.inbox.take(first),
    ({ mail }) => first && mail.inbox.take(first),
    ({ mail }) => first && mail.inbox.fail(first, 'failed', atMs),
    ({ mail }) => atMs < 20 && mail.inbox.timeWentBack(atMs),
    ({ mail }) => mail.confirm(to, recent - 20, ''),
    ({ mail }) => mail.reportFailure(to, recent, 'down'),
    ({ mail }) => mail.hold(to, atMs < 50 ? [] : [[id, '', false]]),
    ({ mail }) => mail.name && mail.drop(recent, context),
    (state) => {
      state.enqueue([body, atMs, ['queue', 'task'] as never], context);
      state.mail.awaitJob(state.outbox.lastNumber, [id, 'keep', body]);
    },
    (state) => state.dropRelayed(job - 3, '', context),
    ({ mail }) => mail.name && mail.settleJob(job, [1, body], '', noLoad),
    ({ mail }) => mail.forgetJob(job),
    ({ defaults }) => defaults.add([atMs % 3, id, stateToBytes(packState(atMs))]),
    ({ wall }) => wall.nowMs++,
  ]);
}

function timersOf({ actors }: GroupState): unknown {
  return [actors.nextToWake, [...actors.dueBy(80)], [...actors.dueBy(80, 'c')], actors.sizeWithTimers];
}

function contentOf(state: GroupState): unknown {
  const { actors, mail, outbox, defaults } = state;
  const rows = Object.values(mail.tables()).map((table) => [...table]);
  return {
    digest: state.digest,
    actors: Array.from(actors.range('b'), ([id, actor]) => [id, actor, actors.get(id)?.revision]),
    counts: state.query(['counts']),
    timers: [timersOf(state), [...actors.withFailedTimers()]],
    ready: Array.from(mail.inbox.ready(), ([number, { toId, handler }]) => [number, toId, handler]),
    retries: [...mail.inbox.retriesDueBy(2_000)].map(([number]) => number),
    inbox: [mail.inbox.wakeAtMs, mail.inbox.firstNumber, mail.inbox.backlogFor('other')],
    rows: JSON.stringify([rows, outbox.firstPage(), outbox.firstNumber, defaults.rows()], (_, value) =>
      value instanceof Uint8Array ? [value.length, value[0]] : value,
    ),
  };
}

test.each([1, 4])('seed %i gives the same state in pages as on the heap', async (seed) => {
  const random = seededRandom(seed);
  const heap = new GroupState();
  let stored = new Stored(new NodeCache(seed * 6_000)).open();
  for (let step = 0; step < 1_000; step++) {
    const change = drawChange(random, heap);
    expect(change(stored.state) ?? 0).toEqual(change(heap) ?? 0);
    if (step % 5 === 0) expect(timersOf(stored.state)).toEqual(timersOf(heap));
    if (!random.chance(0.04)) continue;
    if (random.chance(0.5)) stored = await stored.reopened();
    else await stored.pages.image().close();
    expect(contentOf(stored.state)).toEqual(contentOf(heap));
  }
});

test('timers that are set aside are hidden, but a peer gets them', async () => {
  const random = seededRandom(1);
  const [heap, plain, stored] = [new GroupState(), new GroupState(), new Stored(new NodeCache(4_096)).open()];
  for (let step = 0; step < 1_000; step++) {
    const [id, change] = [ids[random.below(ids.length)] as string, drawChange(random, plain)];
    const method = random.chance(0.6) ? 'setAside' : 'takeUp';
    for (const state of [heap, stored.state]) state.actors[method](id);
    for (const state of [plain, heap, stored.state]) change(state);
    expect(timersOf(stored.state)).toEqual(timersOf(heap));
  }
  for (const id of ids) stored.state.actors.setAside(id);
  expect([stored.state.actors.nextToWake, plain.actors.nextToWake]).toEqual([undefined, expect.anything()]);
  expect(timersOf((await stored.reopened()).state)).toEqual(timersOf(plain));
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])('seed %i converts a state that changes during the copy', async (seed) => {
  const random = seededRandom(seed);
  const heap = new GroupState();
  const change = (count: number): void => {
    for (let step = 0; step < count; step++) drawChange(random, heap)(heap);
  };
  // With the even seeds, the group learns its name during the copy.
  const { identify } = heap.mail;
  if (seed % 2 === 0) heap.mail.identify = () => undefined;
  change(300);
  for (const id of ids.slice(0, 5)) heap.actors.setAside(id);
  const stored = new Stored(new NodeCache(8_192)).open();
  const copy = new HeapCopy(heap, stored.state);
  for (let round = 1; round < seed; round++) {
    for (const _ of copy.follow()) change(random.below(4));
    heap.mail.identify = identify;
  }
  change(20);
  Array.from(copy.finish());
  expect(stored.pages.count * 4_096).toBeLessThan(copy.sizeBytes + 100_000);
  for (const id of ids) heap.actors.takeUp(id);
  expect(contentOf(stored.state)).toEqual(contentOf(heap));
  expect(contentOf((await stored.reopened()).state)).toEqual(contentOf(heap));
});

test('the end of a conversion copies only the messages and jobs that have changed last', () => {
  const heap = new GroupState();
  const add = (count: number): void => {
    for (let at = 0; at < count; at++) {
      for (const to of ['own', 'other'])
        heap.mail.send(['a', to, `${at % 7}`, 0, 'note', null, null, null, 0], context);
      heap.enqueue([null, 0, ['queue', 'task'] as never], context);
      heap.mail.awaitJob(heap.outbox.lastNumber, ['a', 'keep', null]);
    }
  };
  heap.mail.identify('own', 'own');
  add(300);
  heap.mail.inbox.fail(1, 'failed', 0);
  const { state } = new Stored(new NodeCache(8_192)).open();
  const copy = new HeapCopy(heap, state);
  Array.from(copy.follow());
  add(1);
  heap.mail.inbox.take(1);
  heap.mail.inbox.fail(15, 'failed', 0);
  heap.dropRelayed(1, '', context);
  expect(Array.from(copy.finish()).length).toBeLessThan(10);
  expect(contentOf(state)).toEqual(contentOf(heap));
});

test('a long backlog in pages is searched in order', () => {
  const { mail } = new Stored(new NodeCache()).open().state;
  mail.identify('own', 'own');
  for (let at = 0; at < 12_000; at++)
    mail.send(['a', 'own', `${at % 7}`, 0, 'note', null, null, null, 0], context);
  const ready = [...mail.inbox.ready()];
  expect(ready.map(([number]) => number)).toEqual(Array.from({ length: 12_000 }, (_, at) => at + 1));
  expect(ready[8]).toMatchObject([9, { toId: '1', handler: 'note' }]);
  expect(ready[4_201]).toMatchObject([4_202, { toId: '1', handler: 'note' }]);
});

test('collections equal maps, and the pages of dropped ones are used again', async () => {
  const random = seededRandom(1);
  let stored = new Stored(new NodeCache(4_096)).open();
  const model = new Map<string, Map<number, string>>();
  const bytesOf = (text: string) => stateToBytes(text as never);
  const write = (id: string, changes: CollectionChanges): void => {
    const { actors, collections } = stored.state;
    const owned = collections?.change(actors.get(id)?.owned, changes);
    expect(actors.put(id, { state: packState(0), timers: [], owned })).toBe(true);
  };
  for (let step = 0; step < 400; step++) {
    const [id, name] = [`${random.below(3)}`, random.chance(0.5) ? 'x' : 'y'];
    const [dropsAll, isCleared] = [random.chance(0.02), random.chance(0.04)];
    for (const other of 'xy') if (dropsAll || (isCleared && other === name)) model.delete(id + other);
    const map = model.get(id + name) ?? new Map<number, string>();
    model.set(id + name, map);
    const rows = Array.from({ length: random.below(8) }, () => {
      const [key, value] = [
        random.below(40),
        random.chance(0.3) ? null : packState('v'.repeat(random.below(5_000))),
      ];
      if (value === null) map.delete(key);
      else map.set(key, value);
      return [bytesOf(encodeKey(key)), value && bytesOf(value)] as const;
    });
    write(id, [dropsAll, [[name, isCleared, rows]]]);
    if (random.chance(0.1)) stored.state.collections?.sweep();
    if (random.chance(0.03)) stored = await stored.reopened();
    const found = stored.state.rowsOf(id, name);
    const [from, limit] = [random.below(40), 1 + random.below(12)];
    const wanted = [...map].filter(([key]) => key >= from).sort(([one], [other]) => other - one);
    expect([found.size, found.has(encodeKey(from)), found.get(encodeKey(from))]).toEqual([
      map.size,
      map.has(from),
      map.get(from),
    ]);
    expect(found.page(...boundsOf(from, undefined), true, limit, 2 ** 20)).toEqual([
      wanted.slice(0, limit).map(([key, value]) => [encodeKey(key), value]),
      wanted.length > limit,
    ]);
    expect(found.page(...boundsOf(from, undefined), false, limit, 1)[0]).toHaveLength(
      Math.sign(wanted.length),
    );
  }
  const large = Array.from(
    { length: 1_000 },
    (_, key) => [bytesOf(encodeKey(key)), new Uint8Array(1_000)] as const,
  );
  write('0', [false, [['x', false, large]]]);
  for (const id of '012') write(id, [true, []]);
  let sweeps = 0;
  for (; stored.state.collections?.hasGarbage; sweeps++) stored.state.collections.sweep();
  expect(sweeps).toBeGreaterThan(4);
  expect(stored.pages.count - stored.pages.freeBytes / 4_096).toBeLessThan(8);
});

test('the busy actors of all groups share the cache of their node', () => {
  const cache = new NodeCache(100_000);
  const groups = Array.from({ length: 10 }, () => new Stored(cache).open());
  let mostBytes = 0;
  for (const { state } of groups)
    for (let step = 0; step < 1_000; step++) {
      state.put(`${step % 200}`, { state: packState(step), timers: [] }, context);
      mostBytes = Math.max(mostBytes, cache.heldBytes);
    }
  expect(mostBytes).toBeGreaterThan(60_000);
  expect(mostBytes).toBeLessThan(2 * cache.bytes);
  for (const { pages } of groups) void pages.close();
  expect(cache).toMatchObject({ heldBytes: 0, shares: 0 });
});

test.for([1, 2])(
  'the pages hold no state or value that was deleted, replaced or swept: seed %i',
  async (seed) => {
    const random = seededRandom(seed);
    let stored = new Stored(new NodeCache(16_384)).open();
    /** By actor: the marks in its state and in its entries. */
    const live = new Map<string, Map<number | 'state', string>>();
    const marked = (mark: string) => packState(mark.repeat(3 + random.below(random.chance(0.1) ? 600 : 20)));
    for (let step = 1; step <= 1_500; step++) {
      const { state } = stored;
      const [id, key] = [`${random.below(1 + random.below(60))}`, random.below(4)];
      const before = state.actors.get(id)?.owned;
      if (random.chance(0.1)) {
        state.collections?.dropAll(before);
        state.put(id, undefined, context);
        state.collections?.sweep();
        live.delete(id);
      } else {
        const marks = (live.get(id) ?? new Map()).set('state', `<s${step}>`).set(key, `<v${step}>`);
        if (random.chance(0.3)) marks.delete(key);
        const row = [
          Buffer.from(encodeKey(key), 'latin1'),
          marks.has(key) ? stateToBytes(marked(marks.get(key))) : null,
        ] as const;
        const owned = state.collections?.change(before, [false, [['lines', false, [row]]]]);
        state.put(id, { state: marked(marks.get('state')), timers: [], owned }, context);
        live.set(id, marks);
      }
      if (step % 50 > 0) continue;
      let text = '';
      for await (const chunk of drained(stored.pages.image())) text += Buffer.from(chunk).toString('latin1');
      const wanted = [...live.values()].flatMap((marks) => [...marks.values()]);
      expect([...new Set(text.match(/<[sv]\d+>/g))].sort()).toEqual(wanted.sort());
      if (random.chance(0.3)) stored = await stored.reopened();
    }
  },
);

test('an actor gets a slot only at its second change within a generation', () => {
  const { pages } = new Stored(new NodeCache(16_384));
  const shelves = new TreeShelves(pages);
  const state = new GroupState(shelves);
  const put = (id: number, value: number) =>
    state.put(`${id}`, { state: packState(value), timers: [] }, context);
  const slots = () => [...shelves.tree.range(area.busy, area.busy + beyond)];
  // The ids of one round fill the cache several times, so the next round finds them forgotten.
  for (let round = 0; round < 3; round++) for (let id = 0; id < 1_000; id++) put(id, round);
  expect(slots()).toHaveLength(0);
  put(999, 3);
  expect(slots()).toHaveLength(1);
});

test('a removed actor is forgotten among those that have changed once', () => {
  const shelves = new TreeShelves(new Stored(new NodeCache(2 ** 20)).pages);
  const state = new GroupState(shelves);
  const put = (value: number) => state.put('ada', { state: packState(value), timers: [] }, context);
  const slots = () => [...shelves.tree.range(area.busy, area.busy + beyond)];
  put(0);
  put(1);
  state.put('ada', undefined, context);
  put(0);
  put(1);
  expect(slots()).toHaveLength(0);
  put(2);
  expect(slots()).toHaveLength(1);
});

test('a removal also erases the copies of a state in the slots that release 0.4.0 has deleted', () => {
  const { pages } = new Stored(new NodeCache(2 ** 20));
  const shelves = new TreeShelves(pages);
  const [state, { tree }] = [new GroupState(shelves), shelves];
  state.put('ada', { state: packState('address'), timers: [] }, context);
  const slots = Array.from({ length: 40 }, (_, at) => `${area.busy}0${u32(at)}`);
  for (const slot of slots) tree.set(slot, 'x'.repeat(500) + beyond);
  const numbers = Array.from({ length: pages.count }, (_, at) => at);
  const leaves = numbers.filter((number) => pages.view(number)[0] === layout.pageKind.leaf);
  for (const number of leaves) {
    const page = pages.edit(number);
    const at = page.indexOf(layout.keyAt(page, 1), 0, 'latin1');
    layout.remove(page, 1);
    page.write('address', at);
  }
  const rows = [...tree.range(area.busy, beyond)];

  state.put('ada', undefined, context);
  expect(leaves.length).toBeGreaterThan(3);
  expect(numbers.filter((number) => pages.view(number).includes('address'))).toEqual([]);
  expect([...tree.range(area.busy, beyond)]).toEqual(rows);
});
