/** Reads the pages of indexes in rows, and waits for their changes. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { IndexPage, IndexRange } from '@quorate/cluster/store/format/row-indexes';
import { digestOf, incompletePage, unpackPage } from '../../indexes/index-page.ts';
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

  constructor(host: RowHost, kind: number) {
    const read = async (ranges: readonly IndexRange[]): Promise<IndexPage[]> =>
      (await host.views.indexPages(kind, ranges.slice(0, rangesMax))).map((page) => page ?? incompletePage);
    this.#host = host;
    this.#kind = kind;
    this.#reads = new ReadQueue(host, read);
    this.#liveReads = new ReadQueue(host, read);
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
}
