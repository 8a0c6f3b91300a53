// @module-tag slow
/** Four processes count under one fenced lock while each of them is killed, paused and reloaded. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { patient } from './child.ts';
import { Counting, countedIn, type Worker } from './counting.ts';

const isOwner = ({ messages }: Worker): boolean => countedIn(messages).at(-1)?.isOwner === true;

// Both run at the same time, because they mostly wait for leases to expire.
test.concurrent.for(oneInCi(['raft', 'multi-paxos'], 1))(
  'no acknowledged increment is lost or duplicated under %s',
  { timeout: 900_000 },
  async (algorithm, { expect, onTestFinished }) => {
    const counting = new Counting(onTestFinished);
    const { children } = counting;
    const directory = join(children.folder, 'longer-than-the-path-of-a-socket-'.repeat(4));
    const start = (): Worker => counting.start({ nodes: 3, algorithm, storage: { directory, shared: true } });
    const workers = new Set([start(), start(), start(), start()]);

    /** The owner comes last, so that each kind of fault causes one takeover. */
    async function inTurn(strike: (worker: Worker) => Promise<void>): Promise<void> {
      const all = [...workers];
      expect(all.filter(isOwner)).toHaveLength(1);
      for (const worker of [...all.filter((one) => !isOwner(one)), ...all.filter(isOwner)]) {
        await strike(worker);
        await counting.untilEachCounts(workers);
      }
    }

    await counting.untilEachCounts(workers);
    await using observer = await Cluster.connect({ directory, ...patient });
    const verify = await counting.watch(observer);
    await counting.untilEachCounts(workers);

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
      await (isOwner(worker)
        ? sleep(2_200)
        : counting.untilEachCounts([...workers].filter((one) => one !== worker)));
      process.kill('SIGCONT');
      process.send('write');
      await children.until('it has tried to write', () => messages.length > length);
      if (!isOwner(worker)) expect(messages[length]).toEqual({ type: 'failed', code: 'ERR_LEASE_EXPIRED' });
    });

    await inTurn(async (worker) => {
      const next = start();
      await counting.untilEachCounts([...workers, next]);
      workers.add(next).delete(worker);
      expect(await worker.end('SIGTERM')).toBe(0);
    });

    await verify(expect);
  },
);
