/** A run that has read `nowMs` voids the runs that other proposers have prepared before it. */
import { expect, test } from 'vitest';
import { type ActorView, runAgain } from '../../../src/actors/message.ts';
import { defineDurableActor } from '../../../src/index.ts';
import { call, Log } from '../log.ts';

const auction = defineDurableActor({
  state: { bidAtMs: 0, text: 'x'.repeat(450) },
  methods: {
    bid: ({ state, nowMs }) => (state.bidAtMs = nowMs),
    returns: ({ nowMs }) => nowMs,
    throws({ nowMs }) {
      throw new Error(`${nowMs}`);
    },
    sends: ({ nowMs, send }) => void send('right', 'a')['note']?.(nowMs),
    ignoresTime: ({ state }) => state.bidAtMs,
  },
});

function logOnStore(): Log {
  const log = new Log([auction, auction]);
  log.hasRivals = true;
  log.run(call('a', 'bid'));
  return log;
}

function bidBehind(log: Log, method: string): unknown {
  const bid = log.prepare(1, call('a', 'bid'));
  log.stamp.ms += 10;
  log.run(call('a', method));
  return log.apply(bid)[0];
}

test.each(['returns', 'throws', 'sends'])(
  'an earlier run does not count after one that only %s',
  (method) => {
    const log = logOnStore();
    const view = log.ask<ActorView>('get', 'a');
    expect(bidBehind(log, method)).toBe(runAgain);
    // The revision is the same too, so no watcher wakes.
    expect(log.ask('get', 'a')).toEqual(view);
  },
);

test('a run that ignores the time causes no conflict', () => {
  expect(bidBehind(logOnStore(), 'ignoresTime')).toBe(1_000);
});

test('only a proposer with rivals and an agreed time logs the state again', () => {
  const log = logOnStore();
  const bytes = () => log.prepare(0, call('a', 'returns')).effects.length;
  expect(bytes()).toBeGreaterThan(450);
  log.stamp.isAgreed = false;
  expect(bytes()).toBeLessThan(100);
  log.stamp.isAgreed = true;
  log.hasRivals = false;
  expect(bytes()).toBeLessThan(100);
});

test('a run that throws creates no actor', () => {
  const log = logOnStore();
  log.run(call('b', 'throws'));
  expect(log.get('b')).toBeUndefined();
});

test('the repeated states of runs that throw count towards the size of their entry', () => {
  const log = logOnStore();
  const callAll = (method: string) => Array.from({ length: 100 }, (_, at) => call(`${at}`, method));
  log.run(...callAll('bid'));
  log.bytesMax = 10_000;
  expect(log.prepare(0, ...callAll('throws')).effects.length).toBeLessThan(log.bytesMax);
});
