/**
 * Reads keys, locks, jobs and files one bounded page at a time, for `quorate console`. Unlike the clients of the services,
 * it starts no background work, resolves no transaction, and creates neither the services' groups nor a layout.
 */

import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import type { CallOptions } from '@quorate/consensus';
import { Call } from '../client/call.ts';
import { type Entry, entryOf } from '../client/entry.ts';
import { pageQueryOf, rangeOf } from '../client/key-range.ts';
import { ServiceGroup, servicesGroupName } from '../client/service-group.ts';
import { FileInfo } from '../files/file-info.ts';
import { decodeManifest, keyPrefix } from '../files/manifest.ts';
import { filesGroupName } from '../files/needed-blocks.ts';
import type { EntryRow, ListedLockRow, Page, Query } from '../format/message.ts';
import type { JobPage, JobState, JobView, QueueView } from '../format/queue-messages.ts';
import { infoOf, queueInfoOf } from '../jobs/queue/queue-client.ts';
import type { JobInfo, QueueInfo } from '../jobs/queue/queue-options.ts';
import { holderOf, type ListedLock } from '../lock/locks.ts';
import { hasLayout, openRoot } from '../shard/layout.ts';
import { mergedPages } from '../shard/merged-pages.ts';
import { Shards } from '../shard/shards.ts';

export interface ListedRange {
  readonly prefix: string;
  /** The `next` of the previous page. */
  readonly after: string | undefined;
  readonly limit: number;
}

/** A page may have fewer items than the limit, even none, and still be followed by another. */
export interface Listed<Item> {
  readonly items: readonly Item[];
  readonly next: string | undefined;
}

const nothing = { items: [], next: undefined };

export class Listings {
  readonly #cluster: GroupSource;
  readonly #limits: CallOptions;
  #groups = new Set<string>();

  /** @param limits apply to each call */
  constructor(cluster: GroupSource, limits: CallOptions) {
    this.#cluster = cluster;
    this.#limits = limits;
  }

  /** It does not wait for transactions in flight, and shows the values from before them. */
  async keys({ prefix, after, limit }: ListedRange): Promise<Listed<Entry>> {
    const range = rangeOf(prefix, { after, limit });
    const query = (divisor: number): Query => pageQueryOf(range, null, limit + 1, true, divisor);
    const { items, next } = await this.#ofShards<EntryRow>(prefix, limit, query);
    return { items: items.map((row) => entryOf(row)), next };
  }

  async locks({ prefix, after, limit }: ListedRange): Promise<Listed<ListedLock>> {
    const { items, next } = await this.#ofShards<ListedLockRow>(prefix, limit, () => [
      'locks',
      prefix,
      after ?? null,
    ]);
    return {
      items: items.map(([name, holders, waiters]) => ({ name, holders: holders.map(holderOf), waiters })),
      next,
    };
  }

  async queues(): Promise<readonly QueueInfo[]> {
    using call = this.#call();
    const root = await this.#root(call);
    const views = (await root?.queryIn<QueueView[]>(call, ['queues'])) ?? [];
    return views.map((view) => queueInfoOf(view, this.#cluster.clock.wallMs()));
  }

  /** Oldest first. */
  async jobs(
    { queue, state }: { readonly queue: string | undefined; readonly state: JobState | undefined },
    { after, limit }: Omit<ListedRange, 'prefix'>,
  ): Promise<Listed<JobInfo>> {
    using call = this.#call();
    const root = await this.#root(call);
    if (root === undefined) return nothing;
    const query: Query = ['jobs', queue ?? null, state ?? null, Number(after ?? 0), limit];
    const { jobs, next } = await root.queryIn<JobPage>(call, query);
    return { items: jobs.map((view) => infoOf(view)), next: next?.toString() };
  }

  async job(id: string, { input = false } = {}): Promise<JobInfo | undefined> {
    using call = this.#call();
    const view = await (await this.#root(call))?.queryIn<JobView | null>(
      call,
      input ? ['job', id, 'input'] : ['job', id],
    );
    return view ? infoOf(view) : undefined;
  }

  /** The files whose paths begin with the prefix, at any depth. */
  async files({ prefix, after, limit }: ListedRange): Promise<Listed<FileInfo>> {
    using call = this.#call();
    const range = rangeOf(keyPrefix.file + prefix, { after, limit });
    if (!(await this.#exists(filesGroupName, call))) return nothing;
    const group = await ServiceGroup.open(this.#cluster, filesGroupName, call.remaining());
    const { items, next } = await firstPage<EntryRow>([0], limit, () =>
      group.queryIn(call, pageQueryOf(range, null, limit + 1, true, 1)),
    );
    const fileOf = ([key, revision, value]: EntryRow): FileInfo =>
      new FileInfo(key.slice(keyPrefix.file.length), { manifest: decodeManifest(value), revision });
    return { items: items.map(fileOf), next };
  }

  async #ofShards<Row extends EntryRow | ListedLockRow>(
    prefix: string,
    limit: number,
    query: (divisor: number) => Query,
  ): Promise<Listed<Row>> {
    using call = this.#call();
    const root = await this.#root(call);
    if (root === undefined || !(await hasLayout(root, call))) return nothing;
    const shards = await Shards.open(this.#cluster, root, {}, call);
    return await firstPage<Row>(shards.under(prefix), limit, (shard, divisor) =>
      shards.at(shard).queryIn(call, query(divisor)),
    );
  }

  async #root(call: Call): Promise<ServiceGroup | undefined> {
    return (await this.#exists(servicesGroupName, call)) ? openRoot(this.#cluster, call) : undefined;
  }

  async #exists(group: string, call: Call): Promise<boolean> {
    if (this.#groups.has(group)) return true;
    const catalog = await observerOf(this.#cluster).namedGroups(call.remaining());
    this.#groups = new Set(catalog.map(({ name }) => name));
    return this.#groups.has(group);
  }

  #call(): Call {
    return new Call(this.#cluster.clock, this.#limits);
  }
}

/** Asks each shard once. */
async function firstPage<Row extends EntryRow | ListedLockRow>(
  shards: readonly number[],
  limit: number,
  ask: (shard: number, divisor: number) => Promise<Page<Row>>,
): Promise<Listed<Row>> {
  const first = await mergedPages<Row>(shards, (shard, _, divisor) => ask(shard, divisor)).next();
  if (first.done === true) return nothing;
  const { rows, through } = first.value;
  return {
    items: rows.slice(0, limit),
    next: rows.length > limit ? rows[limit - 1]?.[0] : (through ?? undefined),
  };
}
