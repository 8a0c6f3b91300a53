/**
 * Infers the dependencies between transactions from what they read.
 *
 * A transaction of unknown outcome precedes another only if one of its appends was read, so it is on no cycle unless
 * it has committed.
 */
import type { DependencyGraph } from './dependency-graph.ts';
import { type Append, type KeyHistory, unreadAppends } from './key-history.ts';
import type { ListTransaction } from './transaction.ts';

/** The key must have passed the checks of `key-history.ts`. */
export function addKeyDependencies(graph: DependencyGraph, ofKey: KeyHistory): void {
  const { key, appends, reads, longest } = ofKey;
  const order = longest?.list ?? [];
  const writerOf = (value: number): number => (appends.get(value) as Append).transaction;
  for (const [at, value] of order.entries()) {
    if (at > 0) graph.addEdge(writerOf(order[at - 1] as number), writerOf(value), { kind: 'ww', key, value });
  }
  const readersOfAll = new Set<number>();
  for (const { transaction, foreignLength } of reads) {
    const last = order[foreignLength - 1];
    const missed = order[foreignLength];
    if (last !== undefined) graph.addEdge(writerOf(last), transaction, { kind: 'wr', key, value: last });
    if (missed === undefined) readersOfAll.add(transaction);
    else graph.addEdge(transaction, writerOf(missed), { kind: 'rw', key, value: missed });
  }
  addUnreadAppends(graph, ofKey, readersOfAll);
}

/** Appends that nobody read have no known order among each other, but follow all that was read, and its readers. */
function addUnreadAppends(graph: DependencyGraph, ofKey: KeyHistory, readers: ReadonlySet<number>): void {
  const { key, appends, longest } = ofKey;
  const unread = unreadAppends(ofKey);
  const last = longest?.list.at(-1);
  const lastWriter = last === undefined ? undefined : appends.get(last)?.transaction;
  // A junction would lead a reader that also appends back to itself, so such a reader takes the junction's place.
  const [ownValue, own] = unread.find(([, { transaction }]) => readers.has(transaction)) ?? [];
  const through = own?.transaction ?? graph.addJunction();
  for (const reader of readers) {
    graph.addEdge(reader, through, ownValue === undefined ? undefined : { kind: 'rw', key, value: ownValue });
  }
  for (const [value, { transaction }] of unread) {
    if (lastWriter !== undefined) graph.addEdge(lastWriter, transaction, { kind: 'ww', key, value });
    graph.addEdge(through, transaction, { kind: 'rw', key, value });
  }
}

/** A chain of junctions, one for each acknowledgement, leads from a transaction to all that began after it. */
export function addRealTimeOrder(graph: DependencyGraph, history: readonly ListTransaction[]): void {
  const invocations = history.map(({ invokedAt }, index) => ({ index, at: invokedAt, isEnd: false }));
  const ends = history.flatMap(({ outcome, completedAt }, index) =>
    outcome === 'ok' ? [{ index, at: completedAt, isEnd: true }] : [],
  );
  let latest: number | undefined;
  // The sort is stable, so at equal times the invocations stay in front.
  for (const { index, isEnd } of [...invocations, ...ends].sort((one, other) => one.at - other.at)) {
    if (isEnd) {
      const junction = graph.addJunction();
      graph.addEdge(index, junction);
      if (latest !== undefined) graph.addEdge(latest, junction);
      latest = junction;
    } else if (latest !== undefined) graph.addEdge(latest, index, { kind: 'realtime' });
  }
}
