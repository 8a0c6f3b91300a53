/** Follows a run while it changes. */
import { isDeepStrictEqual } from 'node:util';
import type { CallOptions } from '@quorate/consensus';
import { callOptionsOf } from '../client/service-group.ts';
import type { Subscription } from '../watch/subscription.ts';
import type { WorkflowEvent, WorkflowInfo } from './run-api.ts';
import type { RunState } from './run-format.ts';
import { eventOf, readInfo } from './run-info.ts';
import type { RunActors } from './run-reader.ts';

type States = Subscription<RunState | undefined>;

export function watchRun(
  runs: RunActors,
  id: string,
  options: CallOptions,
): Subscription<WorkflowInfo | undefined> {
  return derived(runs.watch(id, options), async function* (states) {
    let shown: unknown = null;
    for await (const state of states) {
      // Most changes of the state, such as the end of a step, change nothing that `get` returns.
      const seen = state && [
        state.runId,
        state.status,
        state.version,
        state.waitingFor,
        state.problem,
        state.undoErrors,
      ];
      if (isDeepStrictEqual(seen, shown)) continue;
      const info = state && (await readInfo(runs, id, state, callOptionsOf(options)));
      shown = info && seen;
      yield info;
    }
  });
}

export function followHistory(
  runs: RunActors,
  id: string,
  options: CallOptions,
  notFound: () => Error,
): Subscription<WorkflowEvent> {
  return derived(runs.watch(id, options), async function* (states) {
    let runId: string | undefined;
    let from = 0;
    for await (const state of states) {
      runId ??= state?.runId;
      if (state === undefined || state.runId !== runId) throw notFound();
      while (from < state.length) {
        // The state comes with the entries, and shows that they are not those of a later run with this id.
        const read = await runs.read(
          id,
          { history: { from, to: state.length, limit: 100 } },
          callOptionsOf(options),
        );
        if (read === undefined || read.state.runId !== runId) throw notFound();
        for (const [position, entry] of read.collections.history.entries) {
          from = position + 1;
          yield eventOf(entry);
        }
      }
      if (state.end !== null) return;
    }
  });
}

function derived<Item>(
  states: States,
  derive: (states: States) => AsyncGenerator<Item, void>,
): Subscription<Item> {
  const items = derive(states);
  // A generator that waits for a state would not return before it has one.
  const end = () => {
    states.close();
    return items.return();
  };
  return {
    next: () => items.next(),
    return: end,
    close: () => void end(),
    [Symbol.asyncIterator]() {
      return this;
    },
    async [Symbol.asyncDispose]() {
      await end();
    },
  };
}
