/**
 * Checks that transactions which append to lists and read them are strictly serializable. [Elle]
 *
 * A list shows the order of all appends to it, so no order has to be searched: the reads give the dependencies between
 * the transactions, and a cycle of them rules out every serial order. The time is linear in the size of the history,
 * but for one sort.
 */
import { addKeyDependencies, addRealTimeOrder } from './dependencies.ts';
import { DependencyGraph, type Step } from './dependency-graph.ts';
import { keyHistories, lostAppend, wrongRead, wrongValue } from './key-history.ts';
import { type CycleAnomaly, type Finding, type ListTransaction, quoted } from './transaction.ts';

export interface ListAppendOptions {
  /**
   * Whether to check strict serializability: a transaction must follow all that were acknowledged before it began.
   * Default: `true`.
   */
  readonly realTime?: boolean;
}

/** The result of {@link checkListAppend}. If there are several anomalies, it reports one. */
export type ListAppendVerdict =
  | { readonly serializable: true }
  | ({ readonly serializable: false } & Finding);

/**
 * Checks whether a history of list-append transactions is serializable. End the history with a read of every key,
 * because an append that is lost after the last read cannot be detected.
 * @throws CodedError `ERR_HISTORY_INVALID` if a value is appended to a key twice, or a transaction ends before it
 * begins.
 * @example
 * ```ts
 * import { checkListAppend } from 'quorate/simulation/histories';
 *
 * const verdict = checkListAppend([
 *   { operations: [{ f: 'append', key: 'x', value: 1 }], outcome: 'ok', invokedAt: 0, completedAt: 1 },
 *   { operations: [{ f: 'read', key: 'x', value: [] }], outcome: 'ok', invokedAt: 2, completedAt: 3 },
 * ]);
 * console.log(verdict.serializable); // false: the read missed an acknowledged append
 * ```
 */
export function checkListAppend(
  history: readonly ListTransaction[],
  { realTime = true }: ListAppendOptions = {},
): ListAppendVerdict {
  const graph = new DependencyGraph(history.length);
  for (const key of keyHistories(history)) {
    const finding =
      wrongValue(key, history) ?? wrongRead(key) ?? (realTime ? lostAppend(key, history) : undefined);
    if (finding !== undefined) return { serializable: false, ...finding };
    addKeyDependencies(graph, key);
  }
  if (realTime) addRealTimeOrder(graph, history);
  const anyCycle = graph.cycleOf(['ww', 'wr', 'rw', 'realtime']);
  if (anyCycle === undefined) return { serializable: true };
  // The fewer kinds of dependency a cycle needs, the graver the anomaly.
  const cycle =
    graph.cycleOf(['ww']) ?? graph.cycleOf(['ww', 'wr']) ?? graph.cycleOf(['ww', 'wr', 'rw']) ?? anyCycle;
  return { serializable: false, anomaly: anomalyOf(cycle), explanation: explain(cycle) };
}

function anomalyOf(cycle: readonly Step[]): Finding['anomaly'] {
  const count = (kind: string): number => cycle.filter(({ dependency }) => dependency.kind === kind).length;
  const withoutRw = count('wr') === 0 ? 'G0' : 'G1c';
  const withRw = count('rw') === 1 ? 'G-single' : 'G2';
  const anomaly: CycleAnomaly = count('rw') === 0 ? withoutRw : withRw;
  return count('realtime') === 0 ? anomaly : `${anomaly}-realtime`;
}

const stepsShownMax = 8;

function explain(cycle: readonly Step[]): string {
  const shown = cycle
    .slice(0, stepsShownMax)
    .map((step) => `T${step.from} precedes T${step.to}: ${why(step)}.`);
  const rest = cycle.length > stepsShownMax ? ` The cycle closes after ${cycle.length} steps.` : '';
  return `${shown.join(' ')}${rest} So no serial order exists.`;
}

function why({ from, to, dependency }: Step): string {
  if (dependency.kind === 'realtime') return `it was acknowledged before T${to} began`;
  const { kind, value } = dependency;
  const key = quoted(dependency.key);
  if (kind === 'ww') return `it appended to ${key} before T${to} appended ${value}`;
  if (kind === 'wr') return `T${to} read ${value} in ${key}, which T${from} appended`;
  return `it read ${key} without ${value}, which T${to} appended`;
}
