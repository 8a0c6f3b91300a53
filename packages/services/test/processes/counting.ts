/** Processes that count under one fenced lock, and the check that no increment is lost or duplicated. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import type { TestContext } from 'vitest';
import { type Child, Children, patient } from './child.ts';

interface Count {
  readonly count: number;
  readonly pid: number;
  readonly token: number;
}

type Message =
  | { readonly type: 'counted'; readonly value: Count; readonly isOwner: boolean }
  | { readonly type: 'failed'; readonly code: string }
  | { readonly type: 'holding' };

export type Worker = Child<Message>;

export const countedIn = (messages: readonly Message[]) => messages.filter((one) => one.type === 'counted');

export class Counting {
  readonly children: Children<Message>;

  constructor(onTestFinished: TestContext['onTestFinished']) {
    this.children = new Children<Message>(onTestFinished);
  }

  start(options: ClusterOptions): Worker {
    return this.children.start('counting-worker.mjs', JSON.stringify(options));
  }

  /** Resolves while the workers still contend for the lock, so that the next fault meets them at work. */
  async untilEachCounts(some: Iterable<Worker>): Promise<void> {
    const workers = [...some];
    // The first round waits for those that are starting. In each, one message may have been sent before it began.
    for (const [wanted, awaited] of [
      [1, 1],
      [3, 2],
    ] as const) {
      const before = workers.map(({ messages }) => ({ messages, length: messages.length }));
      for (const { process } of workers) process.send(wanted);
      await this.children.until('each worker counts', () =>
        before.every(({ messages, length }) => countedIn(messages.slice(length)).length >= awaited),
      );
    }
  }

  /**
   * A watch reports every write that was applied, including those whose worker was killed before it got the answer.
   * @returns the check, to be called at the end
   */
  async watch(observer: Cluster): Promise<(expect: TestContext['expect']) => Promise<void>> {
    const { children } = this;
    const kv = await Kv.open(observer, patient);
    const history: Count[] = [];
    const watching = (async () => {
      for await (const { value } of kv.watch<Count>('count', { initial: true })) history.push(value as Count);
    })().catch((error: unknown) => error);
    await children.until('the watch has begun', () => history.length > 0);

    return async (expect) => {
      const acknowledged = countedIn(children.messages).map(({ value }) => value);
      const highest = Math.max(...acknowledged.map(({ count }) => count));
      await children.until('the watch has caught up', () => history.some(({ count }) => count >= highest));
      await kv.close();
      expect(await watching).toBeUndefined();

      const first = history[0]?.count ?? 0;
      expect(history.map(({ count }) => count)).toEqual(history.map((_, index) => first + index));
      const tokens = history.map(({ token }) => token);
      expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
      expect(new Set(acknowledged.map(({ count }) => count)).size).toBe(acknowledged.length);
      const watched = acknowledged.filter(({ count }) => count >= first);
      expect(watched.map(({ count }) => history[count - first])).toEqual(watched);
    };
  }
}
