/**
 * What a transaction reads, as it was at one moment. It is taken by repeating the reads of a failed attempt without the app's
 * function, so writers are held back only for a few round trips, however slow that function is.
 */
import type { EntryRow, Page } from '../format/message.ts';
import type { ShardTimes } from './expiring-reads.ts';
import type { Attempt, Read, Reader } from './transaction.ts';

type Recorded = EntryRow | null | Page<EntryRow>;

export class Snapshot implements Reader {
  readonly #answers = new Map<string, unknown>();
  #isComplete = true;
  #times: ShardTimes = new Map();

  /** Whether it had the answer to every read so far. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Reads through `source`, and keeps the answers. They are of one moment once the caller has validated them. */
  recorder(source: Reader): Reader {
    return {
      expectsExpiry: true,
      read: async (read, ask) => {
        const answer = await source.read(read, ask);
        this.#answers.set(idOf(read), answer);
        return answer;
      },
    };
  }

  /** Leaves out the keys that had expired when the snapshot was validated. */
  expireAt(times: ShardTimes): void {
    this.#times = times;
  }

  read<Answer>(read: Read, ask: () => Promise<Answer>): Promise<Answer> {
    const id = idOf(read);
    if (this.#answers.has(id))
      return Promise.resolve(
        unexpired(this.#answers.get(id) as Recorded, this.#times.get(read.shard)) as Answer,
      );
    this.#isComplete = false;
    return ask();
  }
}

/** Reads all at once what an earlier attempt has read. */
export async function repeatReads(earlier: Attempt, keys: readonly string[], next: Attempt): Promise<void> {
  const lists = earlier.listings.map(async ({ again, entries }) => {
    let count = 0;
    for await (const _ of again(next)) if (++count >= entries) break;
  });
  await Promise.all([...lists, ...keys.map((key) => next.get(key))]);
}

function unexpired(answer: Recorded, nowMs: number | undefined): Recorded {
  if (answer === null || nowMs === undefined) return answer;
  const lasts = (row: EntryRow): boolean => row[3] === undefined || row[3] > nowMs;
  if (!('rows' in answer)) return lasts(answer) ? answer : null;
  const page = { ...answer, rows: answer.rows.filter(lasts) };
  // The next page was recorded after the last key, even if that one has expired.
  return answer.hasMore ? { ...page, through: answer.through ?? (answer.rows.at(-1) as EntryRow)[0] } : page;
}

function idOf({ shard, name, page }: Read): string {
  return page === undefined ? `key ${name}` : `page ${shard} ${JSON.stringify(page)}`;
}
