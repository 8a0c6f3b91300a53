// @module-tag slow
/** Common mistakes in an app's state machine are harmless or reported. */
import { decodeValue } from '@quorate/core';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { SnapshotMap } from '../../src/state/snapshot-map.ts';
import { restoreTables, snapshotTables } from '../../src/state/snapshot-tables.ts';
import { SortedMap } from '../../src/state/sorted-map.ts';
import { defineStateMachine, type StateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

type Create<Command, Query = unknown> = () => StateMachine<Command, Query, unknown, unknown>;

/** The tests use only what both have. */
const mapKinds = [SnapshotMap, SortedMap] as (typeof SortedMap)[];

function stateOf<Command, Query>(create: Create<Command, Query>): ReplicatedState {
  return new ReplicatedState(defineStateMachine({ version: 1 }, create), firstEpoch);
}

function apply(state: ReplicatedState, ...commands: unknown[]) {
  const append = (payload: Uint8Array) =>
    state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 1, payload });
  if (state.appliedIndex === 0) append(encodeOpen(undefined, 'n'));
  const batch = state.appliedIndex;
  return append(encodeBatch({ session: 1, batch, acknowledgedBelow: batch }, commands));
}

async function answerAfterRestore(
  state: ReplicatedState,
  snapshot: AsyncIterable<Uint8Array>,
): Promise<unknown> {
  const copy = state.blankCopy(1);
  await copy.restore(snapshot);
  return copy.ask(null);
}

test.for(['value', 'bytes'])('a restore of %s that does not clear the state revives no key', async (form) => {
  const create: Create<{ add?: string; remove?: string }> = () => {
    const keys = new Set<string>();
    const add = (key: string) => void keys.add(key);
    return {
      apply: (command) => (command.add === undefined ? keys.delete(command.remove ?? '') : add(command.add)),
      query: () => [...keys],
      snapshot: () => (form === 'value' ? keys : snapshotTables({ keys })),
      restore: (saved) =>
        form === 'value' ? (saved as Set<string>).forEach(add) : restoreTables(saved, { keys: add }),
    };
  };
  const [leader, follower] = [stateOf(create), stateOf(create)];
  for (const state of [leader, follower]) apply(state, { add: 'revoked' });
  apply(leader, { remove: 'revoked' }, { add: 'valid' });
  await follower.restore(leader.snapshot());
  expect(follower.ask(null)).toEqual(['valid']);
});

interface Account {
  readonly deposits: number[];
}

describe('a change in place does not reach a snapshot in progress', () => {
  const size = 100;
  const sorted = () => new SortedMap<number, Account>();
  const at = (entries: Iterable<[number, Account]>, id: number) =>
    [...entries].find(([key]) => key === id)?.[1];
  type Maps = { hashed: SnapshotMap<number, Account>; tree: SortedMap<number, Account> };
  const ways: Record<string, (maps: Maps, id: number) => Account | undefined> = {
    'SnapshotMap.get': ({ hashed }, id) => hashed.get(id),
    'the iterator of a SnapshotMap': ({ hashed }, id) => at(hashed, id),
    'SortedMap.get': ({ tree }, id) => tree.get(id),
    first: ({ tree }) => tree.first()?.[1],
    range: ({ tree }, id) => at(tree.range(id), id),
    reverseRange: ({ tree }, id) => at(tree.reverseRange(id), id),
    exchange({ tree }, id) {
      const account = tree.exchange(id, { deposits: [] }) as Account;
      tree.set(id, account);
      return account;
    },
  };

  /** Both maps hold the same accounts, and only one is saved. */
  const bank =
    (saved: keyof Maps): Create<[way: string, id: number]> =>
    () => {
      const maps = { hashed: new SnapshotMap<number, Account>(), tree: sorted() };
      for (let id = 0; id < size; id++) maps.tree.set(id, { deposits: [] });
      for (const [id, account] of maps.tree) maps.hashed.set(id, account);
      let held: Account | undefined;
      return {
        apply([way, id], { position }) {
          if (way !== 'held') held = ways[way]?.(maps, id);
          held?.deposits.push(position);
        },
        query: () => structuredClone([...maps[saved]]),
        snapshot: () => maps[saved].snapshot(),
        restore: (bytes) => maps[saved].restore(bytes),
      };
    };

  describe.for(['hashed', 'tree'] as const)('of the %s map', (saved) => {
    test.for(Object.keys(ways))('through %s', async (way) => {
      const state = stateOf(bank(saved));
      const before = state.ask(null);
      const snapshot = state.snapshot();
      apply(state, [way, 7], [way, 7]);
      expect(state.ask(null)).not.toEqual(before);
      expect(await answerAfterRestore(state, snapshot)).toEqual(before);
    });

    test('through a reference from shortly before it', async () => {
      const state = stateOf(bank(saved));
      apply(state, ['SortedMap.get', 7]);
      const before = state.ask(null);
      const snapshot = state.snapshot();
      apply(state, ['held', 0]);
      expect(state.ask(null)).not.toEqual(before);
      expect(await answerAfterRestore(state, snapshot)).toEqual(before);
    });

    test('while several snapshots overlap', async () => {
      const deposit = fc.tuple(fc.constantFrom(...Object.keys(ways)), fc.nat(5));
      const steps = fc.array(fc.option(deposit, { freq: 4 }), { minLength: 10, maxLength: 30 });
      const property = fc.asyncProperty(steps, async (drawn) => {
        const state = stateOf(bank(saved));
        const begun: [AsyncIterable<Uint8Array>, unknown][] = [];
        for (const step of drawn) {
          if (step === null) begun.push([state.snapshot(), state.ask(null)]);
          else apply(state, step);
        }
        for (const [snapshot, then] of begun) expect(await answerAfterRestore(state, snapshot)).toEqual(then);
      });
      await fc.assert(property, { numRuns: 20 });
    });
  });

  test.for(mapKinds)('of a map outside any state machine', async (Kind) => {
    const [map, copy] = [new Kind<number, Account>(), new Kind<number, Account>()];
    const account = { deposits: [1] };
    const snapshot = map.set(1, account).snapshot();
    expect(map.get(1)).toBe(account);
    account.deposits.push(2);
    await copy.restore(snapshot);
    expect([...copy]).toEqual([[1, { deposits: [1] }]]);
  });
});

describe.for<[string, (counts: Map<number, { count: number }>) => Iterable<unknown>]>([
  ['a live Map', (counts) => counts],
  ['a shallow copy', (counts) => [...counts]],
  [
    'a generator that has not started',
    function* (counts) {
      yield* counts;
    },
  ],
])('a table that is %s', ([, rowsOf]) => {
  const counters: Create<number> = () => {
    const counts = new Map<number, { count: number }>();
    return {
      apply(size) {
        for (const counter of counts.values()) counter.count += 1;
        while (counts.size < size) counts.set(counts.size, { count: 0 });
      },
      query: () => [...counts],
      snapshot: () => snapshotTables({ counts: rowsOf(counts) }),
      restore: (saved) =>
        restoreTables(saved, {
          counts: ([id, counter]: [number, { count: number }]) => counts.set(id, counter),
        }),
    };
  };

  test('is saved at once if it is small', async () => {
    const state = stateOf(counters);
    apply(state, 1);
    const snapshot = state.snapshot();
    apply(state, 2);
    expect([snapshot.isFixed, await answerAfterRestore(state, snapshot)]).toEqual([
      true,
      [[0, { count: 0 }]],
    ]);
  });

  test('makes commands wait if it is large', async () => {
    const state = stateOf(counters);
    apply(state, 30_000);
    expect(await answerAfterRestore(state, state.snapshot())).toHaveLength(30_000);
    const snapshot = state.snapshot();
    expect(snapshot.isFixed).toBe(false);
    apply(state, 0);
    await expect(answerAfterRestore(state, snapshot)).rejects.toThrow('commands were applied before');
  });
});

test('a loop that deletes from a SnapshotMap visits each entry once', () => {
  const map = new SnapshotMap<number, number>();
  const keys = Array.from({ length: 300 }, (_, key) => key);
  for (const key of keys) map.set(key, key);
  const visited: number[] = [];
  for (const [key, value] of map) {
    visited.push(value);
    if (key > 0) map.delete(key);
  }
  expect(visited).toEqual(keys);
});

describe('a query that changes the state', () => {
  function warningsAbout(create: Create<number, boolean>, harmlessQueries = 3): string[] {
    const [state, warnings] = [stateOf(create), [] as string[]];
    state.checkQueries({ nowMs: () => 0 }, (message) => warnings.push(message));
    apply(state, 1, 2, 3);
    for (let count = 0; count < harmlessQueries; count++) state.query([false]);
    expect(warnings).toEqual([]);
    for (let count = 0; count < harmlessQueries; count++) state.query([true]);
    return warnings;
  }

  const list =
    (onSnapshot = (): unknown => null): Create<number, boolean> =>
    () => {
      const items: number[] = [];
      return {
        apply: (item) => items.push(item),
        query: (changes) => (changes ? items : [...items]).reverse(),
        snapshot: () => [items, onSnapshot()],
        restore: () => undefined,
      };
    };
  const once = [expect.stringContaining('query() of the state machine changed the state')];

  test('is reported once', () => expect(warningsAbout(list())).toEqual(once));

  test('is reported after many harmless ones, of which few are checked', () => {
    let snapshots = 0;
    expect(
      warningsAbout(
        list(() => void snapshots++),
        10_000,
      ),
    ).toEqual(once);
    expect(snapshots).toBeLessThan(100);
  });

  test.for(mapKinds)('is reported if it changes a value of a map', (Kind) => {
    const create: Create<number, boolean> = () => {
      const pages = new Kind<number, { views: number }>();
      return {
        apply: (id) => pages.set(id, { views: 0 }).size,
        query: (changes) => ((pages.get(2) as { views: number }).views += Number(changes)),
        snapshot: () => pages.snapshot(),
        restore: (saved) => pages.restore(saved),
      };
    };
    expect(warningsAbout(create)).toEqual(once);
  });

  test('is reported if it changes the end of 100 KB', () => {
    const create: Create<number, boolean> = () => {
      const machine = list()();
      return { ...machine, snapshot: () => ['x'.repeat(100_000), machine.snapshot()] };
    };
    expect(warningsAbout(create)).toEqual(once);
  });

  const large = 'x'.repeat(300_000);

  test.for([
    { why: 'a large snapshot', saved: large, snapshots: 1 },
    { why: 'a slow snapshot', snapshotMs: 700, snapshots: 1 },
    { why: 'snapshots that are slow together', snapshotMs: 10, snapshots: 3 },
    { why: 'large commands', command: large, snapshots: 0 },
    { why: 'slow commands', applyMs: 50, snapshots: 0 },
    { why: 'restoring a large snapshot', saved: large, restores: true, snapshots: 0 },
  ])('is not looked for after $why', async (given) => {
    const { saved = '', command = '', applyMs = 0, snapshotMs = 0 } = given;
    let [nowMs, snapshots] = [0, 0];
    const state = stateOf(() => ({
      apply: () => (nowMs += applyMs),
      query: () => null,
      *snapshot() {
        snapshots += 1;
        nowMs += snapshotMs;
        yield Buffer.from(saved);
      },
      async restore(chunks) {
        for await (const _ of chunks as AsyncIterable<Uint8Array>);
      },
    }));
    state.checkQueries({ nowMs: () => nowMs }, expect.unreachable);
    apply(state, command);
    if (given.restores) await state.restore(state.blankCopy(1).snapshot());
    snapshots = 0;
    for (let count = 0; count < 100; count++) state.query([null]);
    expect(snapshots).toBe(given.snapshots);
  });

  test('is not inferred from a snapshot that differs at each call', () => {
    let snapshots = 0;
    expect(warningsAbout(list(() => snapshots++))).toEqual([]);
  });
});

test('a result or a snapshot that is the live state does not change with later commands', async () => {
  const state = stateOf<number, null>(() => {
    let items: number[] = [];
    return {
      apply(item) {
        items.push(item);
        return items;
      },
      query: () => items,
      snapshot: () => items,
      restore(saved) {
        items = saved as number[];
      },
    };
  });
  const applied = apply(state, 1, 2);
  const snapshot = state.snapshot();
  apply(state, 3);
  expect(applied.type === 'batch' && applied.results && decodeValue(applied.results)).toEqual([
    [[1], [1, 2]],
    null,
  ]);
  expect(await answerAfterRestore(state, snapshot)).toEqual([1, 2]);
});
