/** Every combination of a query's options, compared with a scan. The log and the rows run the same cases. */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '@quorate/cluster';
import { pause } from '@quorate/core/internal';
import type { QueryPage } from '@quorate/services';
import { expect } from 'vitest';
import { openTickets, patient, type Tickets } from './desk.ts';
import type { Release, State } from './model/releases.ts';
import { type Answer, type Question, type Range, type Stored, scan } from './model/scan.ts';

const release: Release = {
  state: { owner: '', rank: 0, due: null, tags: [], note: '' },
  migrations: [],
  indexes: { byOwner: ['owner', 'rank'], byDue: ['due'], byTag: ['tags', 'rank'] },
};

/**
 * A live page waits for the keys that begin like both ends of a span. The keys of each of these three pairs begin alike, and
 * the outer pairs begin like the bounds, so a span with a wrong end misses the other pairs.
 */
const ranks = [-1_001, -1_000, 1_000, 1_001, 1e9, 1e9 + 1];
const [from, to] = [-1_001, 1e9 + 2];
/** Outside of the bounds, and in each gap within them. */
const newRanks = [-2_000, -1_000.5, 0, 1_000.5, 2_000, 1e9 + 0.5, 1e9 + 1.5, to];

const ticketAt = (rank: number): State => ({ owner: 'x', rank, due: rank });

/** The tickets, and a copy of them for the scan. */
class Desk {
  readonly tickets: Tickets;
  readonly #copy = new Map<string, Stored>();

  constructor(tickets: Tickets) {
    this.tickets = tickets;
  }

  /** No two indexes have equally many entries in a range, and the bounds exclude some. */
  async fill(): Promise<void> {
    await Promise.all([
      ...ranks.map((rank) => this.put(`t${rank}`, ticketAt(rank))),
      ...[-3_000, 5, 6, 3e9].map((rank) => this.put(`tagged${rank}`, { owner: 'y', rank, tags: ['x'] })),
    ]);
  }

  /** Without fields, it removes the ticket. */
  async put(id: string, fields?: State): Promise<void> {
    const ticket = this.tickets.at(id, patient);
    await (fields === undefined ? ticket.remove() : ticket.set(fields));
    if (fields === undefined) this.#copy.delete(id);
    else this.#copy.set(id, { state: { ...release.state, ...fields }, applied: 0 });
  }

  /** With six entries, the limits give pages that are empty, full with more behind them, just full, and not full. */
  async questions(index: string, prefix: string[], counts: Pick<Range, 'countUpTo'>[]): Promise<Question[]> {
    const questions: Question[] = [];
    for (const reverse of [false, true]) {
      const first = { release, index, range: { prefix, reverse, limit: 1 } };
      const [{ next: cursor = '' }, key = []] = [await this.query(first), scan(this.#copy, first)?.last];
      for (const bounds of [{}, { from }, { to }, { from, to }])
        for (const limit of [0, 1, 4, 6, 100])
          for (const count of counts) {
            const question = { release, index, range: { prefix, reverse, limit, ...bounds, ...count } };
            questions.push(question, { ...question, after: { cursor, key } });
          }
    }
    return questions;
  }

  query(question: Question): Promise<QueryPage<unknown>> {
    return this.tickets.query(question.index as never, optionsOf(question), patient);
  }

  /** Describes the first page that differs from the scan. */
  firstWrong(questions: Question[], pages: (QueryPage<unknown> | undefined)[]): object | undefined {
    for (const [at, question] of questions.entries()) {
      const [page, expected] = [pages[at], scan(this.#copy, question)?.answer];
      const shown = page && answerOf(page);
      if (!isDeepStrictEqual(shown, expected))
        return { index: question.index, options: optionsOf(question), shown, expected };
    }
    return undefined;
  }
}

const optionsOf = ({ range, after }: Question) => ({ ...range, after: after?.cursor }) as never;

function answerOf({ actors, next, count }: QueryPage<unknown>): Answer {
  return { actors: actors.map(({ id, state }) => [id, state as State]), hasNext: next !== undefined, count };
}

/** Simultaneous queries share statements and counts, which must not mix up those that differ in only one respect. */
export async function expectSimultaneousQueries(cluster: Cluster): Promise<void> {
  await using tickets = await openTickets(cluster);
  const desk = new Desk(tickets);
  await desk.fill();
  const counts = [{ countUpTo: 3 }, { countUpTo: 100 }];
  const lists = await Promise.all([
    desk.questions('byOwner', ['x'], counts),
    desk.questions('byTag', ['x'], counts),
    desk.questions('byOwner', ['y'], counts),
    desk.questions('byOwner', [], counts),
    desk.questions('byDue', [], counts),
  ]);
  // Equal ranges of different indexes are neighbors, so they meet wherever a batch ends.
  const questions = lists[0].flatMap((_, at) => lists.map((list) => list[at] as Question));
  const pages = await Promise.all(questions.map((question) => desk.query(question)));
  expect(desk.firstWrong(questions, pages)).toBeUndefined();
}

/**
 * An entry comes, changes and goes at each place of each page. All pages have to show a change before the next one is made,
 * which could wake those that have missed it.
 */
export async function expectLivePages(cluster: Cluster, catchUpMsMax: number): Promise<void> {
  await using tickets = await openTickets(cluster);
  const desk = new Desk(tickets);
  await desk.fill();
  const questions = await desk.questions('byOwner', ['x'], [{}, { countUpTo: 100 }]);
  const pages: QueryPage<unknown>[] = [];
  const ending = new AbortController();
  const { signal } = ending;
  const failures: unknown[] = [];
  async function follow(question: Question, at: number): Promise<void> {
    for await (const page of tickets.watchQuery('byOwner', optionsOf(question), { signal })) pages[at] = page;
  }
  const following = questions.map((question, at) =>
    follow(question, at).catch((error: unknown) => signal.aborted || failures.push(error)),
  );
  async function catchUp(change: string): Promise<void> {
    const untilMs = cluster.clock.nowMs() + catchUpMsMax;
    // A live query rests for 50 ms after a page, and then reads without having been woken.
    do await pause(cluster.clock, 80);
    while (desk.firstWrong(questions, pages) && failures.length === 0 && cluster.clock.nowMs() < untilMs);
    expect(failures).toEqual([]);
    expect(desk.firstWrong(questions, pages), `a live page has missed ${change}`).toBeUndefined();
  }
  async function change(id: string, fields?: State): Promise<void> {
    await desk.put(id, fields);
    await catchUp(`that ${id} is now ${JSON.stringify(fields) ?? 'removed'}`);
  }
  try {
    await catchUp('its first result');
    for (const rank of newRanks) {
      await change('new', ticketAt(rank));
      await change('new');
    }
    for (const rank of ranks) {
      await change(`t${rank}`, { ...ticketAt(rank), note: 'changed' });
      await change(`t${rank}`, { ...ticketAt(rank), owner: 'y', note: '' });
      await change(`t${rank}`, ticketAt(rank));
    }
  } finally {
    ending.abort();
    await Promise.all(following);
  }
}
