import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { withCaller } from '../src/errors/caller-stack.ts';
import { CodedError } from '../src/errors/coded-error.ts';

test('of the calls that fail together, only a thousand capture a stack', async () => {
  const error = Object.assign(new CodedError('ERR_STOPPED', 'stopped', {}), { stack: 'stopped' });
  const showsCaller = () => withCaller(error).stack?.includes('caller-stack.test');
  await setImmediate();
  expect(Array.from({ length: 1_500 }).filter(showsCaller)).toHaveLength(1_000);
  await setImmediate();
  expect(showsCaller()).toBe(true);
});
