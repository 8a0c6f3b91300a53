/** Waits for jobs to finish. The waits that begin together share one query, which costs far more than looking up a job. */
import { CodedError } from '@quorate/core';
import { type Call, endlessMs, type Step } from '../../client/call.ts';
import type { ServiceGroup } from '../../client/service-group.ts';
import type { FinishedJob } from '../../format/queue-messages.ts';

interface Waiter {
  readonly id: string;
  readonly step: Step<FinishedJob>;
  hasLeft: boolean;
  query: { waiters: number; readonly aborting: AbortController } | undefined;
}

/** An answer makes the others of its query ask again, so a query must not be large. */
const waitersMax = 128;

export class JobWaits {
  readonly #root: ServiceGroup;
  #unasked: Waiter[] = [];

  constructor(root: ServiceGroup) {
    this.#root = root;
  }

  async finished(id: string, call: Call): Promise<FinishedJob> {
    const waiter: Waiter = { id, step: call.beginStep(), hasLeft: false, query: undefined };
    call.lateError = () =>
      new CodedError('ERR_ASK_TIMEOUT', `timed out waiting for the job ${JSON.stringify(id)} to finish`, {
        id,
      });
    this.#askSoon(waiter);
    try {
      return await waiter.step.promise;
    } finally {
      waiter.hasLeft = true;
      if (waiter.query !== undefined && --waiter.query.waiters === 0) waiter.query.aborting.abort();
    }
  }

  #askSoon(waiter: Waiter): void {
    if (this.#unasked.push(waiter) > 1) return;
    this.#root.clock.defer(() => {
      const waiters = this.#unasked.filter(({ hasLeft }) => !hasLeft);
      this.#unasked = [];
      for (let at = 0; at < waiters.length; at += waitersMax)
        void this.#ask(waiters.slice(at, at + waitersMax));
    });
  }

  async #ask(waiters: readonly Waiter[]): Promise<void> {
    const query = { waiters: waiters.length, aborting: new AbortController() };
    for (const waiter of waiters) waiter.query = query;
    const { clock } = this.#root;
    const askedAtMs = clock.nowMs();
    const options = { wait: true, timeoutMs: endlessMs, signal: query.aborting.signal };
    try {
      const rows = await this.#root
        .query<FinishedJob[]>(['finishedJobs', waiters.map(({ id }) => id)], options)
        // A job can be delayed for longer than the 24 days that one query can wait.
        .catch((error: unknown) => (clock.nowMs() - askedAtMs < endlessMs ? Promise.reject(error) : []));
      const finished = new Map(rows.map((row) => [row[0], row]));
      for (const waiter of waiters) {
        const row = finished.get(waiter.id);
        waiter.query = undefined;
        if (row === undefined) this.#askSoon(waiter);
        else waiter.step.resolve(row);
      }
    } catch (error) {
      for (const { step } of waiters) step.reject(error);
    }
  }
}
