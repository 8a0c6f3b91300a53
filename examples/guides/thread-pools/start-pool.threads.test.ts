/** The code of docs/guides/thread-pools.md on `startPool`. */
import { createHistogram } from 'node:perf_hooks';
import { type ActorRef, calls, startPool } from 'quorate/core';
import { expect, onTestFinished, test } from 'vitest';
import { commentedOutput, runExample } from '../../run-example.ts';
import type * as member from './traced-member.ts';
import { type Call, trace } from './traced-member.ts';

const url = new URL(
  'data:text/javascript,export const matches = (pattern, text) => new RegExp(pattern).test(text)',
);
type Patterns = { matches(pattern: string, text: string): boolean };

test('a time limit ends a pattern that backtracks', async () => {
  await using pool = await startPool<Patterns>(url, { threadsMax: 4, runMsMax: 1_000 });
  const { matches } = calls(pool);

  const slow = await matches('(a+)+$', `${'a'.repeat(50)}b`).catch((error) => error.code); // 'ERR_ASK_TIMEOUT'
  const quick = await matches('a+', 'banana'); // true

  expect([slow, quick]).toEqual(['ERR_ASK_TIMEOUT', true]);
});

test('onCall feeds a histogram', async () => {
  const runMicroseconds = createHistogram();
  const pool = await startPool<Patterns>(url, {
    onCall: ({ runMs }) => runMicroseconds.record(Math.max(1, Math.round(1_000 * runMs))),
  });

  await Promise.all(['a', 'b'].map((text) => calls(pool).matches('a', text)));
  await pool.stop();
  expect(runMicroseconds.count).toBe(2);
});

test('each call carries the store of its caller', async () => {
  const url = new URL('./traced-member.js', import.meta.url);

  const pool = await startPool<typeof member>(url);
  const traced: ActorRef<Call> = {
    address: pool.address,
    tell: (call) => pool.tell([trace.getStore(), call]),
    ask: (call, options) => pool.ask([trace.getStore(), call], options),
  };

  const id = await trace.run('request 7', () => calls(traced).traceId()); // 'request 7'

  onTestFinished(() => pool.stop());
  expect([id, await calls(traced).traceId()]).toEqual(['request 7', undefined]);
});

test('the smallest pool prints its sums, and ends without a stop', async () => {
  expect(await runExample('guides/thread-pools/pool')).toEqual(commentedOutput('guides/thread-pools/pool'));
});
