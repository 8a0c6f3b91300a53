// @module-tag slow
/** `SEEDS=1-100` in the environment runs these seeds. */
import { expect, test } from 'vitest';
import { method, type Removal, rule } from '../guards/removal.ts';
import { prepare, putAllBack, takeOut } from '../guards/take-out.ts';

const stores = 'storage/src/stores';
const bugs: Readonly<Record<string, Removal>> = {
  'a missing commit is not taken for a loss': method(
    'simulation/src/world/postgres-data.ts#PostgresData#admit',
    (admit) => (self, server, caller) =>
      admit.call(self, server, { ...caller, seen: caller.seen && { ...caller.seen, writer: null } }),
  ),
  'a new server is used before the instances have checked it': rule(
    `${stores}/postgres/continuity.ts#judge`,
    (judge) => (facts, witness) =>
      judge({ ...facts, timeline: facts.standing?.timeline ?? facts.timeline }, witness),
  ),
  'a restarted thread forgets what it has seen': rule(
    `${stores}/lasting-value.ts#lastingMemory`,
    (create) => () => {
      // Each thread gets a copy of this buffer, instead of sharing it.
      return new ArrayBuffer(create().byteLength);
    },
  ),
  'a break raises no counts': rule('cluster/src/store/log/breaks.ts#passBreaks', () => () => undefined),
};
prepare(Object.values(bugs));
const { runUnderLosses } = await import('./under-losses.ts');

const [first = 1, last = first] = (process.env['SEEDS'] ?? '1-6').split('-').map(Number);

async function runAll(from: number, to: number): Promise<number> {
  let breaks = 0;
  for (let seed = from; seed <= to; seed++) breaks += await runUnderLosses(seed);
  return breaks;
}

test('no token is issued twice and every loss is a break, while PostgreSQL loses commits', async () => {
  expect(await runAll(first, last)).toBeGreaterThanOrEqual(last - first);
});

test.each(Object.entries(bugs))('red when %s', async (_, bug) => {
  await takeOut([bug]);
  await expect(runAll(1, 30).finally(putAllBack)).rejects.toThrow(/was issued after|no longer has record/);
});
