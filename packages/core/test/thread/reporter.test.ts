/** Reports reach the app's thread in order, and no faster than it receives them. */
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import type { NodeId } from '../../src/index.ts';
import type { NodeReport } from '../../src/thread/control.ts';
import { Reporter, shownLetter } from '../../src/thread/reporter.ts';

function setUp() {
  const batches: (readonly NodeReport[])[] = [];
  let taken = (): void => {};
  const reporter = new Reporter((reports) => {
    batches.push(reports);
    return new Promise((resolve) => {
      taken = resolve;
    });
  });
  const turn = () => new Promise<void>((resolve) => setImmediate(() => setImmediate(resolve)));
  return { reporter, batches, turn, take: () => taken() };
}

const line = (text: string): NodeReport => ({ type: 'log', level: 'info', line: text, fields: {} });

test('the next batch leaves when the last one was taken', async () => {
  const { reporter, batches, turn, take } = setUp();
  reporter.report(line('1'));
  reporter.report(line('2'));
  await turn();
  reporter.report(line('3'));
  await turn();
  expect(batches).toEqual([[line('1'), line('2')]]);
  take();
  await turn();
  expect(batches[1]).toEqual([line('3')]);
});

test('reports beyond the limit are counted and dropped', async () => {
  const { reporter, batches, turn } = setUp();
  for (let number = 0; number < 1_000; number++) reporter.report(line(`${number}`));
  await turn();
  expect(batches[0]).toHaveLength(257);
  expect(batches[0]?.at(-1)).toEqual({ type: 'suppressed', count: 744, kind: 'info' });
});

test('drain waits for all of it', async () => {
  const { reporter, turn, take } = setUp();
  let isDrained = false;
  reporter.report(line('1'));
  const draining = reporter.drain().then(() => {
    isDrained = true;
  });
  await turn();
  expect(isDrained).toBe(false);
  take();
  await draining;
  await reporter.drain();
});

test('log lines become reports, their fields fit to cross a thread', async () => {
  const { reporter, batches, turn } = setUp();
  reporter.log().warn('careful', { count: 1, run: { now: () => {} } });
  await turn();
  const fields = { count: 1, run: '{ now: [Function: now] }' };
  expect(structuredClone(batches[0])).toEqual([{ type: 'log', level: 'warn', line: 'careful', fields }]);
});

test('a dead letter shows its message in few characters, whatever it is', () => {
  const letter = {
    to: 'a/x',
    from: 'a/-',
    reason: 'no-actor',
    message: { list: new Array(999).fill('x'.repeat(999)) },
  } as const;
  const shown = shownLetter(letter);
  expect(shown.message.length).toBeLessThanOrEqual(200);
  expect(shown).toMatchObject({ to: 'a/x', from: 'a/-' as NodeId, reason: 'no-actor' });
});

test('a message that fails to show itself is reported without', () => {
  const message = {
    [inspect.custom]: () => {
      throw new Error('no picture');
    },
  };
  const letter = { to: 'a/x', from: 'a/-', reason: 'no-actor', message } as const;
  expect(shownLetter(letter).message).toBe('cannot be shown: no picture');
});

test('a flood of dead letters leaves room for a line of the log', async () => {
  const { reporter, batches, turn } = setUp();
  for (let number = 0; number < 1_000; number++) reporter.report({ type: 'dead-letter' } as NodeReport);
  reporter.report(line('a warning'));
  await turn();
  expect(batches[0]).toContainEqual(line('a warning'));
});
