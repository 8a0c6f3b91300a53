/** The state machine of the README takes its time from the context, and is there again at the next start. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('the first entry wins, at the time of its command, and the second run counts on', async () => {
  const directory = temporaryDirectory();
  const beforeMs = Date.now();
  const [entry, state = ''] = await runExample('raffle', directory);
  expect(entry).toBe('entry 1');
  const { sinceMs, ...rest } = JSON.parse(state) as { sinceMs: number };
  expect(rest).toEqual({ entries: 1, winner: 'Ann' });
  expect(Math.abs(sinceMs - beforeMs)).toBeLessThan(60_000);
  expect((await runExample('raffle', directory))[0]).toBe('entry 2');
});
