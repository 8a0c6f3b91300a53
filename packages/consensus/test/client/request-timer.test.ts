/** The timer that checks the deadlines of requests runs only where that is cheaper than stopping it. */
import { expect, test } from 'vitest';
import { tickMs } from '../../src/client/client-requests.ts';
import { SessionByHand } from './session-by-hand.ts';

function requestsByHand() {
  const { clock, requests } = new SessionByHand();
  const ticks: number[] = [];
  const start = () =>
    requests.start({
      target: 'any',
      message: () => ({ type: 'watch-status' }),
      answered: () => undefined,
      rejected: () => undefined,
      tick: (nowMs) => ticks.push(nowMs) > 0,
    });
  return { clock, start, ticks };
}

test('a lone request leaves no timer behind, and those that follow it closely share one', () => {
  const { clock, start } = requestsByHand();
  const timersAfter = (pauseMs: number): number => {
    clock.advance(pauseMs);
    start()();
    return clock.timersSet;
  };
  expect([0, 1, 1, 10 * tickMs].map(timersAfter)).toEqual([0, 1, 1, 0]);
});

test('a request gets its ticks when others end before and after its start', () => {
  const { clock, start, ticks } = requestsByHand();
  start()();
  start();
  clock.advance(tickMs);
  start()();
  clock.advance(tickMs);
  expect(ticks).toEqual([tickMs, 2 * tickMs]);
});
