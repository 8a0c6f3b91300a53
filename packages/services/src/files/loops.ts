/** Loops over many blocks or files that neither overload the nodes nor block the thread. */
import type { Clock } from '@quorate/core';

/** Runs `work` for each item, at most `limit` at a time. No further work starts after a failure. */
export async function forEachAtOnce<Item>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  // The failure of one loop closes a generator for all of them.
  const waiting = (function* () {
    yield* items;
  })();
  await Promise.all(
    Array.from({ length: limit }, async () => {
      for (const item of waiting) await work(item);
    }),
  );
}

const stepsBetweenBreaks = 1_000;

/** For a long loop that awaits the result in each step, so that the thread does other work in between. */
export function breaksFor(clock: Clock): () => Promise<void> | undefined {
  let steps = 0;
  return () =>
    ++steps % stepsBetweenBreaks === 0 ? new Promise((resolve) => clock.defer(resolve)) : undefined;
}
