/** The topics and waits of a handler. They are limited, because each holds memory in a process that may run a replica. */
import { CodedError, systemClock } from '@quorate/core';
import { pause, RareWarnings, whenAborted } from '@quorate/core/internal';
import type { Kind } from './kinds.ts';
import type { Opened } from './listing.ts';
import { type Asker, addressOf, type Permit, permitFor, runIn } from './permit.ts';
import { type Explain, notFound, Problem } from './problems.ts';
import { follow, type Reading } from './source.ts';
import type { Subscribe } from './stream.ts';

export function watchesOf(max: number, explain: Explain, report: (error: unknown) => void) {
  const warnings = new RareWarnings(systemClock, (line) => report(new CodedError('ERR_OVERLOADED', line)));
  const byCaller = new Map<string, number>();
  let count = 0;

  /** Counts a watch until `ended` aborts. @throws Problem */
  function take(caller: string, ended: AbortSignal): void {
    const add = (more: number): void => {
      count += more;
      byCaller.set(caller, (byCaller.get(caller) ?? 0) + more);
      if (byCaller.get(caller) === 0) byCaller.delete(caller);
    };
    if (count >= max || (byCaller.get(caller) ?? 0) >= max / 10) {
      const cause = count >= max ? 'the handler has' : `the caller ${JSON.stringify(caller)} has a tenth of`;
      warnings.warn('watchesMax', `a watch was refused, because ${cause} watchesMax (${max})`);
      throw new Problem(429, 'ERR_OVERLOADED', 'Too much is being watched. Try again later.');
    }
    add(1);
    whenAborted(ended, () => add(-1));
  }

  async function untilEnded({ kind, target, access }: Permit, waitMs: number): Promise<void> {
    const waiting = new AbortController();
    take(access.caller.id, waiting.signal);
    const endUnlessRunning = (reading: Reading): void => {
      const run = reading instanceof Problem ? undefined : runIn(kind, reading.seen);
      if (run === undefined || run.endedAtMs !== undefined) waiting.abort();
    };
    follow(target, access.id, endUnlessRunning, waiting.signal, explain);
    whenAborted(access.request.signal, () => waiting.abort());
    await pause(systemClock, waitMs, waiting.signal);
    waiting.abort();
  }

  function subscriberOf(kinds: ReadonlyMap<string, Kind>, asker: Asker, app: Opened): Subscribe {
    return async (topic, show, fail, left) => {
      if (topic.split('/').length !== 2) throw notFound();
      const address = addressOf(kinds, topic.split('/'), asker);
      // The limit comes before `allow`, so that it also bounds the reads of runs for that.
      take(asker.caller.id, left);
      const { target, access, viewOf } = await permitFor(address, app);
      // The chain keeps the readings in order while `allow` is asked about a new run.
      let chain = Promise.resolve();
      const watcher = (reading: Reading): void => {
        const view = () => (reading instanceof Problem ? Promise.reject(reading) : viewOf(reading.seen));
        chain = chain.then(view).then(show, fail);
      };
      if (!left.aborted) follow(target, access.id, watcher, left, explain);
    };
  }

  return { untilEnded, subscriberOf };
}
