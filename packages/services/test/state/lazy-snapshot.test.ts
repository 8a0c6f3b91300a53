/** A backup holds commands while a snapshot begins, so that has to be quick, and the rows have to be read later. */
import { expect, test } from 'vitest';
import { builtInKey } from '../../../consensus/src/state/machine-extensions.ts';
import { takeSnapshotOf } from '../../../consensus/src/state/state-bytes.ts';
import { SavedMap } from '../../src/collections/saved-map.ts';
import { type Command, commandKind } from '../../src/format/message.ts';
import type { QueueTerms } from '../../src/format/queue-messages.ts';
import { toStored } from '../../src/format/value.ts';
import { wishOf } from '../../src/lock/lock.ts';
import type { ServicesState } from '../../src/state/services-state.ts';
import { newState, runRandomCommands, runRandomJobCommands } from '../random-commands.ts';

const entry = { leaseTimeMs: 0, notify: () => undefined };
const terms: QueueTerms = ['mail', 'task.js', 0, 0, 0, 0, 0, 60_000];

/** As a replica begins it. A direct call of `snapshot` would encode small tables at once, as it does for an app. */
function beginSnapshot(state: ServicesState): AsyncIterable<Uint8Array> {
  const machine = {
    snapshot: () => state.snapshot(),
    [builtInKey]: { skipsTrials: true, state: () => state, adopt: () => undefined },
  };
  return takeSnapshotOf(machine, () => true);
}

async function textOf(snapshot: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks = [];
  for await (const chunk of snapshot) chunks.push(chunk);
  return Buffer.concat(chunks).toString('latin1');
}

/** Adds rows to each table that grows with the data or the clients. It pauses before each command. */
function* fill(state: ServicesState, count: number, leases: number[] = []): Generator<void> {
  function* apply(...command: Command): Generator<void, number> {
    yield;
    const result = state.apply(command, entry);
    expect(result ?? {}).not.toHaveProperty('refused');
    return result as number;
  }
  yield* apply(commandKind.configureQueue, 'mail', { rateLimit: [1_000, 60_000] });
  for (let at = 1; at <= count; at++) {
    const name = `/${at}`;
    state.advanceWallTime({ ms: at, isAgreed: true }, entry, false);
    const lease = yield* apply(commandKind.grant, at * 1_000);
    leases.push(lease);
    yield* apply(commandKind.attend, lease);
    yield* apply(commandKind.put, name, at, { lease });
    yield* apply(commandKind.writeNode, name, at, { lease });
    yield* apply(commandKind.acquire, lease, 1, wishOf('lock', name, {}));
    yield* apply(commandKind.acquire, lease, 2, wishOf('lock', 'contended', {}));
    const job = { key: name, module: 'task.js', retries: 0, lease, hash: '' };
    yield* apply(commandKind.openTimedJob, job, [1, 2], 1_000);
    yield* apply(commandKind.enqueue, [[name, 'hash', 1, 0, 0, terms]]);
    yield* apply(commandKind.workOn, lease, [], 1, 1, ['mail']);
    const schedule = { name, hash: 'hash', timing: 60_000, terms, input: 1, delayMs: 0, runAtMs: 0 };
    yield* apply(commandKind.schedule, schedule);
    const manifest = toStored([1, 0, 0, new Uint8Array(36).fill(at)]);
    const noReads = { keys: [], ranges: [] };
    yield* apply(commandKind.writeSmallFile, noReads, `file ${at}`, manifest, Uint8Array.of(at), 2 ** 20);
    if (at % 2 === 0) yield* apply(commandKind.delete, `file ${at}`, {});
    if (at % 4 === 0) yield* apply(commandKind.put, `copy ${at}`, manifest, {});
    if (at === count / 2) yield* apply(commandKind.suspendJobs);
  }
}

/** Each of the first calls of `check` begins a snapshot, which is read three calls later, and compared with one that was read at once. */
function lateReader(): (state: ServicesState) => Promise<ServicesState> {
  const unread: [AsyncIterable<Uint8Array>, string][] = [];
  let checksLeft = 400;
  return async function check(state) {
    if (checksLeft-- <= 0) return state;
    unread.push([beginSnapshot(state), await textOf(beginSnapshot(state))]);
    for (const [late, expected] of unread.splice(0, unread.length - 3))
      expect(await textOf(late)).toBe(expected);
    return state;
  };
}

test.each([runRandomCommands, runRandomJobCommands].map((run) => ({ run })))(
  'a snapshot that is read after later commands has none of their changes, $run.name',
  async ({ run }) => void (await run(1, lateReader(), 1)),
);

test('the same holds for queues, small files, the roll call and suspended jobs', async () => {
  const [state, check] = [newState(), lateReader()];
  const leases: number[] = [];
  for (const _ of fill(state, 6, leases)) await check(state);
  await check(state);
  // The holder of the contended lock expires, and its waiters are passed over until one answers.
  for (const leaseTimeMs of [1_000, 1_500]) {
    state.wake({ ...entry, leaseTimeMs });
    await check(state);
  }
  state.apply([commandKind.attend, leases.at(-1) ?? 0], entry);
  expect(state.query(['grants', leases.at(-1) ?? 0, 0])).toHaveProperty('0', [1, 2]);
  for (const _ of [1, 2, 3]) await check(state);
});

test('a map that is changed and compacted in the middle of a snapshot gives its former rows', () => {
  const map = new SavedMap<number, { count: number }>();
  const keys = Array.from({ length: 1_000 }, (_, key) => key);
  for (const key of keys) map.set(key, { count: key });
  const rows = map.rows(({ count }) => [count])[Symbol.iterator]();
  const read = [rows.next().value, rows.next().value];
  for (const key of keys.slice(0, 997)) map.delete(key);
  Object.assign(map.edit(997) ?? expect.unreachable(), { count: -1 });
  map.set(998, { count: -2 });
  map.set(0, { count: -3 });
  expect([...read, ...{ [Symbol.iterator]: () => rows }]).toEqual(keys);
  expect([map.first, ...map.rows(({ count }) => [count])]).toEqual([{ count: -1 }, -1, -2, 999, -3]);
});

/** Counts the steps of all iterations. V8 iterates more slowly from then on, so its test comes last. */
function stepsOf(work: () => unknown): number {
  let steps = 0;
  const generator = Object.getPrototypeOf((function* () {})());
  const prototypes = [[].values(), new Map().values(), new Set().values(), generator].map(
    Object.getPrototypeOf,
  );
  const originals = prototypes.map(({ next }) => next);
  for (const [at, prototype] of prototypes.entries())
    prototype.next = function (this: unknown, value: unknown) {
      steps += 1;
      return originals[at].call(this, value);
    };
  try {
    work();
    return steps;
  } finally {
    for (const [at, prototype] of prototypes.entries()) prototype.next = originals[at];
  }
}

test('beginning a snapshot takes no more steps for a larger state', () => {
  const [small, large] = [20, 100].map((count) => {
    const state = newState();
    Array.from(fill(state, count));
    return stepsOf(() => beginSnapshot(state));
  });
  expect(small).toBeGreaterThan(0);
  expect(large).toBe(small);
});
