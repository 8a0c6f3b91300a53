/** The audit of actors in rows. `QUORATE_AUDIT_SECONDS` and `QUORATE_AUDIT_SEED` make it longer, and another one. */
import { expect, test } from 'vitest';
import { allFaults, audit } from './audit.ts';
import { type Operation, violationsOf } from './audit-verdict.ts';

const { QUORATE_AUDIT_SECONDS = 0, QUORATE_AUDIT_SEED = 1 } = process.env;
const [seconds, seed] = [Number(QUORATE_AUDIT_SECONDS), Number(QUORATE_AUDIT_SEED)];

const replacing = (routine: string, text: string, by: string): string =>
  `DO $do$ BEGIN EXECUTE replace(pg_get_functiondef('quorate.${routine}'::regproc), '${text}', '${by}'); END $do$`;

test.concurrent('each acknowledged call counts once under faults, in a linearizable order', {
  timeout: 1_000 * (seconds + 300),
}, async () => {
  const { violations, counts } = await audit({ seed, seconds, faults: allFaults });
  if (seconds > 0) console.log(counts);
  expect(violations).toEqual([]);
  expect(counts['add acknowledged']).toBeGreaterThan(50);
});

test.concurrent.each([
  [
    'a repeated commit',
    'counted twice',
    replacing(
      'actor_commit_1',
      'RETURN previous.result',
      'DELETE FROM quorate.actor_commits WHERE writer = me AND number = n',
    ),
  ],
  [
    'a missing check of the version',
    'is lost',
    replacing('actor_store_1', 'AND l.version = c.base FOR UPDATE SKIP LOCKED', 'FOR UPDATE'),
  ],
])('the audit finds %s', { tags: ['long'] }, async (_, finding, plant) => {
  const { violations } = await audit({ seed, seconds: 0, faults: Array(4).fill('lose answers'), plant });
  expect(violations).toContainEqual(expect.stringContaining(finding));
});

test('the audit finds a stale read', () => {
  const add: Operation = {
    kind: 'add',
    outcome: 'acknowledged',
    token: 7,
    length: 1,
    beganAtMs: 1,
    endedAtMs: 3,
  };
  const judged = (beganAtMs: number) =>
    violationsOf([add, { ...add, kind: 'read', token: undefined, length: 0, beganAtMs, endedAtMs: 5 }], {
      tokens: [7],
      waiting: [],
      passed: [7],
    });
  expect([judged(2), judged(4)]).toEqual([[], [expect.stringContaining('not linearizable')]]);
});
