/** The members of a group compare their wall clocks. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { CurrentOrder } from '../../src/replica/order.ts';
import { ClockComparison } from '../../src/replica/wall-time/clock-comparison.ts';
import { MemberClocks } from '../../src/replica/wall-time/member-clocks.ts';

const trueMs = 1_000_000;

/** Lets `a` ask the others. @param aheadMs of each member's clock */
function compare(aheadMs: Readonly<Record<string, number>>) {
  const members = Object.keys(aheadMs) as NodeId[];
  const epochs = { run: { epoch: { members } } } as unknown as CurrentOrder;
  const warnings: string[] = [];
  const deliveries: (() => void)[] = [];
  const all = new Map<string, MemberClocks>();
  for (const node of members) {
    const clock = { nowMs: () => 0, wallMs: () => trueMs + (aheadMs[node] ?? 0) };
    const comparison = new ClockComparison(clock, (line) => warnings.push(`${node}: ${line}`));
    const clocks = new MemberClocks({
      node,
      group: 0,
      clock,
      comparison,
      epochs,
      send: (to, message) =>
        void deliveries.push(() => {
          if (message.type === 'ask-clock') all.get(to)?.asked(node, message);
          else if (message.type === 'clock') all.get(to)?.answered(node, message);
        }),
    });
    all.set(node, clocks);
  }
  const before = all.get('a')?.read(true).verdict;
  for (const deliver of deliveries) deliver();
  return { before, ...all.get('a')?.read(true), warnings };
}

test.each([
  [{ a: 0, b: 3_000, c: -3_000 }, 0, 'agreed', []],
  [{ a: 60_000, b: 0, c: 0 }, 0, 'agreed', [/^a: the clock of this node is 60 s ahead of the others/]],
  [{ a: 0, b: -60_000, c: 0 }, 0, 'agreed', [/^b: the clock of this node is 60 s behind the others/]],
  [{ a: 0, b: 60_000, c: -60_000 }, 60_000, 'disputed', [/^a: no majority/]],
])('clocks that are ahead by %j', (aheadMs, agreedMs, verdict, warnings) => {
  expect(compare(aheadMs)).toEqual({
    before: 'pending',
    ms: trueMs + agreedMs,
    verdict,
    reachedMs: verdict === 'agreed' ? undefined : trueMs,
    warnings: warnings.map((pattern) => expect.stringMatching(pattern)),
  });
});

test.each([
  [3_600_000, true],
  [-1_000, undefined],
])('the only peer is silent, and its last time was %i ms ahead: in doubt is %s', (aheadMs, isInDoubt) => {
  const comparison = new ClockComparison({ nowMs: () => 0, wallMs: () => trueMs }, () => undefined);
  comparison.passed('b', trueMs + aheadMs);
  expect(comparison.read(['b']).mayBeOutvoted).toBe(isInDoubt);
  comparison.answered('b', 0, trueMs + aheadMs);
  expect(comparison.read(['b']).mayBeOutvoted).toBeUndefined();
});
