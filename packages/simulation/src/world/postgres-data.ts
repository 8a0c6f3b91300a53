/** A twin of the tables and functions that Quorate keeps in PostgreSQL, for one prefix. It has no connections and no faults. */
import type { Change, Facts, Seen, Standing } from '@quorate/storage/stores/postgres/continuity';
import type { Item, Reading, Result, Entry as StoreEntry } from '@quorate/storage/stores/postgres/exchange';
import { type Operation, presenceMs, type Stored } from '@quorate/storage/stores/store';
import { type EtcdBackup, EtcdData } from './etcd-data.ts';

interface Commit {
  readonly revision: number;
  readonly writer: string;
  readonly puts: readonly Stored[];
}

/** What a standby or a backup has. */
export interface PostgresImage {
  readonly keys: EtcdBackup;
  readonly commits: readonly Commit[];
  readonly standing: Standing | null;
  readonly expiries: ReadonlyMap<string, number>;
}

export class PostgresData {
  readonly keys = new EtcdData(() => undefined);
  standing: Standing | null = null;
  #commits: Commit[] = [];
  /** Of the presence keys. */
  #expiries = new Map<string, number>();

  save(): PostgresImage {
    const { standing } = this;
    return {
      keys: this.keys.save(),
      commits: [...this.#commits],
      standing,
      expiries: new Map(this.#expiries),
    };
  }

  restore({ keys, commits, standing, expiries }: PostgresImage): void {
    this.keys.restore(keys);
    this.standing = standing;
    this.#commits = [...commits];
    this.#expiries = new Map(expiries);
  }

  /** See `admit_1`. */
  admit(
    server: Pick<Facts, 'process' | 'timeline' | 'nowMs'>,
    caller: { readonly seen: Seen | null; readonly change: Change | null; readonly hasWrites: boolean },
  ): Facts | null {
    const { seen, change, hasWrites } = caller;
    if (
      change?.to.process === server.process &&
      JSON.stringify(change.from) === JSON.stringify(this.standing)
    )
      this.#change(change, server.nowMs);
    const { standing } = this;
    const hasSeen =
      seen === null ||
      (seen.era === (standing?.breaks.at(-1)?.timeMs ?? 0) &&
        (seen.writer === null ||
          this.#commits.findLast(
            ({ revision, writer }) => revision >= seen.revision && writer === seen.writer,
          ) !== undefined));
    const isSettled =
      standing === null ? !hasWrites : standing.process === server.process && !standing.takeover;
    return hasSeen && isSettled
      ? null
      : { ...server, standing, hasSeen, instances: [...this.#expiries.keys()] };
  }

  /** See `write_1`. */
  write(writer: string, item: Item, bytes: Uint8Array, nowMs: number): Result {
    const operations = item.operations.flatMap((one): Operation | Operation[] => {
      if (!('put' in one)) return 'from' in one ? [] : [one];
      return { put: one.put, value: bytes.slice(one.offset, one.offset + one.length) };
    });
    const [first] = operations;
    if (item.isPresence && first !== undefined && 'put' in first) {
      this.#expire(nowMs);
      this.#expiries.set(first.put, nowMs + presenceMs);
      const shown = this.keys.get(first.put);
      if (shown !== undefined && Buffer.compare(shown.value, first.value) === 0)
        return [true, this.keys.revision, []];
    }
    const before = this.keys.revision;
    const { succeeded, revision, found } = this.keys.transact(item.guards, operations);
    if (first !== undefined && 'remove' in first) this.#expiries.delete(first.remove);
    const puts = item.operations.flatMap(
      (one) => ('put' in one && one.isWatched && this.keys.get(one.put)) || [],
    );
    if (revision > before) this.#commits.push({ revision, writer, puts });
    return [succeeded, revision, [...found.values()].map(entryOf)];
  }

  /** See `read_1`. @param atRevision of the snapshot that the connection holds */
  read(
    caller: { writer: string; seen: Seen | null; since: number | null },
    items: readonly Item[],
    atRevision?: number,
  ): Reading {
    const { writer, seen, since } = caller;
    const revision = atRevision ?? this.keys.revision;
    const news = this.#commits.slice(
      this.#commits.findLastIndex((one) => one.revision <= (since ?? revision)) + 1,
    );
    const puts = (since === null ? [] : news).flatMap((commit) =>
      commit.puts.map((put): StoreEntry => {
        const isOwn = commit.writer === writer && commit.revision > (seen?.revision ?? 0);
        const isSent = put.value.byteLength === 0 || (!isOwn && this.keys.get(put.key) === put);
        return isSent ? entryOf(put) : [put.key, put.revision, put.version, null];
      }),
    );
    return {
      revision,
      writer: this.#commits.at(-1)?.writer ?? null,
      breaks: this.standing?.breaks ?? [],
      puts,
      reached: since === null ? null : Math.max(since, revision),
      results: items.map(({ guards, operations }) => [
        guards.every((guard) => (this.keys.get(guard.key)?.revision ?? 0) === guard.revision),
        revision,
        operations.flatMap((one) => this.#find(one, atRevision)).map(entryOf),
      ]),
    };
  }

  /** See the statement `fetch`. */
  fetch(wanted: readonly (readonly [key: string, revision: number])[], pageBytes: number): string[][] {
    let bytes = 0;
    return wanted.flatMap(([key, revision], at) => {
      const stored = this.keys.get(key);
      if (stored?.revision !== revision || bytes >= pageBytes) return [];
      bytes += stored.value.byteLength;
      return [[String(at + 1), Buffer.from(stored.value).toString('base64')]];
    });
  }

  #find(one: Item['operations'][number], atRevision: number | undefined): Stored[] {
    if ('get' in one)
      return [
        ...this.keys.transact([], [{ get: one.get, ...(atRevision && { atRevision }) }]).found.values(),
      ];
    if (!('from' in one)) return [];
    return this.keys
      .between(one.from, one.until, atRevision)
      .filter(({ revision }) => revision > one.afterRevision)
      .slice(0, one.pageKeys)
      .map((stored) => (one.keysOnly ? { ...stored, value: new Uint8Array(0) } : stored));
  }

  #change({ to, hasNewBreak }: Change, nowMs: number): void {
    const { revision } = this.keys;
    const breaks = to.breaks.map((one) =>
      hasNewBreak && one === to.breaks.at(-1) ? { ...one, revision } : one,
    );
    this.standing = { ...to, breaks };
    for (const key of this.#expiries.keys()) this.#expiries.set(key, hasNewBreak ? 0 : nowMs + presenceMs);
    this.#expire(nowMs);
  }

  #expire(nowMs: number): void {
    for (const [key, atMs] of this.#expiries) {
      if (atMs > nowMs) continue;
      this.#expiries.delete(key);
      this.keys.forget(key);
    }
  }
}

function entryOf({ key, revision, version, value }: Stored): StoreEntry {
  return [key, revision, version, Buffer.from(value).toString('base64')];
}
