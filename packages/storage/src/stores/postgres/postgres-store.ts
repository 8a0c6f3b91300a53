/**
 * The port `Store` on PostgreSQL. One exchange is in flight at a time. It commits the waiting writes of all groups
 * together, then answers the waiting reads, and brings what the watches have not heard yet. A page of bulk data may follow it.
 */
import { type CodedError, hasCode, type Timer } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import { chunkKey, keysOf } from '../keys.ts';
import {
  type Break,
  endOf,
  type Guard,
  type Operation,
  type Outcome,
  type ReadOptions,
  requestBytesMax,
  type ScanOptions,
  type Store,
  type Stored,
  type Written,
} from '../store.ts';
import { Database, type DatabaseParts } from './database.ts';
import { keyAfter, type Reading, type Request, type Result, storedOf } from './exchange.ts';
import { failureOf, postgresError } from './postgres-failure.ts';
import { commitsKept } from './schema.ts';

interface Waiting extends Request, ReadOptions {
  resolve?(outcome: Outcome): void;
  reject?(error: CodedError): void;
}

interface Fetch {
  readonly writes: readonly Written[];
  resolve(values: readonly Uint8Array[]): void;
  reject(error: CodedError): void;
}

interface ClockRead {
  resolve(wallMs: number): void;
  reject(error: CodedError): void;
}

interface Watch {
  readonly prefix: string;
  since: number;
  heard(puts: readonly Stored[]): void;
  ended(why: CodedError): void;
}

/** The pause of an instance that has nothing to send. It is short while others write. */
const [pollMsMin, pollMsMax] = [5, 100];
/** An instance that is the only one listed has to notice nothing but the next that starts. */
const lonePollMs = 250;
/** For how long the pause stays short after {@link PostgresStore.expectNews}. */
const expectsNewsMs = 200;
const requestsMax = 256;
const listedKeysMax = 4_096;
/** After this time a close leaves the presence key to expire. */
const leaveMsMax = 1_000;
/** A fail-over is no reason to move the data, because breaks deal with it. So all servers count as one cluster. */
const clusterId = '1';
const clockStatement = 'SELECT (extract(epoch FROM pg_catalog.clock_timestamp()) * 1000)::bigint::text';

export class PostgresStore implements Store {
  readonly endpoint: string;
  readonly hasReliableWatches = true;
  readonly #parts: DatabaseParts;
  readonly #database: Database;
  readonly #waiting: Waiting[] = [];
  readonly #fetches: Fetch[] = [];
  readonly #clockReads: ClockRead[] = [];
  readonly #watches = new Set<Watch>();
  #presence: { readonly key: string; readonly request: Request } | undefined;
  #poll: Timer | undefined;
  #pollMs = pollMsMax;
  #expectsNewsUntilMs = Number.NEGATIVE_INFINITY;
  #isAlone = false;
  #isBusy = false;
  #isFull = false;

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
    this.#database = new Database(parts);
    this.endpoint = this.#database.endpoint;
  }

  transact(
    guards: readonly Guard[],
    operations: readonly Operation[],
    options?: ReadOptions,
  ): Promise<Outcome> {
    return this.#ask({ guards, operations, ...options });
  }

  async *scan(prefix: string, options: ScanOptions): AsyncIterable<Stored> {
    if (options.isBulk !== true || options.keysOnly === true) return yield* this.#scan(prefix, options);
    const listed: Stored[] = [];
    for await (const stored of this.#scan(prefix, { ...options, keysOnly: true, pageKeys: listedKeysMax }))
      listed.push(stored);
    while (listed[0] !== undefined) {
      const values = await this.fetch(listed.slice(0, options.pageKeys));
      if (values.length === 0) return yield* this.#scan(prefix, options, listed[0].key);
      for (const value of values) yield { ...(listed.shift() as Stored), value };
    }
  }

  async fetch(writes: readonly Written[]): Promise<readonly Uint8Array[]> {
    // A client that only reads is never admitted, because that takes the right to write.
    if (this.#parts.access === 'read') return [];
    return new Promise((resolve, reject) => {
      this.#fetches.push({ writes, resolve, reject });
      this.#wake();
    });
  }

  async *#scan(prefix: string, options: ScanOptions, first = prefix): AsyncIterable<Stored> {
    const { pageKeys, afterRevision = 0, keysOnly = false, isBulk = false } = options;
    for (let from = first; ; ) {
      const operations = [{ from, until: endOf(prefix), afterRevision, pageKeys, keysOnly }];
      const page = [...(await this.#ask({ guards: [], operations, isBulk })).found.values()];
      yield* page;
      const last = page[pageKeys - 1];
      if (last === undefined) return;
      from = keyAfter(last.key);
    }
  }

  watch(prefix: string, from: number, heard: Watch['heard'], ended: Watch['ended']): () => void {
    const watch = { prefix, since: from - 1, heard, ended };
    this.#watches.add(watch);
    this.#wake();
    return () => void this.#watches.delete(watch);
  }

  async showPresence(key: string, value: Uint8Array): Promise<void> {
    const request: Request = { guards: [], operations: [{ put: key, value }], isPresence: true };
    this.#presence = { key, request };
    const { instances } = keysOf(this.#parts.options.prefix);
    const page = { from: instances, until: endOf(instances), afterRevision: 0, pageKeys: 2, keysOnly: true };
    const [, { found }] = await Promise.all([
      this.#ask(request),
      this.#ask({ guards: [], operations: [page] }),
    ]);
    this.#isAlone = found.size === 1;
  }

  expectNews(): void {
    const isLate = this.#pauseMs > pollMsMin;
    this.#expectsNewsUntilMs = this.#parts.clock.nowMs() + expectsNewsMs;
    if (isLate && !this.#isBusy) this.#pollLater();
  }

  async freeze(): Promise<number> {
    this.#database.freeze();
    return (await this.transact([], [])).revision;
  }

  select(statement: string, values: unknown[]): Promise<string | null> {
    return this.#database.select(statement, values);
  }

  wallMs(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#clockReads.push({ resolve, reject });
      this.#wake();
    });
  }

  /** The watches cannot be stuck unless the exchange is, which has its own deadline. */
  moveOn(): void {
    this.#endWatches(postgresError(this.endpoint, 'ERR_NO_QUORUM', 'the watch was restarted'));
  }

  async close(): Promise<void> {
    const key = this.#presence?.key;
    this.#presence = undefined;
    this.#watches.clear();
    if (key !== undefined) {
      const leaving = this.transact([], [{ remove: key }]).catch(() => undefined);
      await inTime(this.#parts.clock, leaveMsMax, leaving, () => undefined);
    }
    this.#poll?.cancel();
    this.#database.close();
  }

  #ask(request: Waiting): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (this.#parts.access === 'read' && isWrite(request))
        return reject(postgresError(this.endpoint, 'ERR_NOT_ALLOWED', 'this client only reads'));
      this.#waiting.push({ ...request, resolve, reject });
      this.#wake();
    });
  }

  #wake(): void {
    if (this.#isBusy) return;
    const { clock } = this.#parts;
    this.#isBusy = true;
    this.#poll?.cancel();
    clock.defer(async () => {
      const batch = this.#takeBatch();
      await this.#exchange(batch).catch((error: unknown) =>
        this.#fail(batch, failureOf(this.endpoint, error)),
      );
      this.#isBusy = false;
      if (this.#waiting.length + this.#fetches.length + this.#clockReads.length > 0) this.#wake();
      else this.#pollLater();
    });
  }

  #pollLater(): void {
    this.#poll?.cancel();
    if (this.#watches.size > 0) this.#poll = this.#parts.clock.after(this.#pauseMs, () => this.#wake());
  }

  get #pauseMs(): number {
    if (this.#parts.clock.nowMs() < this.#expectsNewsUntilMs) return pollMsMin;
    return this.#isAlone ? lonePollMs : this.#pollMs;
  }

  #takeBatch(): Waiting[] {
    let [count, bytes] = [0, 0];
    for (const { operations, isBulk } of this.#waiting) {
      if (bytes >= requestBytesMax || count === requestsMax) break;
      count += 1;
      if (isBulk === true) bytes += requestBytesMax / 2;
      for (const one of operations) if ('put' in one) bytes += one.value.byteLength;
    }
    return this.#waiting.splice(0, count);
  }

  async #exchange(batch: readonly Waiting[]): Promise<void> {
    const [writes, reads] = [batch.filter(isWrite), batch.filter((request) => !isWrite(request))];
    const testsSpace = this.#isFull && writes.some(needsSpace);
    if (testsSpace) writes.unshift(...this.#spaceTest());
    // A primary that can no longer commit must not answer reads either.
    if (this.#presence !== undefined && this.#database.isBetweenConnections)
      writes.push(this.#presence.request);
    const watches = [...this.#watches];
    const since =
      watches.length === 0 ? null : watches.reduce((least, one) => Math.min(least, one.since), Infinity);
    const presenceKey = this.#presence?.key;
    const { written, reading } = await this.#database.exchange({ writes, reads, since, presenceKey });
    if (testsSpace) this.#isFull = false;
    answer(writes, written, reading.breaks);
    answer(reads, reading.results, reading.breaks);
    this.#report(watches, reading, valuesPut(writes, written));
    if (this.#clockReads.length > 0) {
      const wallMs = Number(await this.#database.select(clockStatement, []));
      this.#clockReads.shift()?.resolve(wallMs);
    }
    const [fetch] = this.#fetches;
    fetch?.resolve(await this.#database.fetch(fetch.writes));
    if (fetch !== undefined) this.#fetches.shift();
  }

  /** A small write can fit into a full disk. So, as on etcd, every put fails until there is room for the largest. */
  #spaceTest(): Request[] {
    const key = chunkKey(keysOf(this.#parts.options.prefix), 0, Number.MAX_SAFE_INTEGER);
    return [{ put: key, value: new Uint8Array(requestBytesMax) }, { remove: key }].map((one) => ({
      guards: [],
      operations: [one],
    }));
  }

  #report(watches: readonly Watch[], reading: Reading, own: ReadonlyMap<string, Uint8Array>): void {
    const { revision, reached } = reading;
    if (reached === null) return;
    const puts = reading.puts.flatMap((entry) => {
      const stored = storedOf(entry);
      const value = entry[3] === null ? own.get(`${stored.revision} ${stored.key}`) : stored.value;
      return value === undefined ? [] : [{ ...stored, value }];
    });
    if (puts.some(({ revision, key }) => !own.has(`${revision} ${key}`))) this.#isAlone = false;
    const factor = reached < revision ? 0 : puts.length > own.size ? 1 / 4 : 2;
    this.#pollMs = Math.min(pollMsMax, Math.max(pollMsMin, factor * this.#pollMs));
    for (const watch of watches) {
      const news = puts.filter((put) => put.revision > watch.since && put.key.startsWith(watch.prefix));
      watch.since = Math.max(watch.since, reached);
      if (news.length > 0 && this.#watches.has(watch)) watch.heard(news);
      if (watch.since < revision - commitsKept && this.#watches.delete(watch))
        watch.ended(postgresError(this.endpoint, 'ERR_NO_QUORUM', 'the watch is too far behind'));
    }
  }

  #fail(batch: readonly Waiting[], error: CodedError): void {
    if (hasCode(error, 'ERR_DISK_FULL')) this.#isFull = true;
    if (hasCode(error, 'ERR_DISK_FULL') && batch.some(isWrite)) {
      for (const request of batch.filter(isWrite)) request.reject?.(error);
      this.#waiting.unshift(...batch.filter((request) => !isWrite(request)));
      return;
    }
    const queued = [...this.#waiting.splice(0), ...this.#fetches.splice(0), ...this.#clockReads.splice(0)];
    for (const request of [...batch, ...queued]) request.reject?.(error);
    this.#endWatches(error);
  }

  #endWatches(why: CodedError): void {
    for (const watch of [...this.#watches]) if (this.#watches.delete(watch)) watch.ended(why);
  }
}

function isWrite({ operations }: Request): boolean {
  return operations.some((one) => 'put' in one || 'remove' in one);
}

function needsSpace({ operations, isPresence }: Request): boolean {
  return isPresence !== true && operations.some((one) => 'put' in one);
}

function answer(requests: readonly Waiting[], results: readonly Result[], breaks: readonly Break[]): void {
  for (const [at, [succeeded, revision, entries]] of results.entries()) {
    const found = new Map(entries.map((entry) => [entry[0], storedOf(entry)]));
    requests[at]?.resolve?.({ succeeded, revision, found, clusterId, breaks });
  }
}

/** By revision and key. */
function valuesPut(requests: readonly Request[], results: readonly Result[]): Map<string, Uint8Array> {
  const values = new Map<string, Uint8Array>();
  for (const [at, [succeeded, revision]] of results.entries())
    for (const one of (succeeded && requests[at]?.operations) || [])
      if ('put' in one) values.set(`${revision} ${one.put}`, one.value);
  return values;
}
