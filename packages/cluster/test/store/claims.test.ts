/** The SQL imports nothing from above, and the services must not load it, so both have the numbers of a claim. */
import { expect, test } from 'vitest';
import { rowClaimMs, rowClaimsPerPoll } from '../../src/store/format/actor-rows.ts';
import { polls } from '../../src/store/rows/sql/polls.ts';

test('the rounds know how long a claim of the routines lasts, and how many rows a poll claims', () => {
  expect(polls).toContain(`SET due = now_ms + ${rowClaimMs},`);
  expect(polls).toContain(`coalesce((given->>'most')::int, ${rowClaimsPerPoll})`);
});
