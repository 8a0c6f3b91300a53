/** The state machine of durable actors without a cluster: the memory guard, runaway timers, snapshots and migrations. */
import type { StateMachineDefinition } from '@quorate/consensus';
import { wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { expect, test } from 'vitest';
import { actorCommandKind, type OutboxPage } from '../../src/actors/message.ts';
import type { createMachine } from '../../src/actors/replicated/machine.ts';
import { commandKind } from '../../src/format/message.ts';
import { defineDurableActor } from '../../src/index.ts';
import { termsOf } from '../../src/jobs/queue/queue-options.ts';
import services from '../../src/machine.ts';
import { auction } from './auction-house.ts';

const entry = { position: 1, timeMs: 0, leaseTimeMs: 0, random: () => 0, notify: () => undefined };

function start(definition: StateMachineDefinition = auction) {
  const machine = definition.create() as ReturnType<typeof createMachine>;
  const warnings: string[] = [];
  const wake = (ms: number) =>
    machine[wallTimeKey].advance({ ms, isAgreed: true }, entry, true, ({ message }) =>
      warnings.push(message),
    );
  const call = (id: string, method: string, ...args: unknown[]) =>
    machine.apply([actorCommandKind.call, id, method, args], entry);
  wake(1_000);
  return { machine, warnings, wake, call };
}

test.for([
  ['creates an actor', true, 'new', 'bid', []],
  ['enlarges a state', true, 'old', 'note', ['a much longer note']],
  ['sets a further timer', true, 'old', 'closeAt', [5]],
  ['enqueues', true, 'old', 'mail', ['ann']],
  ['keeps the size', false, 'old', 'bid', []],
  ['shrinks a state', false, 'old', 'note', ['']],
  ['removes an actor', false, 'old', 'remove', []],
  ['throws', false, 'old', 'changeAllAndThrow', []],
] as const)('a call that %s adds data: %s', ([, adds, id, method, args]) => {
  const { machine, call } = start();
  call('old', 'note', 'a note');
  const digest = machine.digest?.();
  expect(machine.addsData?.([actorCommandKind.call, id, method, args])).toBe(adds);
  expect(machine.digest?.()).toBe(digest);
});

test('a command of another shape, as from the bench, is told how to call an actor', () => {
  const { machine } = start();
  expect(() => machine.apply({ type: 'bid' } as never, entry)).toThrow('[0, id, method, [...args]]');
  expect(machine.apply([0, 'a', 'bid', []], entry)).toBe(1);
});

test('a full outbox postpones a timer, which still runs before the next call', () => {
  const { machine, warnings, wake, call } = start();
  call('a', 'closeAt', 2_000);
  call('a', 'mail', 'ann', {}, 100_000);
  wake(2_000);
  expect(warnings).toEqual([expect.stringMatching(/timer "close" of the actor "a".*the option jobs/)]);
  expect(() => call('a', 'bid')).toThrow('closed');
  expect(() => call('b', 'mail', 'bob')).toThrow('too many jobs');
  const drop = [actorCommandKind.dropRelayed, 2] as const;
  expect(machine.addsData?.(drop)).toBe(false);
  machine.apply(drop, entry);
  expect(call('b', 'mail', 'bob')).toBeNull();
});

test('a timer that is always due is postponed, and its retry follows a clock that is set back', () => {
  const { machine, warnings, wake, call } = start(
    defineDurableActor({
      version: 1,
      state: null,
      timers: { tick: ({ setTimer }) => setTimer('tick', 5_000) },
      methods: { start: ({ setTimer }) => setTimer('tick', 5_000) },
    }),
  );
  call('a', 'start');
  wake(1_000_000);
  expect(warnings).toEqual([expect.stringContaining('set it to a time after nowMs')]);
  expect(machine[wallTimeKey].wakeAtMs()).toBe(1_060_000);
  wake(2_000);
  expect(machine[wallTimeKey].wakeAtMs()).toBe(5_000);
});

test('a snapshot holds the moment at which it began, and a restored cluster repeats no job number', async () => {
  const [original, copy] = [start(), start()];
  original.call('a', 'closeAt', 2_000);
  original.call('a', 'mail', { on: new Date(1) });
  const [snapshot, digest] = [original.machine.snapshot(), original.machine.digest?.()];
  original.wake(2_000);
  await copy.machine.restore(snapshot);
  expect(copy.machine.digest?.()).toBe(digest);
  copy.machine.countFrom?.(500);
  copy.wake(2_000);
  expect((copy.machine.query(['outbox']) as OutboxPage)[1].map(([number]) => number)).toEqual([1, 501]);
});

test.for(['note', 'closeAt', 'mail'])('the digest shows if replicas disagree about %s', (method) => {
  const [one, other] = [start(), start()];
  one.call('a', method, 5_000);
  other.call('a', method, 5_001);
  expect(one.machine.digest?.()).not.toBe(other.machine.digest?.());
});

test('an upgrade cannot drop the handler of a timer that is set', async () => {
  const { machine, call } = start();
  const { migrate } = defineDurableActor({ version: 2, previous: auction, state: {}, methods: {} });
  call('a', 'closeAt', 2_000);
  await expect(migrate?.(machine.snapshot())).rejects.toThrow('the actor "a": its timer "close" is set');
  call('a', 'closeAt', null);
  await expect(migrate?.(machine.snapshot())).resolves.toBeDefined();
});

test('a snapshot of the queues records which jobs of an outbox they have received', async () => {
  const [original, copy] = [services.create(), services.create()];
  const relay = (id: string, number: number) =>
    [commandKind.enqueueFrom, 'outbox', [number], [[id, '', null, 0, 0, termsOf('mail.js', {})]]] as const;
  original.apply(relay('first', 1), entry);
  await copy.restore(original.snapshot());
  copy.apply(relay('repeated', 1), entry);
  copy.apply(relay('second', 2), entry);
  expect(copy.query(['jobs', null, null, 0, 9])).toMatchObject({ jobs: [{ id: 'first' }, { id: 'second' }] });
});

test('a delay in place of a time causes a warning', () => {
  const { warnings, wake, call } = start(
    defineDurableActor({
      version: 1,
      state: null,
      timers: { ring() {} },
      methods: { set: ({ setTimer }, atMs: number) => setTimer('ring', atMs) },
    }),
  );
  const nowMs = Date.UTC(2027, 0);
  wake(nowMs);
  call('a', 'set', nowMs - 60_000);
  expect(warnings).toEqual([]);
  call('a', 'set', 60_000);
  expect(warnings).toEqual([expect.stringContaining('for a delay, pass nowMs + 60000')]);
});
