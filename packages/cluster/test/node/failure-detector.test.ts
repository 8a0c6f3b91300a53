/** Which nodes count as silent, and when; a node that was itself suspended does not blame the others. */
import type { NodeId } from '@quorate/core';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FailureDetector } from '../../src/node/failure-detector.ts';

const [b, c] = ['b', 'c'] as [NodeId, NodeId];

function watchOver(...peers: NodeId[]): FailureDetector {
  const watch = new FailureDetector({ speaksEveryMs: 100, silentAfterMs: 200, graceMs: 50 });
  watch.watchOver(new Set(peers), 0);
  return watch;
}

/** Looks every ten milliseconds up to `untilMs`; who was called silent, and when. */
function look(watch: FailureDetector, fromMs: number, untilMs: number): string[] {
  const told: string[] = [];
  for (let nowMs = fromMs; nowMs <= untilMs; nowMs += 10)
    for (const peer of watch.silent(nowMs)) told.push(`${peer} at ${nowMs}`);
  return told;
}

describe('a node that says nothing', () => {
  test('is called silent after the time that everyone has, and again after each further one', () => {
    expect(look(watchOver(b), 10, 600)).toEqual(['b at 200', 'b at 400', 'b at 600']);
  });

  test('is given the time anew by whatever is heard of it', () => {
    const watch = watchOver(b, c);
    expect(look(watch, 10, 100)).toEqual([]);
    watch.heard(b, 100);
    expect(look(watch, 110, 310)).toEqual(['c at 200', 'b at 300']);
  });

  test('is back when it is heard again after it was called silent, and not before', () => {
    const watch = watchOver(b);
    expect(watch.heard(b, 10)).toBe(false);
    expect(look(watch, 20, 300)).toEqual(['b at 210']);
    // A sign of life from before, which is found only now.
    expect(watch.heard(b, 150)).toBe(false);
    expect([watch.heard(b, 310), watch.heard(b, 320)]).toEqual([true, false]);
  });

  test('is given its time when it is new, and none when it is not watched any more', () => {
    const watch = watchOver(b);
    look(watch, 10, 100);
    watch.watchOver(new Set([c]), 100);
    watch.heard(b, 110);
    expect(look(watch, 110, 310)).toEqual(['c at 300']);
  });

  test('has to be looked for again when its time is over, and only if a word of it is missing', () => {
    const watch = watchOver(b, c);
    watch.silent(90);
    expect(watch.silentAtMs).toBe(Number.POSITIVE_INFINITY);
    watch.heard(c, 70);
    watch.silent(110);
    expect(watch.silentAtMs).toBe(200);
    watch.heard(b, 120);
    expect(watch.silentAtMs).toBe(Number.POSITIVE_INFINITY);
  });

  test('is silent a little earlier for who is asked about it', () => {
    const watch = watchOver(b);
    look(watch, 10, 180);
    expect(watch.silent(185, 10)).toEqual([]);
    expect(watch.silent(190, 10)).toEqual([b]);
  });

  test('is not blamed for a silence in which we did not listen', () => {
    const watch = watchOver(b, c);
    look(watch, 10, 90);
    // Our thread stood still. What came meanwhile is read after this.
    expect(watch.silent(5_000)).toEqual([]);
    watch.heard(c, 5_010);
    expect(look(watch, 5_010, 5_100)).toEqual(['b at 5050']);
  });

  test.each([80, 200])('is missed also by a thread that never listens for %i ms at a time', (busyMs) => {
    const watch = watchOver(b, c);
    const told = new Set<NodeId>();
    for (let nowMs = busyMs; nowMs <= 3_000; nowMs += busyMs) {
      for (const peer of watch.silent(nowMs)) told.add(peer);
      // c is heard, late as everything here.
      watch.heard(c, nowMs);
    }
    expect([...told]).toEqual([b]);
  });
});

test('nobody is called silent who was heard in time, and nobody is overlooked who was not', () => {
  const step = fc.record({ passMs: fc.integer({ min: 1, max: 60 }), hears: fc.boolean() });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const watch = watchOver(b);
      let nowMs = 0;
      let sinceMs = 0;
      for (const { passMs, hears } of steps) {
        nowMs += passMs;
        const isSilent = nowMs - sinceMs >= 200;
        expect(watch.silent(nowMs)).toEqual(isSilent ? [b] : []);
        if (hears) watch.heard(b, nowMs);
        if (hears || isSilent) sinceMs = nowMs;
      }
    }),
  );
});
