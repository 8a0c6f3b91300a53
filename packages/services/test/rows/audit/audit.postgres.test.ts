/**
 * The audit of actors in rows. `QUORATE_AUDIT_SECONDS` and `QUORATE_AUDIT_SEED` make it longer, and another one. It uses
 * the PostgreSQL whose `initdb` comes first on the `PATH`.
 */
import { expect, test } from 'vitest';
import { coresUsed } from '../cpu-time.ts';
import { allFaults, audit } from './audit.ts';
import { type Operation, violationsOf, wrongPages, wrongTrails } from './verdict.ts';

const { QUORATE_AUDIT_SECONDS = 0, QUORATE_AUDIT_SEED = 1 } = process.env;
const [seconds, seed] = [Number(QUORATE_AUDIT_SECONDS), Number(QUORATE_AUDIT_SEED)];

const replacing = (routine: string, pattern: string, by: string): string =>
  `DO $do$ BEGIN EXECUTE regexp_replace(pg_get_functiondef('quorate.${routine}'::regproc), '${pattern}', '${by}', 'g'); END $do$`;

test.concurrent('each acknowledged call, transaction, message, job and workflow counts once under faults, and in order', {
  timeout: 1_000 * (seconds + 300),
}, async () => {
  const { violations, counts, lists, version } = await audit({ seed, seconds, faults: allFaults });
  if (seconds > 0)
    console.log(`PostgreSQL ${version}, ${coresUsed().toFixed(2)} cores`, counts, lists.counts);
  expect(violations).toEqual([]);
  expect(counts['add acknowledged']).toBeGreaterThan(30);
  expect(counts['order acknowledged']).toBeGreaterThan(4);
  expect(lists.counts['transaction ok']).toBeGreaterThan(10);
  expect(counts['page']).toBeGreaterThan(10);
  expect(counts['direct turn']).toBeGreaterThan(4);
});

test.concurrent('the same holds while instances come and go, and the last one guesses', {
  tags: ['long'],
  timeout: 1_000 * (seconds + 400),
}, async () => {
  const { violations, counts } = await audit({ seed, seconds, faults: ['leave', 'doze'] });
  if (seconds > 0) console.log(counts);
  expect(violations).toEqual([]);
  expect(counts['guess']).toBeGreaterThanOrEqual(6);
});

test.concurrent.each([
  [
    'a repeated commit',
    'counted twice',
    replacing(
      'actor_commit_1',
      'RETURN CASE [^;]* previous.result[^;]*',
      'DELETE FROM quorate.actor_commits WHERE writer = me AND number = own_number',
    ),
  ],
  [
    'a missing check of the version',
    'is lost|lost-append',
    replacing('actor_store_1', 'AND l.version = .*? FOR UPDATE SKIP LOCKED', 'FOR UPDATE'),
  ],
])('the audit finds %s', { tags: ['long'], timeout: 300_000 }, async (_, finding, plant) => {
  // Not every lost answer belongs to a commit in which the fault shows, so the audit loses many.
  const { violations } = await audit({ seed, seconds: 0, faults: Array(10).fill('lose answers'), plant });
  expect(violations).toContainEqual(expect.stringMatching(finding));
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

test('the audit finds a page that is out of order, miscounted, or earlier than the one before', () => {
  const pageOf = (lengths: Record<string, number>) => {
    const tallies = Object.entries(lengths).map(([id, length]) => ({ id, length, token: 0 }));
    return { tallies, count: 2 };
  };
  const judged = (lengths: Record<string, number>) =>
    wrongPages([pageOf({ a: 1, b: 2 }), pageOf(lengths)]).join();
  expect(judged({ b: 2, a: 3 })).toBe('');
  expect(judged({ a: 3, b: 2 })).toContain('out of order');
  expect(judged({ b: 2 })).toContain('has the count');
  expect(judged({ b: 1, a: 3 })).toContain('no moment');
});

test.each([
  ['acknowledged', ['1,2']],
  ['unknown', ['', '1,2']],
  ['refused', ['']],
] as const)(
  'the audit finds lost, repeated and reordered messages of a call that is %s',
  (outcome, allowed) => {
    const causes = new Map([['ada', { outcome, trail: [1, 2] }]]);
    const passes = (trail: number[]): boolean => wrongTrails(causes, new Map([['ada', trail]])).length === 0;
    expect([[], [1], [1, 2], [2, 1], [1, 2, 2]].filter(passes).map(String)).toEqual(allowed);
  },
);
