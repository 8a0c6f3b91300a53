import type { ApplyContext } from '@quorate/consensus';
import { encodeValue, seededRandom } from '@quorate/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  distinctTexts,
  preparedTexts,
  type RegisterCommand,
  registerOf,
  textBytesMin,
  valueIdOf,
} from '../../../src/measurement/load/register-command.ts';
import { createRegisters } from '../../../src/measurement/load/register-machine.ts';
import {
  paddedValues,
  registerOperations,
  registerWorkload,
} from '../../../src/measurement/load/register-workload.ts';

const noContext: ApplyContext = { position: 1, timeMs: 0, random: () => 0 };

function operations(seed: number, shares: { reads: number; compareAndSets: number }) {
  return registerOperations({ keys: 10, ...shares, random: seededRandom(seed) });
}

test('values have exactly the bytes asked for, differ, and are found back from their text', () => {
  fc.assert(
    fc.property(fc.integer({ min: 8, max: 64 }), fc.nat(2 ** 31 - 1), (payloadBytes, id) => {
      const values = paddedValues(payloadBytes);
      const text = String(values.valueOf(id));
      expect(Buffer.byteLength(text)).toBe(payloadBytes);
      expect(values.idOf(text)).toBe(id);
      expect(values.valueOf(id + 1)).not.toBe(text);
    }),
  );
  const values = paddedValues(16);
  expect(values.valueOf(values.idOf(null))).toBeNull();
});

test('a value that the bench cannot have written is a broken invariant, not a wrong verdict', () => {
  expect(() => paddedValues(16).idOf('????')).toThrow(/only what the bench wrote/);
});

test('the same seed draws the same operations, another seed others', () => {
  const draw = (seed: number): unknown[] => {
    const stream = operations(seed, { reads: 0.5, compareAndSets: 0.5 });
    return Array.from({ length: 50 }, () => stream.next());
  };
  expect(draw(1)).toEqual(draw(1));
  expect(draw(1)).not.toEqual(draw(2));
});

test('operations come in the shares asked for, and no value is written twice', () => {
  const stream = operations(7, { reads: 0.4, compareAndSets: 0.25 });
  const drawn = Array.from({ length: 10_000 }, () => stream.next());
  const shareOf = (f: string): number => drawn.filter((operation) => operation.f === f).length / drawn.length;
  expect(shareOf('read')).toBeCloseTo(0.4, 1);
  expect(shareOf('cas')).toBeCloseTo(0.15, 1);
  const written = drawn.flatMap((operation) =>
    operation.f === 'read' ? [] : [operation.f === 'write' ? operation.value : operation.to],
  );
  expect(new Set(written).size).toBe(written.length);
});

test('a compare-and-set expects what its register was last seen to hold', () => {
  const stream = operations(3, { reads: 0, compareAndSets: 1 });
  for (let key = 0; key < 10; key += 1) stream.observe(key, 100 + key);
  for (let count = 0; count < 50; count += 1) {
    const operation = stream.next();
    expect(operation).toMatchObject({ f: 'cas', from: 100 + operation.key });
  }
});

test.each([8, 9, 10])('a value of %d bytes is sent in the shortest text', (bytes) => {
  expect(distinctTexts(bytes)(0, 0)).toHaveLength(textBytesMin);
});

test('a command has exactly the bytes asked for, and names its register and its value', () => {
  const anyBytes = fc.integer({ min: textBytesMin, max: 64 });
  fc.assert(
    fc.property(anyBytes, fc.nat(9_999_999), fc.nat(2 ** 31 - 1), (bytes, register, value) => {
      const text = distinctTexts(bytes)(register, value);
      expect(Buffer.byteLength(text)).toBe(bytes);
      expect([registerOf(text), valueIdOf(text)]).toEqual([register, value]);
    }),
  );
  expect(registerOf(distinctTexts(8)(9_999_999, 2 ** 31 - 1))).toBe(9_999_999);
  expect(valueIdOf(distinctTexts(8)(9_999_999, 2 ** 31 - 1))).toBe(2 ** 31 - 1);
});

test('prepared texts name their registers too, however large they are', () => {
  for (const bytes of [16, 2 ** 20]) {
    const textOf = preparedTexts(100, bytes);
    expect([textOf(7, 1), textOf(99, 2)].map(registerOf)).toEqual([7, 99]);
    expect(textOf(7, 1)).toHaveLength(bytes);
  }
});

test('a write takes no more bytes on its way than its text and one', () => {
  const operations = registerOperations({ keys: 10, reads: 0, compareAndSets: 0, random: seededRandom(1) });
  const asked: unknown[] = [];
  const propose = async (command: RegisterCommand): Promise<boolean> => asked.push(command) > 0;
  const cluster = { propose, query: async () => null };
  const options = { consistency: 'linearizable', timeoutMs: 1, errors: new Map() } as const;
  const workload = registerWorkload({ cluster, operations, textOf: distinctTexts(16), ...options });
  void workload.ask(workload.next(0));
  expect(encodeValue(asked[0]).byteLength).toBe(17);
});

test('registers agree with a naive twin, and a snapshot carries all of them', () => {
  const textOf = distinctTexts(10);
  const registers = [0, 1, 9_999_999];
  const texts = (register: number) => fc.constantFrom(1, 2, 3).map((value) => textOf(register, value));
  const command: fc.Arbitrary<RegisterCommand> = fc.constantFrom(...registers).chain((register) => {
    const text = texts(register);
    return fc.oneof(text, fc.tuple(text, fc.oneof(text, fc.constant(null))));
  });
  fc.assert(
    fc.property(fc.array(command), (commands) => {
      const machine = createRegisters();
      const twin: string[] = [];
      const held = (register: number): string | null =>
        twin.findLast((text) => registerOf(text) === register) ?? null;
      for (const one of commands) {
        const [to, from] = typeof one === 'string' ? [one, undefined] : one;
        const takesEffect = from === undefined || held(registerOf(to)) === from;
        if (takesEffect) twin.push(to);
        expect(machine.apply(one, noContext)).toBe(takesEffect);
      }
      const copy = createRegisters();
      void copy.restore(machine.snapshot());
      for (const register of [...registers, 5]) {
        expect(machine.query(register)).toBe(held(register));
        expect(copy.query(register)).toBe(held(register));
      }
    }),
  );
});
