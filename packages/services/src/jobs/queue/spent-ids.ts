/**
 * Warns when `enqueue` meets a cancelled or failed job with its id, because nothing will run then.
 *
 * The released command answers a duplicate as it does a new job. So the ids of one turn are looked up in one query, which
 * is sent ahead of their command and does not delay it.
 */
import type { ServiceGroup } from '../../client/service-group.ts';
import type { FinishedJob, JobView } from '../../format/queue-messages.ts';

const idsPerQueryMax = 1_000;
const rememberedMax = 1_000;
/** No job has this id. It counts as finished, so the query answers even if all the others are unfinished. */
const noId = '';

export class SpentIds {
  readonly #root: ServiceGroup;
  /** By id, the outcome of its `enqueue`. */
  #unasked = new Map<string, Promise<unknown> | undefined>();
  /** The latest command of this client that may change a job, while it is in flight. */
  #change: Promise<unknown> | undefined;
  readonly #warned = new Set<string>();

  constructor(root: ServiceGroup) {
    this.#root = root;
  }

  /** @param enqueued there is no warning if it rejects */
  check(id: string, enqueued?: Promise<unknown>): void {
    if (this.#unasked.size === 0) void Promise.resolve().then(() => this.#flush());
    if (this.#unasked.set(id, enqueued).size === idsPerQueryMax) this.#flush();
  }

  /** Sends a command between the lookups of the earlier and the later calls, even if the app awaits none of them. */
  inOrder<Result>(send: () => Promise<Result>): Promise<Result> {
    this.#flush();
    const sent = send();
    const change = Promise.allSettled([sent]).then(() => {
      if (this.#change === change) this.#change = undefined;
    });
    this.#change = change;
    return sent;
  }

  #flush(): void {
    if (this.#unasked.size === 0) return;
    // If the cluster does not answer, the calls themselves report that.
    this.#lookUp(this.#unasked).catch(() => undefined);
    this.#unasked = new Map();
  }

  async #lookUp(calls: Map<string, Promise<unknown> | undefined>): Promise<void> {
    if (this.#change !== undefined) await this.#change;
    // An answer is limited in size, and is complete only if it reaches the last id.
    for (let ids = [...calls.keys(), noId]; ids.length > 1; ) {
      const rows = await this.#root.query<FinishedJob[]>(['finishedJobs', ids], { consistency: 'lease' });
      for (const { 0: id, 2: view } of rows)
        if (view)
          Promise.resolve(calls.get(id)).then(
            () => this.#warn(view),
            () => undefined,
          );
      ids = ids.slice(ids.indexOf(rows.at(-1)?.[0] ?? noId) + 1);
    }
  }

  #warn({ id, state, finishedAtMs }: JobView): void {
    const key = `${finishedAtMs} ${id}`;
    if (this.#warned.has(key)) return;
    if (this.#warned.size === rememberedMax) this.#warned.clear();
    this.#warned.add(key);
    this.#root.environment.warn(
      `enqueue created no job, and nothing will run: the id ${JSON.stringify(id)} belongs to a ${state} job. ` +
        'Call jobs.remove(id) before enqueue, or jobs.retry(id) to run that job again',
    );
  }
}
