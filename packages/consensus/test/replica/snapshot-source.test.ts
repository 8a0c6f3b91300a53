/** What `snapshot` of a state machine may give: it is of one moment and comes back as it was, or nothing is saved. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { SnapshotAhead } from '../../src/replica/snapshots/snapshot-ahead.ts';
import { restoreSnapshot } from '../../src/replica/snapshots/state-file.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { SnapshotMap } from '../../src/state/snapshot-map.ts';
import { defineStateMachine, type StateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';
import { scriptedReplica, settled } from './scripted-replica.ts';

const entryAt = (index: number): Entry => ({
  index: index as LogIndex,
  reign: 1 as Reign,
  timeMs: 0,
  payload:
    index === 1
      ? encodeOpen(undefined, 'n')
      : encodeBatch({ session: 1, batch: index - 1, acknowledgedBelow: 1 }, [1]),
});

interface Counted {
  count: number;
  /** Both bytes say the same. A Buffer, of which a slice is no copy. */
  readonly bytes: Uint8Array;
}

/** Counts commands; `snapshotOf` makes its method `snapshot`. */
function counterWith(snapshotOf: (counted: Counted) => () => unknown) {
  return defineStateMachine<number, null, number>({ version: 1 }, () => {
    const counted: Counted = { count: 0, bytes: Buffer.alloc(2) };
    const machine: StateMachine<number, null, number, number> = {
      apply() {
        counted.count += 1;
        counted.bytes.fill(counted.count);
        return counted.count;
      },
      query: () => counted.count,
      snapshot: snapshotOf(counted),
      async restore(saved) {
        const parts: Uint8Array[] = [];
        for await (const part of saved as AsyncIterable<Uint8Array>) parts.push(part);
        const numbers = Buffer.concat(parts);
        expect(new Set(numbers).size).toBe(1);
        counted.count = numbers[0] ?? 0;
        counted.bytes.fill(counted.count);
      },
    };
    return machine;
  });
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const one = ({ count }: Counted): Uint8Array => Uint8Array.of(count);
async function* partsOf(counted: Counted): AsyncGenerator<Uint8Array> {
  yield one(counted);
  yield one(counted);
}

describe('a stream is of the moment of the call, though commands are committed while it is drawn', () => {
  test.each<[string, (counted: Counted) => () => unknown]>([
    [
      'an async generator',
      (counted) =>
        async function* () {
          yield one(counted);
        },
    ],
    [
      'a generator',
      (counted) =>
        function* () {
          yield one(counted);
          yield one(counted);
        },
    ],
    [
      'an async generator that takes its time',
      (counted) =>
        async function* () {
          await turn();
          yield one(counted);
          await turn();
          yield one(counted);
        },
    ],
    ['a function that returns what a generator gives', (counted) => () => partsOf(counted)],
    [
      'a generator that gives the bytes that the machine writes into',
      (counted) =>
        function* () {
          yield counted.bytes;
        },
    ],
  ])('%s', async (_, snapshotOf) => {
    const machine = counterWith(snapshotOf);
    const state = new ReplicatedState(machine, firstEpoch);
    const { replica, pending, snapshots, failures } = await scriptedReplica(state);
    pending.push({ type: 'committed', entries: [1, 2, 3].map(entryAt) });
    replica.tick(true);
    // Somebody needs a snapshot, and in the same turn more is committed.
    pending.push({ type: 'send-snapshot', to: 'b' as NodeId });
    pending.push({ type: 'committed', entries: [4, 5, 6].map(entryAt) });
    replica.tick(true);
    await settled();
    expect(failures).toEqual([]);
    expect(state.ask(null)).toBe(5);
    const restored = new ReplicatedState(machine, firstEpoch);
    await restoreSnapshot(snapshots, { group: 0, epoch: 1, index: 3, reign: 1 }, restored);
    expect(restored.ask(null)).toBe(2);
  });
});

test('parts that take too long are drawn while commands go on, and none is lost', async () => {
  const released: (() => void)[] = [];
  async function* slowly(): AsyncGenerator<Uint8Array> {
    yield Uint8Array.of(1);
    await new Promise<void>((resolve) => released.push(resolve));
    yield Uint8Array.of(1);
  }
  const machine = counterWith(() => slowly);
  let timeIsUp: () => void = () => undefined;
  const clock = {
    nowMs: () => 0,
    after: (_: number, run: () => void) => {
      timeIsUp = run;
      return { cancel: () => undefined };
    },
    defer: setImmediate,
  };
  const ahead = new SnapshotAhead(new ReplicatedState(machine, firstEpoch).snapshot(), clock, 75);
  await settled();
  timeIsUp();
  expect(await ahead.drawn).toBe('too slow');
  released.pop()?.();
  const restored = new ReplicatedState(machine, firstEpoch);
  await restored.restore(ahead);
  expect(restored.ask(null)).toBe(1);
});

test.each<[string, (counted: Counted) => () => unknown]>([
  [
    'a generator',
    (counted) =>
      async function* () {
        yield one(counted);
        yield one(counted);
      },
  ],
  ['what a generator gives', (counted) => () => partsOf(counted)],
])(
  '%s that has not ended when commands can wait no longer is refused, and says what to do',
  async (_, snapshotOf) => {
    const machine = counterWith(snapshotOf);
    const state = new ReplicatedState(machine, firstEpoch);
    state.apply(entryAt(1));
    const drawn = state.snapshot()[Symbol.asyncIterator]();
    await drawn.next();
    await drawn.next();
    state.apply(entryAt(2));
    await expect(drawn.next()).rejects.toThrow('keep the state in a SnapshotMap');
  },
);

const giving = (saved: unknown, restored: (saved: unknown) => void = () => undefined): ReplicatedState => {
  // A stream can be read only once, so the look at a blank instance must not get it.
  let given: unknown = null;
  const state = new ReplicatedState(
    defineStateMachine({ version: 1 }, () => ({
      apply: () => null,
      query: () => null as never,
      snapshot: () => given,
      restore: restored,
    })),
    firstEpoch,
  );
  given = saved;
  return state;
};

async function draw(state: ReplicatedState): Promise<void> {
  for await (const _ of state.snapshot());
}

class Account {}
class Accounts extends Array<number> {}
const withHole = [1, 2, 3];
delete withHole[1];
const withGetter = {
  get total() {
    return 1;
  },
};
async function* yielding(...parts: unknown[]): AsyncGenerator<unknown> {
  yield* parts;
}

describe('a state that would not come back as it was is not saved, and the place is named', () => {
  test.each<[string, unknown, string]>([
    ['nothing', undefined, 'snapshot() of the state machine cannot be saved: nothing was returned'],
    [
      'a hole',
      { all: [withHole] },
      'snapshot().all[0][1] of the state machine cannot be saved: a hole in an array',
    ],
    ['an array with room', new Array(3), 'snapshot()[0]'],
    ['no prototype', { byName: Object.create(null) }, 'snapshot().byName of the state machine'],
    ['a getter', [withGetter], 'snapshot()[0].total'],
    ['a symbol', { [Symbol('s')]: 1 }, 'a property with a symbol key'],
    ['an array of a class', { accounts: new Accounts() }, 'snapshot().accounts'],
    [
      'a match',
      { last: /b/.exec('abc') },
      'snapshot().last of the state machine cannot be saved: an array with',
    ],
    [
      'an instance',
      { account: new Account() },
      'snapshot().account of the state machine cannot be saved: an instance',
    ],
    ['a weak map', { byName: new WeakMap() }, 'snapshot().byName'],
    ['a function', [1, () => 1], 'snapshot()[1]'],
    ['a promise', Promise.resolve(1), 'it cannot be async'],
    ['floats', new Float64Array(3), 'an instance of Float64Array'],
    ['a stream of text', yielding('text'), 'part 0 of its stream is not a Uint8Array'],
    ['a stream that turns to text', yielding(Uint8Array.of(1), 'text'), 'part 1 of its stream'],
    [
      'an entry of a map',
      new SnapshotMap<string, unknown>().set('ann', { all: withHole }).snapshot(),
      'snapshot()[ann].all[1]',
    ],
  ])('%s', async (_, saved, message) => {
    await expect(draw(giving(saved))).rejects.toThrow(message);
  });
});

test('what may stand in a state comes back as it was', async () => {
  const value = {
    nothing: undefined,
    none: null,
    list: [undefined, 1, -1.5, Number.NaN, 2 ** 53, 'text', true],
    bytes: Uint8Array.of(1, 2),
    frozen: Object.freeze({ empty: [], blank: {} }),
  };
  for (const saved of [value, null, 0, '', false, [undefined]]) {
    let found: unknown = 'none';
    const state = giving(saved, (restored) => {
      found = restored;
    });
    await state.restore(state.snapshot());
    expect(found).toStrictEqual(saved);
  }
});
