/** The tickets of `tickets.mjs`, and what queries promise about them wherever they are kept. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors, type QueryPage } from '@quorate/services';
import { expect } from 'vitest';
import { definitionAt } from './tickets.mjs';

export const patient = { timeoutMs: 60_000 };
export const ticketsModule = (release = 'indexed'): URL =>
  new URL(`./tickets.mjs?${release}`, import.meta.url);

export interface Ticket {
  owner: string;
  rank: number;
  due: string | number | bigint | boolean | Date | null;
  tags: string[];
  note: string;
  priority: string;
  lead: string;
}

export type Tickets = DurableActors<
  Ticket,
  {
    set(actor: unknown, fields: object): void;
    unset(actor: unknown, field: string): void;
    expireIn(actor: unknown, ms: number): void;
    tell(actor: unknown, name: string, id: string, fields: object): void;
    remove(actor: unknown): void;
  },
  unknown,
  {
    byOwner: ['owner', 'rank'];
    byDue: ['due'];
    byTag: ['tags', 'rank'];
    byPriority: ['priority'];
    byLead: ['lead'];
  }
>;

export async function openTickets(cluster: GroupSource, release = 'indexed'): Promise<Tickets> {
  return (await DurableActors.open(
    cluster,
    'tickets',
    definitionAt(ticketsModule(release)),
    patient,
  )) as never;
}

export const idsOf = ({ actors }: QueryPage<unknown>): string[] => actors.map(({ id }) => id);

export async function store(tickets: Tickets, all: Record<string, object>): Promise<void> {
  await Promise.all(Object.entries(all).map(([id, fields]) => tickets.at(id, patient).set(fields)));
}

/** One process writes, and the other reads. */
export async function expectQueries(one: GroupSource, other: GroupSource): Promise<void> {
  await using here = await openTickets(one);
  await using there = await openTickets(other);
  await store(here, {
    a: { owner: 'ada', rank: 2, tags: ['x', 'y', 'x'] },
    b: { owner: 'ada', rank: 1, tags: ['y'] },
    é: { owner: 'ada', rank: 2 },
    d: { owner: 'adam', rank: 0 },
  });
  const range = { prefix: ['ada'], limit: 2, countUpTo: 9 } as const;
  const first = await there.query('byOwner', range, patient);
  expect(first).toMatchObject({ actors: [{ id: 'b', state: { rank: 1 } }, { id: 'a' }], count: 3 });
  const second = await here.query('byOwner', { ...range, after: first.next }, patient);
  expect([idsOf(second), second.next, second.count]).toEqual([['é'], undefined, 3]);
  const reversed = await there.query('byOwner', { ...range, reverse: true, after: first.next }, patient);
  expect(idsOf(reversed)).toEqual(['b']);
  expect(idsOf(await there.query('byTag', { prefix: ['y'] }, patient))).toEqual(['b', 'a']);
  expect(idsOf(await there.query('byOwner', { prefix: ['ada'], from: 1, to: 2 }, patient))).toEqual(['b']);

  for (const watcher of [there, here]) {
    const live = watcher.watchQuery('byOwner', range, patient)[Symbol.asyncIterator]();
    const shows = async (ids: string[], count: number, note = ''): Promise<void> => {
      const { value } = await live.next();
      expect([idsOf(value), value.count, value.actors[0].state.note]).toEqual([ids, count, note]);
    };
    await shows(['b', 'a'], 3);
    await here.at('d', patient).set({ rank: 5 });
    await here.at('b', patient).set({ note: 'seen' });
    await shows(['b', 'a'], 3, 'seen');
    await here.at('d', patient).tell('tickets', 'e', { owner: 'ada', rank: 9 });
    await shows(['b', 'a'], 4, 'seen');
    await here.at('b', patient).remove();
    await shows(['a', 'é'], 3);
    await here.at('e', patient).expireIn(100);
    await shows(['a', 'é'], 2);
    await live.return?.();
    await here.at('b', patient).set({ owner: 'ada', rank: 1 });
  }
}

/** The data of `stored-data/write-indexes.mjs`. Its cursor works only if the index itself has been kept. */
export async function expectStoredIndexes(cluster: GroupSource, after: string): Promise<void> {
  await using tickets = await openTickets(cluster);
  expect(idsOf(await tickets.query('byOwner', { prefix: ['ada'], after }, patient))).toEqual(['é', 'called']);
  expect(idsOf(await tickets.query('byTag', { prefix: ['x'] }, patient))).toEqual(['scanned', 'called']);
  expect(idsOf(await tickets.query('byDue', {}, patient))).toEqual(['called', 'scanned', 'é']);
}
