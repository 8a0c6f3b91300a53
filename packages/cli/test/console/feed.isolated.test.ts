/** What the open pages get of a console that was suspended. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Overview } from '../../src/console/page/messages.ts';
import { Feed } from '../../src/console/server/feed.ts';

test('nothing from before a suspension arrives as the present', () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 });
  onTestFinished(() => void vi.useRealTimers());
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
