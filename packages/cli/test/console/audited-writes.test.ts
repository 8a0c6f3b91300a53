/** The demo's check of its writes, on the real ledger, behind a cluster that misbehaves on purpose. */
import type { ApplyContext } from '@quorate/consensus';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { AuditedWrites } from '../../src/console/demo/audited-writes.ts';
import { createLedger, type Ledger } from '../../src/console/demo/ledger.ts';
import { countMissing, NumberSet } from '../../src/console/demo/number-set.ts';

/** @param timesOf how often a write is applied. @param fails whether its caller then gets an error */
function audited(timesOf: (write: number) => number, fails = (_: number): boolean => false) {
  const ledger = createLedger();
  const writes = new AuditedWrites({
    async write(number) {
      for (let time = 0; time < timesOf(number); time++) ledger.apply(number, {} as ApplyContext);
      if (fails(number)) throw new Error('outcome unknown');
    },
    read: async () => ledger.query('ledger') as Ledger,
  });
  const send = (count: number) => Promise.all(Array.from({ length: count }, () => writes.write()));
  return { ledger, writes, send };
}

test('it counts a write that was acknowledged and not applied, and one that was applied twice', async () => {
  const { writes, send } = audited((write) => ({ 3: 0, 4: 0, 7: 2 })[write] ?? 1);
  await send(10);
  await writes.check();
  expect(writes.audit).toEqual({ acknowledged: 10, checked: 10, lost: 2, duplicated: 1, failed: 0 });
});

test('a write that failed is not lost, whether or not it was applied', async () => {
  const { writes, send } = audited(
    (write) => (write === 1 ? 0 : 1),
    (write) => write === 1 || write === 2,
  );
  await send(5);
  await writes.check();
  expect(writes.audit).toEqual({ acknowledged: 3, checked: 3, lost: 0, duplicated: 0, failed: 2 });
  expect(writes.inFlight).toBe(0);
});

test('it finds writes that disappear after an earlier check has seen them', async () => {
  const { ledger, writes, send } = audited(() => 1);
  await send(5);
  const earlier = ledger.snapshot();
  await send(4);
  await writes.check();
  expect(writes.audit.lost).toBe(0);
  await ledger.restore(earlier);
  await writes.check();
  expect(writes.audit.lost).toBe(4);
});

test('a write that is acknowledged after the read has begun is left to the next check', async () => {
  const { writes, send } = audited(() => 1);
  await Promise.all([writes.check(), send(3)]);
  expect(writes.audit).toMatchObject({ acknowledged: 3, checked: 0, lost: 0 });
});

test('a NumberSet agrees with a Set, and joins neighbours into one run', () => {
  const numbers = fc.array(fc.nat(30), { maxLength: 60 });
  fc.assert(
    fc.property(numbers, numbers, (ones, others) => {
      const [one, other, plain] = [new NumberSet(), new NumberSet(), new Set<number>()];
      for (const number of ones) {
        expect(one.add(number)).toBe(!plain.has(number));
        plain.add(number);
      }
      for (const number of others) other.add(number);
      expect(one.runs).toHaveLength([...plain].filter((number) => !plain.has(number - 1)).length);
      expect(countMissing(one.runs, other.runs)).toBe([...plain].filter((n) => !others.includes(n)).length);
    }),
  );
});
