/** An uncaught error ends its node only if it comes from the protocol's code and not from the app's. */
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { encodeValue, invariant, seededRandom } from '@quorate/core';
import { InvariantError } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { ProtocolCode } from '../../src/platform/protocol-code.ts';

function brokenBy(run: () => unknown): InvariantError {
  try {
    run();
  } catch (error) {
    if (error instanceof InvariantError) return error;
  }
  throw new Error('no invariant broke');
}

const ofThisFile = () => brokenBy(() => invariant(false, 'it holds'));

test('an invariant of ours is known by where it broke', () => {
  const code = new ProtocolCode();
  expect(code.hasThrown(brokenBy(() => seededRandom(1).below(0)))).toBe(true);
  expect(code.hasThrown(ofThisFile())).toBe(false);
});

test('a protocol that is given as a module counts as well', () => {
  const code = new ProtocolCode();
  code.add('raft');
  expect(code.hasThrown(ofThisFile())).toBe(false);
  code.add(import.meta.url);
  expect(code.hasThrown(ofThisFile())).toBe(true);
});

test('without a stack it may have been ours', () => {
  const broken = ofThisFile();
  broken.stack = 'InvariantError: it holds';
  expect(new ProtocolCode().hasThrown(broken)).toBe(true);
});

const [failedOpen] = await once(createReadStream(new URL('./missing', import.meta.url)), 'error');

const careless = (): never => {
  throw new TypeError('of the app');
};

test.each<[string, () => unknown, boolean]>([
  ['the app throws', careless, false],
  ['a function of Node throws that the app has called', () => Buffer.alloc(-1), false],
  ['our code throws', () => seededRandom(1).below(0), true],
  [
    'the app throws while our code is under way',
    () => encodeValue(Object.defineProperty({}, 'value', { get: careless, enumerable: true })),
    true,
  ],
  [
    'there is no stack',
    () => {
      throw Object.assign(new Error('from elsewhere'), { stack: 'Error: from elsewhere' });
    },
    true,
  ],
  [
    'it is no error',
    () => {
      throw 'text';
    },
    false,
  ],
  [
    'a stream of the app fails, and has no listener',
    () => {
      throw failedOpen;
    },
    false,
  ],
])('%s: may our code be left half done?', (_, run, isInterrupted) => {
  let thrown: unknown;
  try {
    run();
  } catch (error) {
    thrown = error;
  }
  expect(thrown).toBeDefined();
  expect(new ProtocolCode().isInterruptedBy(thrown)).toBe(isInterrupted);
});
