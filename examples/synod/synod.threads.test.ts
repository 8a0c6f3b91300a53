/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('a later proposer adopts the value that was chosen', async () => {
  expect(await runExample('synod')).toEqual([
    'a proposes tea to a and b',
    'a learns tea',
    'b learns tea',
    'c proposes coffee to b and c',
    'c learns tea',
  ]);
});
