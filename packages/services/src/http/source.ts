/** One watch and one loop of reads for each actor or run, however many callers follow it. */
import { systemClock } from '@quorate/core';
import { pause, whenAborted } from '@quorate/core/internal';
import type { Target } from './kinds.ts';
import { type Explain, type Problem, unavailable } from './problems.ts';

/** What was read, or the problem that ends the watch. */
export type Reading = { readonly seen: unknown } | Problem;
type Watcher = (reading: Reading) => void;
type Join = (watcher: Watcher, left: AbortSignal) => void;

const betweenReadsMs = 50;
/** After so many watchers, the event loop serves other requests. */
const watchersPerTurn = 100;
const sources = new WeakMap<Target, Map<string, Join>>();

export function follow(target: Target, id: string, watcher: Watcher, left: AbortSignal, explain: Explain) {
  const byId = sources.get(target) ?? new Map<string, Join>();
  const join = byId.get(id) ?? startSource(target, id, explain, () => byId.delete(id));
  sources.set(target, byId.set(id, join));
  join(watcher, left);
}

/**
 * A watcher gets only reads that began after it came. Reads are linearizable and run one at a time, so a client that
 * comes from another instance never sees an older state than it had.
 */
function startSource(target: Target, id: string, explain: Explain, onEnd: () => void): Join {
  const ending = new AbortController();
  const { signal } = ending;
  const watchers = new Set<Watcher>();
  /** The watchers that have come, or whose actor has changed, since the last read began. */
  let behind = new Set<Watcher>();
  let isReading = false;

  async function watch(): Promise<never> {
    for await (const _ of target.changes(id, signal)) {
      behind = new Set(watchers);
      keepReading().catch(fail);
      // Otherwise the watch itself would fetch every state of a busy actor.
      await pause(systemClock, betweenReadsMs, signal);
    }
    throw unavailable('ERR_STOPPED');
  }

  async function keepReading(): Promise<void> {
    if (isReading) return;
    isReading = true;
    while (behind.size > 0 && !signal.aborted) {
      const waiting = [...behind];
      behind.clear();
      const reading = { seen: await target.read(id) };
      for (const [count, watcher] of waiting.entries()) {
        if (watchers.has(watcher) && !signal.aborted) watcher(reading);
        if ((count + 1) % watchersPerTurn === 0) await pause(systemClock, 0);
      }
      await pause(systemClock, betweenReadsMs, signal);
    }
    isReading = false;
  }

  function fail(error: unknown): void {
    if (signal.aborted) return;
    ending.abort();
    const problem = explain(error);
    for (const watcher of watchers) watcher(problem);
  }

  whenAborted(signal, onEnd);
  watch().catch(fail);
  return (watcher, left) => {
    for (const set of [watchers, behind]) set.add(watcher);
    keepReading().catch(fail);
    whenAborted(left, () => {
      for (const set of [watchers, behind]) set.delete(watcher);
      if (watchers.size === 0) ending.abort();
    });
  };
}
