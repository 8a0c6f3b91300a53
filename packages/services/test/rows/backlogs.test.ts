/** When the limits count the waiting messages again. Each count reads all lanes of a definition. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import { expect, test } from 'vitest';
import { Backlogs } from '../../src/actors/rows/backlogs.ts';

test.each([
  { ready: 20_000, stuck: 0, countsAgain: false },
  { ready: 0, stuck: 10_000, countsAgain: true },
  { ready: 50_000, stuck: 0, countsAgain: true },
])(
  'for a receiver with $ready ready and $stuck stuck messages, counting again is $countsAgain',
  async ({ ready, stuck, countsAgain }) => {
    const load = (count: number) => ({ count, bytes: count });
    const receivers = [{ id: 'hub', ready: load(ready), stuck: load(stuck), fullLanes: [] }];
    const messages = [{ isOpened: true, all: load(ready + stuck), stuck: load(stuck), receivers }];
    let nowMs = 0;
    const host = { clock: { nowMs: () => nowMs }, rows: { measure: () => ({ jobs: load(0), messages }) } };
    const backlogs = new Backlogs({ host: host as unknown as RowHost, name: 'account', kind: 1 });
    await backlogs.count();
    nowMs += 60_000;
    expect(backlogs.isOutdated).toBe(countsAgain);
  },
);
