// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('three-phase commit agrees without its coordinator, and is split by a partition', async () => {
  expect(await runExample('three-phase-commit')).toEqual([
    'no fault:         a committed, b committed, c committed',
    'dead coordinator: a aborted, b aborted, c aborted',
    'partition:        a committed, b aborted, c aborted',
  ]);
});
