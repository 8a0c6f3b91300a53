/** One watch and one loop of reads for each actor or run, however many callers follow it. */
import { CodedError, systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Target } from './kinds.ts';
import type { Problem } from './problems.ts';

/** What was read, or the problem that ends the watch. */
export type Reading = { readonly seen: unknown } | Problem;
export type Watcher = (reading: Reading) => void;
export type Explain = (error: unknown) => Problem;

const betweenReadsMs = 50;
/** Between so many views, the event loop serves other requests. */
const watchersPerTurn = 100;

const sources = new WeakMap<Target, Map<string, Source>>();

/** @returns a function that ends the watch */
export function follow(target: Target, id: string, watcher: Watcher, explain: Explain): () => void {
  const byId = sources.get(target) ?? new Map<string, Source>();
  const source = byId.get(id) ?? new Source(target, id, explain, () => byId.delete(id));
  sources.set(target, byId.set(id, source));
  return source.add(watcher);
}

/**
 * A watcher gets only reads that began after it came. Reads are linearizable and run one at a time, so a client that
 * comes from another instance never sees an older state than it had.
 */
class Source {
  readonly #read: () => Promise<unknown>;
  readonly #explain: Explain;
  readonly #ending = new AbortController();
  readonly #watchers = new Set<Watcher>();
  #newcomers = new Set<Watcher>();
  #hasChanged = false;
  #isReading = false;

  constructor(target: Target, id: string, explain: Explain, onEnd: () => void) {
    this.#read = () => target.read(id);
    this.#explain = explain;
    this.#ending.signal.addEventListener('abort', onEnd);
    this.#watch(target, id).catch((error: unknown) => this.#fail(error));
  }

  add(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    this.#newcomers.add(watcher);
    this.#wake();
    return () => {
      this.#watchers.delete(watcher);
      this.#newcomers.delete(watcher);
      if (this.#watchers.size === 0) this.#ending.abort();
    };
  }

  async #watch(target: Target, id: string): Promise<never> {
    const { signal } = this.#ending;
    for await (const _ of target.changes(id, signal)) {
      this.#hasChanged = true;
      this.#wake();
      // Otherwise the watch itself would fetch every state of a busy actor.
      await pause(systemClock, betweenReadsMs, signal);
    }
    throw new CodedError('ERR_STOPPED', 'the service has been closed', {});
  }

  #wake(): void {
    if (!this.#isReading) this.#keepReading().catch((error: unknown) => this.#fail(error));
  }

  async #keepReading(): Promise<void> {
    const { signal } = this.#ending;
    this.#isReading = true;
    while ((this.#hasChanged || this.#newcomers.size > 0) && !signal.aborted) {
      const watchers = [...(this.#hasChanged ? this.#watchers : this.#newcomers)];
      this.#hasChanged = false;
      this.#newcomers = new Set();
      const reading = { seen: await this.#read() };
      for (const [count, watcher] of watchers.entries()) {
        if (this.#watchers.has(watcher)) watcher(reading);
        if ((count + 1) % watchersPerTurn === 0) await pause(systemClock, 0);
      }
      await pause(systemClock, betweenReadsMs, signal);
    }
    this.#isReading = false;
  }

  #fail(error: unknown): void {
    if (this.#ending.signal.aborted) return;
    this.#ending.abort();
    const problem = this.#explain(error);
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    for (const watcher of watchers) watcher(problem);
  }
}
