/** Runs a task for many items with limited concurrency. */

/** Runs `task` for each item, at most `atOnce` at a time. Never rejects: the result says how each task ended. */
export async function eachOf<T, R>(
  items: readonly T[],
  atOnce: number,
  task: (item: T, at: number) => Promise<R>,
): Promise<PromiseSettledResult<R>[]> {
  const outcomes: PromiseSettledResult<R>[] = [];
  const waiting = items.entries();
  const worker = async (): Promise<void> => {
    for (const [at, item] of waiting) {
      outcomes[at] = await task(item, at).then(
        (value) => ({ status: 'fulfilled', value }),
        (reason: unknown) => ({ status: 'rejected', reason }),
      );
    }
  };
  await Promise.all(Array.from({ length: Math.min(atOnce, items.length) }, worker));
  return outcomes;
}

/** For tasks that come one by one: gives a function that runs them in their order, at most `atOnce` at a time. */
export function limitedTo(atOnce: number): <R>(task: () => Promise<R>) => Promise<R> {
  const waiting: (() => void)[] = [];
  let unfinished = 0;
  return async (task) => {
    unfinished += 1;
    if (unfinished > atOnce) await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      unfinished -= 1;
      waiting.shift()?.();
    }
  };
}

/** The first outcome that is a failure. */
export function failureIn(
  outcomes: readonly PromiseSettledResult<unknown>[],
): PromiseRejectedResult | undefined {
  return outcomes.find((outcome) => outcome.status === 'rejected');
}
