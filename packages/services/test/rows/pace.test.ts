// @module-tag slow
/**
 * What the rounds and polls ask of the tables for a backlog. The handlers spend virtual time, so the counts are the same on
 * every machine. `backlogs.postgres.test.ts` runs the routines.
 */

import {
  type ActorRows,
  type RowHost,
  type RowSupport,
  rowClaimMs,
  rowClaimsPerPoll,
  rowSupportKey,
} from '@quorate/cluster/store/format/actor-rows';
import type { ActorRow } from '@quorate/cluster/store/format/row-views';
import { expect, test } from 'vitest';
import { ManualClock } from '../../../bench/test/manual-clock.ts';
import { actorCommandKind } from '../../src/actors/message.ts';
import { startRowHome } from '../../src/actors/rows/home.ts';
import { Pace } from '../../src/actors/rows/pace.ts';
import { collection, defineDurableActor } from '../../src/index.ts';
import { range } from '../contract/steps.ts';

class BusyClock extends ManualClock {
  spentMs = 0;

  override nowMs(): number {
    return super.nowMs() + this.spentMs;
  }

  pass(ms: number): Promise<void> {
    return this.advanceTo(super.nowMs() + ms);
  }
}

/** Every actor has a collection whose entries are unknown, and no other instance competes. */
function tablesOf(clock: BusyClock, takesLimits: boolean) {
  const counts = { loads: 0, claims: 0, waits: 0 };
  const states = new Map<string, ActorRow>();
  const wakes = new Map<string, number>();
  const claim = (nowMs: number, fromMs: number | null, most: number) => {
    if (fromMs === null) return null;
    const due = [...wakes].filter(([, dueMs]) => dueMs <= nowMs).sort((one, other) => one[1] - other[1]);
    const ids = due.slice(0, most).map(([id]) => id);
    for (const id of ids) wakes.set(id, nowMs + rowClaimMs);
    counts.claims += ids.length;
    return { ids, fromMs, nextMs: ids.length === most ? nowMs : null };
  };
  const noLanes = (fromMs: number | null) =>
    fromMs === null ? null : { ids: [], found: [], fromMs, nextMs: null };
  const rows: Pick<ActorRows, 'committedTimes' | 'otherCommits' | 'load' | 'newVersion' | 'commit' | 'poll'> =
    {
      newVersion: () => 1,
      committedTimes: [],
      otherCommits: {},
      async load({ wanted }) {
        if (wanted[0]?.spans !== undefined) counts.waits++;
        const items = wanted.map(({ id, spans }) => {
          const row = states.get(id);
          if (spans === undefined) counts.loads++;
          if (spans === undefined) return row ?? null;
          const pages = spans.map(() => [[], false] as const);
          return { tag: row?.tag ?? 0, owned: [['lines', 100, '', '\xff'] as const], pages };
        });
        return { items, defaults: undefined, defaultsVersion: '', turns: new Map() };
      },
      async commit(batch) {
        for (const { id, tag, migrations, base, ...change } of batch.changes) {
          const before = states.get(id);
          const [timers, state] = [
            change.timers ?? before?.timers ?? '',
            change.state ?? before?.state ?? '',
          ];
          states.set(id, { version: base + 1, revision: 0, tag, migrations, timers, state });
        }
        for (const { id, due } of batch.wakes) due === null ? wakes.delete(id) : wakes.set(id, due);
        return [];
      },
      poll: async (nowMs, polls) =>
        polls.map(({ wakesFromMs, lanesFromMs, shed }) => ({
          wakes: claim(nowMs, wakesFromMs, rowClaimsPerPoll),
          lanes: noLanes(lanesFromMs),
          shed: (takesLimits ? shed : []).map((one) => ({
            wakes: claim(nowMs, one.wakesFromMs, one.most),
            lanes: noLanes(one.lanesFromMs),
          })),
          jobs: null,
          keys: null,
          hasGarbage: false,
        })),
    };
  const ended = new AbortController().signal;
  const stamp = () => ({ ms: 1e12 + clock.nowMs(), isAgreed: true });
  const host = {
    rows,
    outage: () => undefined,
    clock,
    ended,
    stamp,
    views: { endOf: () => ended },
    warn: expect.unreachable,
  };
  return { host: host as unknown as RowHost, counts };
}

/** @returns the counts for each of the calls or timers */
async function workOff(sort: string, count: number, ms: number, reads: boolean, takesLimits = true) {
  const clock = new BusyClock();
  const { host, counts } = tablesOf(clock, takesLimits);
  let ran = 0;
  const work = ({ collections }: { collections: { lines: { get(key: string): unknown } } }): void => {
    if (reads) collections.lines.get('line');
    clock.spentMs += ms;
    ran++;
  };
  const definition = defineDurableActor({
    state: {},
    collections: { lines: collection<string, string>() },
    timers: { work },
    methods: { work, arm: ({ setTimer, nowMs }) => setTimer('work', nowMs + 1_000) },
  });
  const { code } = Reflect.get(definition, rowSupportKey) as RowSupport;
  const parts = { name: 'user', code, threads: undefined as never, register: async () => 1 };
  const kind = await startRowHome(host).open(parts);
  const answers = range(count).map((at) =>
    kind.propose([actorCommandKind.call, `${at}`, sort === 'call' ? 'work' : 'arm', []], 1, Infinity),
  );
  counts.loads -= sort === 'call' ? 0 : count;
  for (let left = 10_000; ran < count && left > 0; left--) await clock.pass(10);
  // A call that had to go back to its caller would throw.
  for (const answer of await Promise.all(answers)) answer();
  expect(ran).toBe(count);
  return { loads: counts.loads / count, claims: counts.claims / count, waits: counts.waits };
}

const cases = ['call', 'timer'].flatMap((sort) =>
  [0, 1, 10, 40].flatMap((ms) => [false, true].map((reads) => ({ sort, ms, reads }))),
);

test.each(cases)(
  'a $sort of $ms ms among 2,000 is loaded a few times, and never makes its thread wait (reads: $reads)',
  async ({ sort, ms, reads }) => {
    const { loads, claims, waits } = await workOff(sort, 2_000, ms, reads);
    expect(loads).toBeLessThan(reads ? 4.5 : 3.5);
    // Only the claims from before the pace was known can expire.
    expect(claims).toBeLessThan(1.5);
    expect(waits).toBe(0);
  },
);

test('a backlog is worked off on routines that take no limit', async () => {
  expect((await workOff('timer', 2_000, 10, false, false)).loads).toBeLessThan(3.5);
});

test('the pace recovers within ten rounds from one that has reached nothing, but not through discarded runs', () => {
  const pace = new Pace();
  pace.note({ done: 0, discarded: 0, passedOver: 1_024 }, 60);
  pace.note({ done: 0, discarded: 8, passedOver: 0 }, 5);
  expect([pace.size, pace.claimsMax]).toEqual([8, 8]);
  for (const _ of range(10)) pace.note({ done: pace.size, discarded: 0, passedOver: 0 }, 20);
  expect(pace.size).toBe(1_024);
  expect(pace.claimsMax).toBeGreaterThan(10_000);
});
