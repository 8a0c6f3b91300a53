/**
 * The puts of tasks that a report cannot carry: those into a sharded store, and those with an expiry. The worker writes them
 * in a transaction whose decision also completes the task, and which is rejected if the attempt is no longer the current one.
 * So they are written exactly once.
 */
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { hasCode, seededRandom } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { News, Report } from '../format/job-messages.ts';
import { noConditions } from '../format/message.ts';
import { Shards } from '../shard/shards.ts';
import { Recovery } from '../transactions/recovery.ts';
import { transact } from '../transactions/transact.ts';
import type { Attempt } from '../transactions/transaction.ts';
import { failureOfThrown } from './failure.ts';

const transactionMsMax = 30_000;
const retryAfterMs = 100;
const transientCodes = [
  'ERR_CONFLICT',
  'ERR_LOCK_HELD',
  'ERR_NO_QUORUM',
  'ERR_OUTCOME_UNKNOWN',
  'ERR_OVERLOADED',
] as const;

export class ShardedPuts {
  /** The transactions in flight. */
  count = 0;
  readonly #cluster: GroupSource;
  readonly #root: ServiceGroup;
  readonly #call: Call;
  #store: { readonly shards: Shards; readonly recovery: Recovery } | undefined;

  /** @param call lasts as long as the worker */
  constructor(cluster: GroupSource, root: ServiceGroup, call: Call) {
    this.#cluster = cluster;
    this.#root = root;
    this.#call = call;
  }

  /** The reports that need a transaction. The first put fixes the layout of the store. */
  async among(reports: readonly Report[]): Promise<Report[]> {
    const withPuts = reports.filter(({ 3: news }) => news[0] === 'complete' && news[2].length > 0);
    if (withPuts.length === 0) return withPuts;
    if (this.#store === undefined) {
      const shards = await Shards.open(this.#cluster, this.#root, {}, this.#call);
      this.#store = { shards, recovery: new Recovery(shards, this.#call.signal) };
    }
    return this.#store.shards.isRootAlone ? withPuts.filter(hasExpiry) : withPuts;
  }

  /** Never rejects. @returns what the worker still has to report of the attempt, if anything */
  async commit(report: Report): Promise<News | undefined> {
    this.count += 1;
    try {
      while (!this.#call.signal.aborted) {
        try {
          return void (await this.#transact(report));
        } catch (error) {
          if (hasCode(error, 'ERR_NOT_FOUND')) return ['release'];
          if (!transientCodes.some((code) => hasCode(error, code))) return ['fail', failureOfThrown(error)];
          await pause(this.#root.clock, retryAfterMs, this.#call.signal);
        }
      }
      return undefined;
    } finally {
      this.count -= 1;
    }
  }

  async #transact([job, index, attempt, news]: Report): Promise<void> {
    if (this.#store === undefined || news[0] !== 'complete') return;
    const call = new Call(this.#root.clock, { timeoutMs: transactionMsMax }).endsWith(this.#call.signal);
    const random = seededRandom((job + index) % 2 ** 32);
    await transact({ ...this.#store, call, random, conditions: noConditions }, (transaction) =>
      (transaction as Attempt).complete([job, index, attempt, ['complete', news[1], []]], news[2]),
    );
  }
}

function hasExpiry({ 3: news }: Report): boolean {
  return news[0] === 'complete' && news[2].some((put) => put[2] !== undefined);
}
