/** A call whose thread cannot start fails with the cause, and neither the pool nor its other calls suffer. */
import { EventEmitter, once } from 'node:events';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { expect, onTestFinished, test } from 'vitest';
import { GuardedPool } from '../../src/platform/guarded-pool.ts';

function openPool() {
  const starts = { count: 0, fault: undefined as 'throw' | 'error' | undefined };
  // Node reads the variables in the constructor of each thread.
  const env = {
    get FAULT(): string {
      starts.count += 1;
      if (starts.fault === 'throw') throw new Error('no thread');
      return starts.fault ?? '';
    },
  };
  const filename = new URL('./waiting-task.mjs', import.meta.url).href;
  const pool = new GuardedPool<{ port?: MessagePort }, string>(
    (options) => new Piscina({ ...options, filename, env, maxThreads: 30 }),
  );
  onTestFinished(() => pool.close());
  return { pool, starts };
}

test.each(['throw', 'error'] as const)('a start that ends in a %s fails only its own call', async (fault) => {
  const { pool, starts } = openPool();
  const { port1, port2 } = new MessageChannel();
  const running = pool.run({ port: port2 }, [port2], new EventEmitter());
  await once(port1, 'message');

  starts.fault = fault;
  const signal = new EventEmitter();
  await expect(pool.run({}, [], signal)).rejects.toThrow('no thread');
  // Vitest fails the run if this causes an unhandled rejection.
  signal.emit('abort');

  starts.fault = undefined;
  expect(await pool.run({}, [], new EventEmitter())).toBe('done');
  port1.close();
  expect(await running).toBe('done');
  expect(starts.count).toBe(3);
  await pool.close();
  expect(pool.threads).toEqual([]);
});
