/** What a state machine gets from `Date`, `Math.random` and `randomUUID`, in a test's thread and then as in a node's. */
import crypto from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeValue } from '@quorate/core';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { guardUuids, replaceGlobals, thread } from '../../src/ambient.ts';
import { encodeAtLevel, encodeBatch, encodeOpen, encodeStop } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { SharedStateDetector } from '../../src/state/shared-state.ts';
import { defineStateMachine, type StateMachineDefinition } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

const [commandMs, wakeMs, stopMs] = [1_500_000_000_000, 1_500_000_001_000, 1_500_000_002_000];
// biome-ignore lint/complexity/useDateNow: the constructor is under test
const look = () => [Date.now(), new Date().valueOf(), Math.random(), Math.random()];

/** Stores what `read` gives in each command and wake, and returns nothing. */
function recording(read: () => unknown, migrate?: (saved: never) => unknown): StateMachineDefinition {
  const create = () => {
    let seen: unknown[] = [];
    return {
      apply: () => void seen.push(read()),
      wakeAtMs: () => 0,
      wake: () => void seen.push(read()),
      query: () => seen,
      snapshot: () => seen,
      restore(saved: unknown) {
        seen = saved as unknown[];
      },
    };
  };
  const previous = defineStateMachine({ version: 1 }, create);
  return defineStateMachine({ version: 2, previous, ...(migrate && { migrate }) }, create);
}

function append(state: ReplicatedState, timeMs: number, payload: Uint8Array) {
  return state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs, payload });
}

function opened(definition: StateMachineDefinition, level = 6, group = 0): ReplicatedState {
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1, group);
  append(state, commandMs, encodeAtLevel(level, encodeOpen(undefined, 'n')));
  return state;
}

const twoCommands = encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [null, null]);
const stop = encodeStop({ ...firstEpoch, number: 2, machineVersion: 2 }, 'n');

function seenBy(read: () => unknown, group = 0): unknown[] {
  const state = opened(recording(read), 6, group);
  append(state, commandMs, twoCommands);
  return state.ask(null) as unknown[];
}

async function upgraded(definition: StateMachineDefinition, level = 6): Promise<ReplicatedState> {
  const state = opened(definition, level);
  append(state, stopMs, stop);
  await state.migrate();
  return state;
}

test('a thread that is not a node keeps its globals, and its modules go on recognizing dates', () => {
  const globals = () => [
    Date,
    Date.now,
    Math.random,
    Object.getOwnPropertyDescriptors(Date.prototype).constructor,
  ];
  const [before, kept] = [globals(), Date];
  expect(seenBy(() => [new Date(0).constructor === kept, new Date(0).constructor === Date])[1]).toEqual([
    true,
    true,
  ]);
  seenBy(() => expect.unreachable());
  expect(globals()).toEqual(before);
});

test('a snapshot whose time has changed by a whole day is not taken for a shared state', async () => {
  const today = vi.spyOn(Date, 'now').mockReturnValue(0);
  const state = opened(
    defineStateMachine({ version: 1 }, () => ({
      apply: () => undefined,
      query: () => undefined,
      snapshot: () => Date.now(),
      restore: () => undefined,
    })),
  );
  today.mockReturnValue(86_400_000);
  append(state, commandMs, twoCommands);
  await nextTurn();
  today.mockRestore();
  expect(state.refusal).toBeUndefined();
});

describe.each([
  ['borrowed', guardUuids],
  ['replaced', replaceGlobals],
])('with %s globals', (_, prepare) => {
  beforeAll(() => prepare());

  test('the stored log and snapshot of level 6 come to their values and their hash', async () => {
    const stored = JSON.parse(readFileSync(new URL('level-6.json', import.meta.url), 'utf8'));
    const definition = recording(look, (saved: unknown[]) => [...saved, look()]);
    const [replayed, loaded] = [1, 2].map(
      () => new ReplicatedState(definition, firstEpoch, undefined, 1),
    ) as [ReplicatedState, ReplicatedState];
    for (const [timeMs, hex] of stored.log) append(replayed, timeMs, Buffer.from(hex, 'hex'));
    await replayed.migrate();
    // It was taken between the STOP and the migration.
    await loaded.restore(Readable.from([Buffer.from(stored.snapshot, 'hex')]));
    for (const state of [replayed, loaded])
      expect([state.ask(null), state.stateHash()]).toEqual([stored.seen, stored.hash]);
    expect(stored.seen.map((seen: number[]) => seen.slice(0, 2))).toEqual(
      [commandMs, commandMs, wakeMs, stopMs].map((timeMs) => [timeMs, timeMs]),
    );
  });

  test('no two commands or groups draw the same number', () => {
    expect(new Set([0, 1].flatMap((group) => seenBy(() => Math.random(), group))).size).toBe(4);
  });

  test('every form of Date has the time of the command, and other dates are as usual', () => {
    const [seen] = seenBy(() => {
      class Day extends Date {}
      const day = new Day();
      return [Date(), day.getTime(), day instanceof Day, day instanceof Date, new Date(5).getTime()];
    });
    expect(seen).toEqual([new Date(commandMs).toString(), commandMs, true, true, 5]);
    expect(new Date().getUTCFullYear()).toBeGreaterThan(2017);
    expect(new Date().constructor).toBe(Date);
  });

  test('a loop that waits for the clock ends', () => {
    const waited = seenBy(() => {
      for (const endMs = Date.now() + 2; Date.now() < endMs; );
      return Date.now();
    });
    expect(waited).toEqual([commandMs + 2, commandMs + 2]);
  });

  test.each([
    ['Node', () => crypto.randomUUID()],
    ['the web', () => globalThis.crypto.randomUUID()],
  ])('the randomUUID of %s throws from level 6, and only in the state machine', async (_, read) => {
    const failuresAt = (level: number) => {
      const applied = append(opened(recording(read), level), commandMs, twoCommands);
      return JSON.stringify(applied.type === 'batch' && applied.results && decodeValue(applied.results));
    };
    expect(failuresAt(5)).toBe('[[null,null],null]');
    expect(failuresAt(6)).toContain('use context.position');
    await expect(upgraded(recording(read, () => [read()]))).rejects.toThrow('use context.position');
    expect(read()).toHaveLength(36);
  });

  test('an upgrade that precedes level 6 has the time of its STOP too, and leaves that of the state', async () => {
    const state = await upgraded(
      recording(look, () => [Date.now()]),
      5,
    );
    expect((state.ask(null) as number[])[0]).toBe(stopMs);
    expect(state.timeMs).toBe(0);
  });
});

test("in a node's thread, a migration of streams keeps its time across awaits, and other work does not get it", async () => {
  replaceGlobals();
  const create = () => {
    let times: unknown[] = [];
    return {
      apply: () => undefined,
      query: () => times,
      snapshot: () => [Uint8Array.of(1), Uint8Array.of(2)].values(),
      async restore(saved: unknown) {
        times = [];
        for await (const chunk of saved as AsyncIterable<Uint8Array>)
          times.push(Buffer.from(chunk).toString());
      },
    };
  };
  async function* migrate(saved: unknown) {
    for await (const _ of saved as AsyncIterable<Uint8Array>) {
      await nextTurn();
      yield Buffer.from(`${Date.now()} `);
    }
  }
  const state = opened(
    defineStateMachine({ version: 2, previous: defineStateMachine({ version: 1 }, create), migrate }, create),
  );
  append(state, stopMs, stop);
  const others: number[] = [];
  let nowMs = 0;
  await state.migrate({
    nowMs: () => (nowMs += 1_000),
    defer: (run) =>
      void setImmediate(() => {
        others.push(Date.now());
        run();
      }),
  });
  expect((state.ask(null) as string[]).join('')).toBe(`${stopMs} ${stopMs} `);
  expect(others.length).toBeGreaterThan(2);
  expect(others).not.toContain(stopMs);
});

test("in a node's thread, a stream that ends with the day of its snapshot is not taken for a shared state", async () => {
  const today = vi.spyOn(Date, 'now').mockReturnValue(0);
  thread.hasReplacedGlobals = false;
  replaceGlobals();
  const detector = SharedStateDetector.of(
    defineStateMachine({ version: 1 }, () => ({
      apply: () => undefined,
      query: () => undefined,
      async *snapshot() {
        yield Uint8Array.of(1);
        yield Buffer.from(String(Math.floor(Date.now() / 86_400_000)));
      },
      restore: () => undefined,
    })),
  );
  expect(await detector.hasChanged()).toBe(false);
  today.mockReturnValue(86_400_000);
  expect([await detector.hasChanged(), detector.isShared]).toEqual([true, false]);
  today.mockRestore();
});
