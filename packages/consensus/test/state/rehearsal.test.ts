/** A new group is refused if `apply` stores a value from outside the log, and no other group is. */
import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { encodeAtLevel, encodeBatch, encodeOpen, encodeStamped } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { type CommandContext, defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

const startMs = 1_500_000_000_000;
const randomId = (): string => randomBytes(8).toString('hex');

interface Parts {
  /** What a command stores. */
  readonly read: (command: { count: number; bytes: Buffer }, context: CommandContext) => unknown;
  /** Returns the function whose result a snapshot of one instance has beside the items. */
  readonly extra?: () => (items: unknown[]) => unknown;
  readonly wakeAtMs?: () => number | undefined;
}

function groupOf({ read, extra, wakeAtMs }: Parts, level = 7) {
  const definition = defineStateMachine({ version: 1 }, () => {
    let items: unknown[] = [];
    const extraOf = extra?.();
    return {
      apply: (...given: Parameters<Parts['read']>) => void items.push(read(...given)),
      query: () => items,
      snapshot: () => ({ items, extra: extraOf?.(items) }),
      restore(saved: { items: unknown[] }) {
        ({ items } = saved);
      },
      ...(wakeAtMs && { wakeAtMs, wake: () => undefined }),
    };
  });
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1);
  const append = (payload: Uint8Array, timeMs = startMs) =>
    state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs, payload });
  append(encodeAtLevel(level, encodeOpen(undefined, 'n')));
  let batch = 0;
  function propose(count: number, timeMs = startMs, raisedTo = level): ReplicatedState {
    const commands = Array.from({ length: count }, () => ({ count: 0, bytes: Buffer.of(0) }));
    const header = { session: 1, batch: ++batch, acknowledgedBelow: batch };
    const stamp = { reign: 1 as Reign, timeMs: batch };
    const payload = encodeAtLevel(raisedTo, encodeBatch(header, commands));
    append(wakeAtMs ? encodeStamped(stamp, payload) : payload, timeMs);
    return state;
  }
  return { state, propose };
}

const randomFrom =
  (first: number): Parts['read'] =>
  (_, { position }) =>
    position >= first ? randomId() : 0;
let counter = 0;

test.each<[string, Parts['read'], number]>([
  ['a counter of the module', () => counter++, 1],
  ['random bytes', randomId, 1],
  ['a precise clock', () => process.hrtime.bigint(), 1],
  ['a value in the last rehearsed command', randomFrom(16), 16],
])('%s is refused', (_, read, position) => {
  const state = groupOf({ read }).propose(20);
  expect(state.refusal).toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringMatching(
      `after command ${position}\\. Keep all variables inside.*from the command`,
    ),
  });
  expect(() => state.snapshot()).toThrow('outside the log');
});

test.each<[string, Parts]>([
  ['a random id that is only logged', { read: () => void randomId() }],
  [
    'a change of the command',
    { read: (command) => [++command.count, command.bytes.fill(command.bytes.readUInt8() + 1)] },
  ],
  [
    'the context',
    { read: (_, context) => [context.random(), context.timeMs, context.leaseTimeMs, context.notify('a')] },
  ],
  ['a salted snapshot', { read: () => 0, extra: () => randomId }],
  ['a salt once it has items', { read: () => 0, extra: () => (items) => items.map(randomId) }],
  [
    'an id for each instance',
    {
      read: () => 0,
      extra:
        (id = randomId()) =>
        () =>
          id,
    },
  ],
  ['a value after the last rehearsed command', { read: randomFrom(17) }],
  ['a large state', { read: () => randomBytes(300_000) }],
  ['a value after a wake', { read: randomId, wakeAtMs: () => 0 }],
])('%s is not refused', (_, parts) => {
  expect(groupOf(parts).propose(20).refusal).toBeUndefined();
});

test('only the first 16 commands run three times, and the real instance keeps its clock and chance', () => {
  let runs = 0;
  const read = () => {
    runs += 1;
    return [new Date(), Math.random()];
  };
  const [rehearsed, plain] = [7, 6].map((level) => groupOf({ read }, level).propose(20));
  expect([runs, rehearsed?.refusal]).toEqual([2 * 16 + 2 * 20, undefined]);
  expect(rehearsed?.ask(null)).toEqual(plain?.ask(null));
});

test('slow commands are not run three times', () => {
  let nowMs = 0;
  const read = (): void => {
    nowMs += 40;
  };
  const { state, propose } = groupOf({ read });
  state.checkQueries({ nowMs: () => nowMs }, () => undefined);
  propose(10);
  expect(nowMs).toBe((2 * 3 + 8) * 40);
});

test('a group that began at an earlier level or from a snapshot is not rehearsed', async () => {
  const older = groupOf({ read: randomId }, 6);
  older.propose(1);
  expect(older.propose(5, startMs, 7).refusal).toBeUndefined();
  const restored = groupOf({ read: randomId });
  await restored.state.restore(groupOf({ read: randomId }).state.snapshot());
  expect(restored.propose(5).ask(null)).toHaveLength(5);
  expect(restored.state.refusal).toBeUndefined();
});

test('commands in flight leave the refusal, but a replay does not stop a group that has gone on serving', () => {
  const { propose } = groupOf({ read: randomId });
  propose(1);
  expect(propose(100, startMs + 5_000).refusal).toBeDefined();
  expect(propose(1, startMs + 61_000).refusal).toBeUndefined();
});
