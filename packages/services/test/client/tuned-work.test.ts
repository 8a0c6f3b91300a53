import { provideEnvironment } from '@quorate/consensus/internal';
import { type Clock, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { TunedWork } from '../../src/client/tuned-work.ts';

test('background work that throws is reported and restarted', async () => {
  const clock: Clock = { ...systemClock, after: (_, run) => systemClock.after(0, run) };
  const stop = new AbortController();
  const cluster = { clock, stopped: stop.signal };
  const warnings: string[] = [];
  provideEnvironment(cluster, { warn: (line) => void warnings.push(line) });
  let runs = 0;
  await new TunedWork({}).run(cluster, stop.signal, async () => {
    if (++runs === 2) stop.abort();
    throw new Error('unexpected');
  });
  expect(runs).toBe(2);
  expect(warnings).toEqual([expect.stringContaining('is retried: Error: unexpected')]);
});
