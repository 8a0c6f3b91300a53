// @module-tag slow
/** A holder that pauses between the check of its lock and the decision that creates its jobs. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Kv, Locks } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { Hold, intercepted } from '../intercept.ts';
import { largeTuning, simulateJobs } from '../jobs/simulated-jobs.ts';

test.each(['a long pause', 'acquire', 'tryAcquire', 'a queued acquire'] as const)(
  'no job is enqueued under a lost lock after %s',
  (event) =>
    simulateJobs({ seed: 1, faults: false, tuning: largeTuning }, async ({ cluster, open, task }) => {
      const hold = new Hold();
      await using _kv = await Kv.open(cluster, { shards: 3 });
      await using locks = await Locks.open(cluster);
      await using jobs = await open();
      const echo = task((input: number) => input);
      const paused = {
        ...intercepted(cluster, ([kind]) => kind === commandKind.commitWithJobs && hold.pass()),
        spawn: cluster.spawn.bind(cluster),
      };
      await using pausedKv = await Kv.open(paused);
      await using pausedJobs = await open({}, paused);
      const lock = await locks.acquire('guard');
      const late = codeOf(
        pausedKv.transact((transaction) => pausedJobs.enqueue(echo, 1, { transaction, id: 'late' }), {
          lock,
          timeoutMs: 30_000,
        }),
      );
      await hold.reached;
      const queued = event === 'a queued acquire' ? locks.acquire('guard') : undefined;
      await lock.release();
      if (event === 'a long pause') await cluster.sleep(3_000);
      else expect(await (event === 'a queued acquire' ? queued : locks[event]('guard'))).toBeDefined();
      hold.release();
      expect([await late, (await take(jobs.list())).map(({ id }) => id)]).toEqual(['ERR_LEASE_EXPIRED', []]);
    }),
);
