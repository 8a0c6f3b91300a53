// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('each command counts once under the faults of each seed', async () => {
  expect(await runExample('simulated-counter')).toEqual(
    [1, 2, 3].map((seed) => expect.stringMatching(`^seed ${seed}: 20 after [1-9]\\d* changes of leader$`)),
  );
});
