import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { countRejection } from '../../../src/workloads/app/rejections.ts';

test('the codes of rejections are printable, and limited in number', () => {
  const counts = new Map<string, number>();
  for (const code of ['\u001b[2J', ...Array(40).keys(), 0])
    countRejection(counts, new CodedError('ERR_COMMAND_FAILED', 'no', { code }));
  expect(counts.size).toBe(33);
  expect(Object.fromEntries(counts)).toMatchObject({ '\\u001b[2J': 1, 0: 2, '(other codes)': 9 });
});
