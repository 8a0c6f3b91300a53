import type { JobInfo } from '@quorate/services';
import { expect, test } from 'vitest';
import { jobFields } from '../src/data/job-text.ts';

test('a job shows its losses only if it has any', () => {
  const job = { id: 'a', queue: 'reports', state: 'waiting', attempts: 4, enqueuedAtMs: 1 } as JobInfo;
  const lossesOf = (losses: number) => Object.fromEntries(jobFields({ ...job, losses }))['Losses'];
  expect([0, 3].map(lossesOf)).toEqual([undefined, '3 (attempts whose worker was lost)']);
});
