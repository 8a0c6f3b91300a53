/** How a turn spreads its load over several instances. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { measureInstances } from '../../src/measurement/turn.ts';

test('each instance has the stated number of calls in flight', async () => {
  const instances = Array.from({ length: 3 }, () => ({ inFlight: 0, most: 0 }));
  const call = async (instance: (typeof instances)[number]): Promise<void> => {
    instance.most = Math.max(instance.most, ++instance.inFlight);
    await setImmediate();
    instance.inFlight -= 1;
  };
  expect(await measureInstances(instances, call, { clients: 4, durationMs: 10 })).toBeGreaterThan(0);
  expect(instances.map(({ most }) => most)).toEqual([4, 4, 4]);
});
