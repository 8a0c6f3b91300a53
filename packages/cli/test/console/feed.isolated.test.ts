/** The times of what the open pages get. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Overview } from '../../src/console/page/messages.ts';
import { Feed } from '../../src/console/server/feed.ts';
import { performer } from '../../src/console/server/performer.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: 0 }));
afterEach(() => void vi.useRealTimers());

test('nothing from before a suspension arrives as the present', () => {
  const feed = new Feed();
  const publish = (atMs: number) =>
    feed.publish({ title: `at ${atMs}` } as Overview, { atMs, perSecond: 0, latencyMs: [0, 0], lag: 0 });
  const subscribe = (): string[] => {
    const received: string[] = [];
    feed.subscribe(({ overview, samples }) => received.push(`${overview.title} with ${samples.length}`));
    return received;
  };
  publish(0);
  const early = subscribe();
  vi.setSystemTime(60_000);
  const late = subscribe();
  publish(1_000);
  publish(60_000);
  expect([early, late]).toEqual([['at 0 with 1', 'at 60000 with 1'], ['at 60000 with 2']]);
});

test('a swap has the time at which it was done, and a fault that at which it began', async () => {
  const slowly = async (): Promise<string> => {
    vi.setSystemTime(Date.now() + 5_000);
    return 'Done.';
  };
  const timesMs: unknown[] = [];
  const perform = performer(
    { swap: slowly },
    { heal: slowly },
    { note: (...event) => timesMs.push(event[3]) },
  );
  await perform({ name: 'heal' });
  await perform({ name: 'swap' });
  expect(timesMs).toEqual([0, 10_000]);
});
