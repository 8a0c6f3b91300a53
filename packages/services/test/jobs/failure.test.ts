/** What the caller learns of the things that tasks throw. */
import { CodedError, decodeValue, defineRejection, encodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import type { Failure } from '../../src/format/job-messages.ts';
import { runAttempt } from '../../src/jobs/attempt.ts';
import { failureOfThrown, taskErrorOf, thrownErrorOf } from '../../src/jobs/failure.ts';
import { defineTask, NonRetryableError } from '../../src/jobs/task.ts';

const throughLog = (thrown: unknown): Error =>
  thrownErrorOf(decodeValue(encodeValue(failureOfThrown(thrown))) as Failure);

test('causes, inner errors and their properties arrive', () => {
  const attempt = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED', port: 25 });
  const error = throughLog(new TypeError('fetch failed', { cause: new AggregateError([attempt]) }));
  expect(error).toMatchObject({
    name: 'TypeError',
    cause: { message: 'connect ECONNREFUSED', errors: [{ code: 'ECONNREFUSED', port: 25 }] },
  });
  expect(error.cause).toBeInstanceOf(AggregateError);
});

test.each([
  [Object.assign(new Error('duplicate'), { code: 11_000 }), { message: 'duplicate', code: 11_000 }],
  [new DOMException('late', 'TimeoutError'), { name: 'TimeoutError', code: 23 }],
  [
    { code: 'declined', body: { status: 402 } },
    { code: 'declined', message: expect.stringContaining('status: 402') },
  ],
  ['text', { message: 'text' }],
  [undefined, { message: 'undefined' }],
  [new Error('outer', { cause: 7n }), { cause: { message: '7' } }],
])('%s is described', (thrown, expected) => {
  expect(throughLog(thrown)).toMatchObject(expected);
});

test('the objects on an error stay out of the log', () => {
  const error = Object.assign(new Error('401'), { config: { headers: { authorization: 'hunter2' } } });
  expect(JSON.stringify(failureOfThrown(error))).not.toContain('hunter2');
});

test('cycles, huge trees and getters that throw give a bounded failure', () => {
  const cycle = new Error('cycle');
  cycle.cause = cycle;
  const tree = (depth: number): Error =>
    new AggregateError(
      Array.from({ length: depth && 9 }, () => tree(depth - 1)),
      '\uD800'.repeat(600),
    );
  const getter = Object.defineProperty(new Error('getter'), 'cause', { get: () => JSON.parse('') });
  expect([throughLog(cycle).cause, throughLog(getter).message]).toEqual([undefined, 'getter']);
  const large = tree(2);
  expect(encodeValue(failureOfThrown(large)).length).toBeLessThan(40_000);
  expect(throughLog(large)).toHaveProperty('errors.length', 8);
});

class Declined extends NonRetryableError {}
const Refused = defineRejection<{ retryAfterMs?: number }>('REFUSED');

test.each<[string, () => unknown, string]>([
  ['fail', () => Promise.reject(new Error('busy')), 'busy'],
  ['invalid', () => Promise.reject(new Declined('declined')), 'declined'],
  ['invalid', () => Promise.reject(new Refused('refused')), 'refused'],
  ['fail', () => Promise.reject(new Refused('later', { retryAfterMs: 0 })), 'later'],
  ['fail', () => Promise.reject(Object.assign(new Refused('soon'), { retryAfterMs: 5 })), 'soon'],
  [
    'fail',
    () => Promise.reject(new CodedError('ERR_COMMAND_FAILED', 'called', { code: 'REFUSED' })),
    'called',
  ],
  ['invalid', () => () => 0, 'its result cannot be stored'],
  ['invalid', () => 'x'.repeat(2 ** 20 + 1), 'its result cannot be stored'],
])('only a task that may succeed later is retried: %s, %s', async (type, run, message) => {
  const host = { signal: new AbortController().signal, progress: () => undefined, async *read() {} };
  const outcome = await runAttempt(defineTask(run), null, host);
  if (outcome[0] === 'complete') throw new Error('the attempt has completed');
  expect(outcome[0]).toBe(type);
  expect(taskErrorOf(outcome[0], outcome[1], { module: 'task.js', index: 0, attempts: 1 })).toMatchObject({
    code: 'ERR_TASK_FAILED',
    message: expect.stringContaining(message),
  });
});
