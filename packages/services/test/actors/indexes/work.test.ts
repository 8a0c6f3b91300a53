/** The work of an index in the log, counted in pages and in woken queries. */
import { indexStatus } from '@quorate/cluster/store/format/row-indexes';
import type { NotYet } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { TopicIndex } from '../../../../consensus/src/replica/topic-index.ts';
import { noTimers } from '../../../src/actors/actor.ts';
import { type Index, indexesOf, recordIn } from '../../../src/actors/indexes/declared-index.ts';
import { digestOf, unpackPage } from '../../../src/actors/indexes/index-page.ts';
import { queryOf } from '../../../src/actors/indexes/query-options.ts';
import { TreeIndexes } from '../../../src/actors/indexes/tree-indexes.ts';
import { packState } from '../../../src/actors/packed-state.ts';
import { ActorTable } from '../../../src/actors/replicated/actor-table.ts';
import { Defaults } from '../../../src/actors/replicated/defaults.ts';
import { u32 } from '../../../src/actors/replicated/pages/bytes.ts';
import { Tree } from '../../../src/actors/replicated/pages/tree.ts';

const index = indexesOf({ byOwner: ['owner', 'rank'] }, { owner: '', rank: 0 }).get('byOwner') as Index;

function deskOf(count: number, owners: number) {
  const pages: Buffer[] = [];
  const [waiting, woken] = [new TopicIndex<string>(), new Set<string>()];
  let visits = 0;
  const view = (number: number): Buffer => {
    visits++;
    pages[number] ??= Buffer.alloc(4_096);
    return pages[number];
  };
  const tree = new Tree({
    get count() {
      return pages.length;
    },
    view,
    edit: view,
  });
  const actors = new ActorTable();
  const wall = { nowMs: 0 };
  const indexes = new TreeIndexes(tree, actors, new Defaults(), wall);
  const context = { leaseTimeMs: 0, notify: (topic: string) => waiting.moveMatching(topic, woken) };
  indexes.restoreRow(`\0${index.identity}`, String.fromCharCode(indexStatus.ready) + u32(0) + u32(0));
  const set = (id: string, owner: string, rank: number): void => {
    actors.put(id, { state: packState({ owner, rank }), timers: noTimers });
    const record = index.identity + recordIn(index, id, [owner, rank]);
    indexes.noteChange(id, [Buffer.from(record, 'latin1')], context);
  };
  for (let at = 0; at < count; at++) set(`t${at}`, `u${at % owners}`, at);
  const pageOf = (owner: string, more = {}, seen?: string) =>
    indexes.query(queryOf(index, { prefix: [owner], limit: 20, ...more }).range, seen);
  const visitsOf = (work: (at: number) => unknown): number => {
    visits = 0;
    for (let at = 0; at < 50; at++) work(at);
    return visits;
  };
  return { indexes, set, pageOf, visitsOf, waiting, woken, wall };
}

test('a call and a page visit at most twice as many pages among forty times the actors', () => {
  const [few, many] = [1_000, 40_000].map((count) => {
    const { set, pageOf, visitsOf, indexes } = deskOf(count, 10);
    expect(unpackPage(pageOf('u1', { from: 500 }) as never)).toMatchObject({
      rows: { length: 20 },
      hasMore: true,
    });
    expect(indexes.scan({ from: '' }).actors).toHaveLength(512);
    return {
      call: visitsOf((at) => set(`t${at}`, 'u1', 17 * at)),
      page: visitsOf((at) => pageOf('u1', { from: 10 * at })),
    };
  });
  expect(many?.call).toBeLessThanOrEqual(2 * (few?.call ?? 0));
  expect(many?.page).toBeLessThanOrEqual(2 * (few?.page ?? 0));
}, 60_000);

test.for([{}, { countUpTo: 100 }])('a call wakes only the live queries of its owners, with %j', (options) => {
  const { set, pageOf, waiting, woken } = deskOf(2_000, 2_000);
  for (let at = 0; at < 2_000; at++) {
    const seen = digestOf(unpackPage(pageOf(`u${at}`, options) as never));
    waiting.add(`u${at}`, (pageOf(`u${at}`, options, seen) as NotYet).topics);
  }
  set('t1', 'u1', -1);
  set('t2', 'u30', 2);
  expect([...woken].sort()).toEqual(['u1', 'u2', 'u30']);
});

test('live counts follow the writes without counting again, for as long as their queries wait', () => {
  const { set, pageOf, visitsOf, wall } = deskOf(2_000, 1);
  const ranks = Array.from({ length: 2_000 }, (_, at) => at);
  const move = (at: number, rank: number): void => {
    ranks[at] = rank;
    set(`t${at}`, 'u0', rank);
  };
  /** Some of these 300 counts are at their limit. */
  const askAll = (countUpTo: number) => (at: number) => {
    for (let from = 30 * at; from < 30 * at + 30; from += 5)
      expect(pageOf('u0', { from, limit: 0, countUpTo }, 'another digest')).toMatchObject({
        count: Math.min(countUpTo, ranks.filter((rank) => rank >= from).length),
      });
  };
  const [uncounted, counted] = [visitsOf(askAll(0)), visitsOf(askAll(1_000))];
  expect(counted).toBeGreaterThan(2 * uncounted);
  for (let minute = 1; minute <= 4; minute++) {
    wall.nowMs = 60_000 * minute;
    for (let at = 0; at < 10; at++) move(1_900 - 10 * minute - at, minute % 2 === 0 ? 700 : -1);
    move(minute, 5_000);
    expect(visitsOf(askAll(1_000))).toBe(visitsOf(askAll(0)));
  }
  // These removals use up the surplus of the counts that were at their limit.
  for (let at = 1_000; at < 1_700; at++) move(at, -1);
  visitsOf(askAll(1_000));
  for (const minute of [5, 6]) {
    wall.nowMs = 60_000 * minute;
    move(minute, 5_000);
  }
  expect(visitsOf(askAll(1_000)), 'nobody has waited').toBeGreaterThan(visitsOf(askAll(0)));
});
