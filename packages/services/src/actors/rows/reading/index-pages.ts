/** Reads the pages of indexes in rows, and waits for their changes. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { CommitMark, IndexPage, IndexRange } from '@quorate/cluster/store/format/row-indexes';
import { digestOf, incompletePage, unpackPage } from '../../indexes/index-page.ts';
import { countLimitOf, KeptCounts } from '../../indexes/kept-counts.ts';
import { Request } from '../request.ts';
import { type Patience, ReadQueue } from './read-queue.ts';

/** One statement reads so many pages, which share their counts. Other statements wait no longer than that takes. */
const rangesMax = 32;

export class IndexPages {
  readonly #host: RowHost;
  readonly #kind: number;
  readonly #reads: ReadQueue<IndexRange, IndexPage>;
  /** Live queries have a queue of their own, so that a query does not wait behind all that one change has woken. */
  readonly #liveReads: ReadQueue<IndexRange, IndexPage>;
  /** Those of the live queries. Invariant: they are as of `#mark`. */
  readonly #counts = new KeptCounts();
  #mark: CommitMark | null = null;

  constructor(host: RowHost, kind: number) {
    this.#host = host;
    this.#kind = kind;
    this.#reads = new ReadQueue(host, (ranges) => this.#readPages(ranges.slice(0, rangesMax)));
    this.#liveReads = new ReadQueue(host, (ranges) => this.#readLivePages(ranges.slice(0, rangesMax)));
  }

  read(range: IndexRange, patience: Patience): Promise<IndexPage> {
    return this.#reads.add(range, patience);
  }

  /** Waits for a page with another digest. It watches the keys that come and go, and the actors of the present page. */
  async next(range: IndexRange, seen: string, patience: Patience): Promise<IndexPage> {
    const [host, kind] = [this.#host, this.#kind];
    const nextChange = () => new Request<void>(host, patience.deadlineMs, () => undefined, patience.signal);
    let change = nextChange();
    const onChange = (): void => change.resolve();
    const stops = [host.views.watchIndex(kind, range, onChange)];
    try {
      for (let isFirst = true; ; isFirst = false) {
        await change.promise;
        change = nextChange();
        // The read below reports the same end.
        change.promise.catch(() => undefined);
        const page = await this.#liveReads.add(range, patience);
        const found = unpackPage(page);
        if (digestOf(found) !== seen) return page;
        for (const [, id, revision] of isFirst ? [...found.rows, ...found.stale] : [])
          stops.push(host.views.watch(kind, id, revision, onChange));
      }
    } finally {
      for (const stop of stops) stop();
      change.resolve();
    }
  }

  async #readPages(ranges: readonly IndexRange[]): Promise<IndexPage[]> {
    return (await this.#host.views.indexPages(this.#kind, ranges)).map((page) => page ?? incompletePage);
  }

  /** The statement that reads the pages also brings the counts up to date, so that both are from one moment. */
  async #readLivePages(ranges: readonly IndexRange[]): Promise<IndexPage[]> {
    const counts = this.#counts;
    counts.sweep(this.#host.clock.nowMs());
    if (ranges.every(({ countMax }) => countMax === 0)) return this.#readPages(ranges);
    const asked = ranges.map((range) => ({
      ...range,
      countMax: countLimitOf(range),
      isKept: range.countMax > 0 && counts.get(range, true) !== undefined,
    }));
    const { pages, mark, moves } = await this.#host.views.followPages(this.#kind, asked, this.#mark);
    this.#mark = mark;
    if (moves === null) counts.clear();
    for (const [entry, growth] of moves ?? []) counts.follow(entry, growth);
    const answers: IndexPage[] = [];
    for (const [at, page] of pages.entries()) {
      const range = ranges[at] as IndexRange;
      if (page === null || range.countMax === 0) {
        answers.push(page ?? incompletePage);
        continue;
      }
      if (moves === null || !asked[at]?.isKept) counts.set(range, page.count, true);
      const count = counts.get(range, true);
      // Removals have used up its surplus, so the next statement counts it.
      if (count === undefined) break;
      answers.push({ ...page, count });
    }
    return answers;
  }
}
