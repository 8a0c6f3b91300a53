import { expect, test } from 'vitest';
import { VirtualTime } from '../../../simulation/src/cluster/virtual-time.ts';
import { WallClock, type WallClockParts } from '../../src/replica/wall-time/wall-clock.ts';

test('the wakes of a long sweep do not pile up behind stalls of the disk', async () => {
  const time = new VirtualTime();
  const state = { wakes: 0, wallTime: { wakeAtMs: () => 0 } };
  const committedAtMs: number[] = [];
  const backlog = {
    get waitingForMs() {
      return time.nowMs - (committedAtMs[0] ?? time.nowMs);
    },
  };
  function applyNext(): void {
    time.after(state.wakes % 100 === 10 ? 2_000 : 50, () => {
      committedAtMs.shift();
      state.wakes += 1;
      if (committedAtMs.length > 0) applyNext();
      wallClock.review();
    });
  }
  const wallClock = new WallClock({
    clock: { nowMs: () => time.nowMs, after: time.after.bind(time) },
    source: { read: () => ({ ms: 1e12 + time.nowMs, verdict: 'agreed' }) },
    state,
    backlog,
    mayWake: () => true,
    wake: () => committedAtMs.push(time.nowMs) === 1 && applyNext(),
  } as unknown as WallClockParts);
  wallClock.review();
  await time.runUntil(() => state.wakes === 1_000);
  expect(backlog.waitingForMs).toBeLessThan(250);
  // Applying takes 69.5 s, so the sweep has hardly been slowed.
  expect(time.nowMs).toSatisfy((ms: number) => ms >= 69_500 && ms < 75_000);
});
