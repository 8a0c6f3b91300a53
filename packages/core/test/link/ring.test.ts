/** A ring delivers whole records, in order with the frames that are sent beside it. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ring, ringMemory } from '../../src/link/ring.ts';

function ringOf(capacityBytes: number) {
  const memory = ringMemory(capacityBytes);
  const [writer, reader] = [new Ring(memory), new Ring(memory)];
  const put = (...parts: Uint8Array[]): boolean => writer.put(parts, Buffer.concat(parts).length);
  const take = (): Uint8Array[] => {
    const records: Uint8Array[] = [];
    reader.take((record) => records.push(record));
    return records;
  };
  return { writer, reader, put, take };
}

const filled = (length: number, value: number): Uint8Array => new Uint8Array(length).fill(value);

test('any mix of records, frames and reads delivers every message once, whole and in order', () => {
  const part = fc.oneof(fc.nat(24), fc.nat(700));
  const step = fc.oneof(
    { weight: 3, arbitrary: fc.array(part, { maxLength: 3 }) },
    { weight: 2, arbitrary: fc.constantFrom('take' as const, 'frame arrives' as const) },
  );
  const steps = fc.array(step, { maxLength: 150, size: 'max' });
  fc.assert(
    fc.property(fc.constantFrom(16, 64, 256, 2_048), steps, (capacityBytes, steps) => {
      const { writer, reader, put, take } = ringOf(capacityBytes);
      const sent: Uint8Array[] = [];
      const inPort: Uint8Array[] = [];
      const received: Uint8Array[] = [];
      const receiveFrame = (): void => {
        const frame = inPort.shift();
        if (frame === undefined) return;
        received.push(...take(), frame);
        reader.countFrame();
      };
      for (const step of steps) {
        if (step === 'take') received.push(...take());
        else if (step === 'frame arrives') receiveFrame();
        else {
          const parts = step.map((length) => filled(length, 0).map((_, at) => 255 - sent.length - at));
          const message = Buffer.concat(parts);
          const mustFit = sent.length === received.length && message.length <= capacityBytes / 2 - 16;
          sent.push(message);
          if (put(...parts)) continue;
          expect(mustFit).toBe(false);
          inPort.push(message);
          writer.countFrame();
        }
      }
      while (inPort.length > 0) receiveFrame();
      received.push(...take());
      const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
      expect(received.map(hex)).toEqual(sent.map(hex));
    }),
  );
});

test('a full ring rejects a record, keeps the others, and has room again when they are taken', () => {
  const { put, take } = ringOf(64);
  expect([1, 2, 3, 4].map((value) => put(filled(8, value)))).toEqual([true, true, true, false]);
  expect(take()).toEqual([filled(8, 1), filled(8, 2), filled(8, 3)]);
  expect(put(filled(24, 5))).toBe(true);
  expect(take()).toEqual([filled(24, 5)]);
});

test('a record is not visible while it is being written, also when it wraps around', () => {
  const { writer, put, take } = ringOf(64);
  for (let value = 0; value < 8; value++) {
    const parts = [filled(8, value), filled(8, value)];
    let seen: Uint8Array[] | undefined;
    Object.defineProperty(parts, 1, {
      get() {
        seen = take();
        return filled(8, value);
      },
    });
    expect(writer.put(parts, 16)).toBe(true);
    expect([seen, take()]).toEqual([[], [filled(16, value)]]);
  }
  expect(put(filled(64, 1))).toBe(false);
});

test('a writer that never stops does not keep the reader in one call', () => {
  const { reader, put } = ringOf(64);
  put(filled(1, 1));
  let delivered = 0;
  reader.take(() => ++delivered < 100 && put(filled(1, 1)));
  expect(delivered).toBe(1);
});
