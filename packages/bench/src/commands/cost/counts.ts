/** Turns what the threads have counted into the cost of one operation. */
import { groupedBy, mean } from '../../measurement/samples.ts';

export interface ThreadCounts {
  readonly elapsedMs: number;
  /** Allocated on the JavaScript heap. */
  readonly bytes: number;
  readonly calls: readonly (readonly [name: string, count: number])[];
}

/** For one operation, summed over the threads of the app and of the nodes. */
export interface Counts {
  readonly calls: number;
  readonly bytes: number;
}

export interface Counted extends Counts {
  /** The calls by the name of the function, the most frequent first. These include the work of timers. */
  readonly functions: readonly { readonly name: string; readonly calls: number }[];
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const callsIn = ({ calls }: Pick<ThreadCounts, 'calls'>): number => sum(calls.map(([, times]) => times));

/**
 * Subtracts what timers would have done anyway, since a busy machine takes longer and so runs more of them.
 * @param rests periods without operations; the calmest is used, because another may include the end of earlier work
 */
export function perOperation(
  busy: readonly ThreadCounts[],
  rests: readonly (readonly ThreadCounts[])[],
  operations: number,
): Counted {
  const each = (total: number): number => Number((total / operations).toPrecision(4));
  const net = (countOf: (thread: ThreadCounts) => number): number => {
    const perMs = rests.map((threads) => sum(threads.map((thread) => countOf(thread) / thread.elapsedMs)));
    return each(sum(busy.map(countOf)) - Math.min(...perMs) * mean(busy.map(({ elapsedMs }) => elapsedMs)));
  };
  const called = busy.flatMap(({ calls }) => calls).filter(([, times]) => times > 0);
  const functions = groupedBy(called, ([name]) => name)
    .map((calls) => ({ name: calls[0][0], calls: each(callsIn({ calls })) }))
    .sort((one, other) => other.calls - one.calls);
  return { calls: net(callsIn), bytes: net(({ bytes }) => bytes), functions };
}
