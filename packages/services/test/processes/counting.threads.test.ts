/** Four processes count under one fenced lock while each of them is killed, paused and reloaded. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';
import { Kv } from '@quorate/services';
import { test } from 'vitest';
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

type Worker = Child<Message>;

const countedIn = (messages: readonly Message[]) => messages.filter((one) => one.type === 'counted');
const isOwner = ({ messages }: Worker): boolean => countedIn(messages).at(-1)?.isOwner === true;

// Both run at the same time, because they mostly wait for leases to expire.
test.concurrent.for(['raft', 'multi-paxos'])(
  'no acknowledged increment is lost or duplicated under %s',
  { timeout: 900_000 },
  async (algorithm, { expect, onTestFinished }) => {
    const children = new Children<Message>(onTestFinished);
    const directory = join(children.folder, 'longer-than-the-path-of-a-socket-'.repeat(4));
    const start = (): Worker => children.start('counting-worker.mjs', directory, algorithm);
    const workers = new Set([start(), start(), start(), start()]);

    async function untilEachCounts(some: Iterable<Worker>): Promise<void> {
      const before = [...some].map(({ messages }) => ({ messages, length: messages.length }));
      // The first new message may have been sent before this call.
      await children.until('each worker counts', () =>
        before.every(({ messages, length }) => countedIn(messages.slice(length)).length >= 2),
      );
    }

    /** The owner comes last, so that each kind of fault causes one takeover. */
    async function inTurn(strike: (worker: Worker) => Promise<void>): Promise<void> {
      const all = [...workers];
      expect(all.filter(isOwner)).toHaveLength(1);
      for (const worker of [...all.filter((one) => !isOwner(one)), ...all.filter(isOwner)]) {
        await strike(worker);
        await untilEachCounts(workers);
      }
    }

    await untilEachCounts(workers);
    // A watch reports every write that was applied, including those whose worker was killed before it got the answer.
    await using observer = await Cluster.connect({ directory, ...patient });
    const kv = await Kv.open(observer, patient);
    const history: Count[] = [];
    const watching = (async () => {
      for await (const { value } of kv.watch<Count>('count', { initial: true })) history.push(value as Count);
    })().catch((error: unknown) => error);
    await children.until('the watch has begun', () => history.length > 0);

    await inTurn(async (worker) => {
      workers.delete(worker);
      expect(await worker.end('SIGKILL')).toBe('SIGKILL');
      workers.add(start());
    });

    await inTurn(async (worker) => {
      const { process, messages } = worker;
      process.send('hold');
      await children.until('it has read the count', () => messages.at(-1)?.type === 'holding');
      const { length } = messages;
      process.kill('SIGSTOP');
      // The nodes are paused with their owner, so there is no event to wait for. The pause only has to exceed the TTL.
      await (isOwner(worker) ? sleep(1_200) : untilEachCounts([...workers].filter((one) => one !== worker)));
      process.kill('SIGCONT');
      process.send('write');
      await children.until('it has tried to write', () => messages.length > length);
      if (!isOwner(worker)) expect(messages[length]).toEqual({ type: 'failed', code: 'ERR_LEASE_EXPIRED' });
    });

    await inTurn(async (worker) => {
      const next = start();
      await untilEachCounts([next]);
      workers.add(next).delete(worker);
      expect(await worker.end('SIGTERM')).toBe(0);
    });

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
  },
);
