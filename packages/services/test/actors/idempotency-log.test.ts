/** Idempotency keys on a log whose entries the test delays, loses and reorders. */
import { builtInKey, checkCommandKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { expect, test, vi } from 'vitest';
import { withKey } from '../../src/actors/caller/keyed-calls.ts';
import {
  type ActorCounts,
  callExpired,
  expiringKeyMsMin,
  keyReused,
  runAgain,
} from '../../src/actors/message.ts';
import { defineDurableActor } from '../../src/index.ts';
import { checkoutOf, ttlMs } from './checkout.ts';
import { call, Log, type Machine } from './log.ts';
import { asOf } from './releases.ts';

const checkout = checkoutOf();
const keyed = (key: string, method: string, ...args: unknown[]) =>
  withKey(call('a', method, ...args), key, false);
const machineOf = (log: Log) => log.machines[0] as Machine;
const wakeAtMs = (log: Log) => machineOf(log)[wallTimeKey].wakeAtMs();
const names = (count: number, prefix = '') => Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const kept = (log: Log, keys: string[]) =>
  keys.filter((key) => machineOf(log)[builtInKey].state().keys?.has('a', key)).length;

function addAll(log: Log, keys: string[]): void {
  log.run(...keys.map((key) => keyed(key, 'add')));
}

test.each([
  ['only enqueues', 'charge', [call('a', 'add')], { waitingJobs: 1 }],
  ['leaves its actor absent', 'cancel', [], { waitingMessages: 1 }],
])('a call that %s counts once, although two proposers run it', (_, method, before, counts) => {
  const log = new Log([checkout, checkout]);
  log.run(...before);
  const entries = [0, 1].map((proposer) => log.prepare(proposer, keyed('k', method)));
  expect(entries.flatMap((entry) => log.apply(entry))).toEqual([null, runAgain]);
  expect(log.apply(log.prepare(1, keyed('k', method)))).toEqual([null]);
  expect(log.ask<ActorCounts>('counts')).toMatchObject(counts);
  // The repetition has used up the turn that its proposer had got.
  expect(log.ask('turn', 'a')).toBeNull();
});

test.each([
  ['only enqueues', 'charge', [call('a', 'add')], { waitingJobs: 1 }],
  ['leaves its actor absent', 'cancel', [], { waitingMessages: 1 }],
])('a call with an expiry that %s counts once, although it outlasts its key', (_, method, before, counts) => {
  const log = new Log([checkout, checkout]);
  const expiring = [...keyed('k', method), undefined, log.stamp.ms + ttlMs / 4];
  log.run(...before);
  const frozen = log.prepare(1, expiring);
  expect(log.run(expiring)).toEqual([null]);
  log.stamp.ms += ttlMs / 2;
  expect(log.run(expiring)).toEqual([null]);
  log.stamp.ms += ttlMs;
  log.run();
  expect(kept(log, ['k'])).toBe(0);
  expect(log.apply(frozen)).toEqual([runAgain]);
  expect(log.apply(log.prepare(1, expiring))).toMatchObject([{ code: callExpired }]);
  expect(log.ask<ActorCounts>('counts')).toMatchObject(counts);
});

test('the key of a call with an expiry outlives a short idempotencyTtlMs', () => {
  const log = new Log([defineDurableActor({ state: {}, idempotencyTtlMs: 1, methods: { add: () => 1 } })]);
  log.run([...keyed('long', 'add'), undefined, 2_000], keyed('short', 'add'));
  log.stamp.ms += expiringKeyMsMin - 1;
  log.run();
  expect([kept(log, ['long']), kept(log, ['short'])]).toEqual([1, 0]);
});

test('beside 0.9.0 only the proposer checks an expiry, which has to be a whole number', () => {
  const log = new Log([asOf('0.9.0', checkout)]);
  const expiring = (key: string, atMs: unknown = 2_000) => [...keyed(key, 'add'), undefined, atMs];
  const entry = log.prepare(0, expiring('k'));
  log.stamp.ms = 2_000;
  expect([...log.apply(entry), ...log.run(expiring('late'))]).toMatchObject([1, { code: callExpired }]);
  expect(() => Reflect.get(machineOf(log), checkCommandKey)(expiring('k', 'soon'))).toThrow('expiresAtMs');
});

test('the first result takes precedence over the error of a proposer that has not seen the key', () => {
  const log = new Log([checkout, checkout]);
  const lagging = log.prepare(1, keyed('k', 'checkout'));
  log.run(call('a', 'add'));
  const first = log.run(keyed('k', 'checkout'));
  expect(first).toEqual([expect.any(Uint8Array)]);
  expect(log.apply(lagging)).toEqual(first);
});

test('a repetition in the same entry, or behind one in flight, gets the first result and runs nothing', () => {
  const onRun = vi.fn();
  const log = new Log([checkoutOf(onRun)]);
  const entries = [log.prepare(0, keyed('k', 'add'), keyed('k', 'add')), log.prepare(0, keyed('k', 'add'))];
  expect(entries.flatMap((entry) => log.apply(entry))).toEqual([1, 1, 1]);
  expect(log.run(keyed('k', 'add'), keyed('k', 'add', 1), keyed('k', 'charge'))).toMatchObject([
    1,
    { code: keyReused },
    { code: keyReused },
  ]);
  expect(onRun).toHaveBeenCalledOnce();
});

test('the repetitions of a call that throws run in the same entry', () => {
  const log = new Log([checkout]);
  const [first, ...others] = log.run(...Array(3).fill(keyed('k', 'checkout')));
  expect(first).not.toBe(runAgain);
  expect(others).toEqual([first, first]);
});

test('an entry that is lost gives neither a result nor a conflict', () => {
  const log = new Log([checkout]);
  log.prepare(0, keyed('k', 'charge'));
  expect(log.run(keyed('k', 'charge'), keyed('k', 'add'))).toEqual([runAgain, runAgain]);
  expect(log.run(keyed('k', 'add'))).toEqual([1]);
});

test('keys expire at their deadline, in bounded steps', () => {
  const log = new Log([checkout]);
  addAll(log, names(600));
  expect(wakeAtMs(log)).toBe(log.stamp.ms + ttlMs);
  log.stamp.ms += ttlMs - 1;
  const steps = [0, 1, 0, 0].map((ms) => {
    log.stamp.ms += ms;
    log.run();
    return kept(log, names(600));
  });
  expect(steps).toEqual([600, 344, 88, 0]);
  expect(wakeAtMs(log)).toBe(Number.POSITIVE_INFINITY);
  expect(log.run(keyed('0', 'add'))).toEqual([601]);
});

test('new keys delete as many expired ones, even without a wake', () => {
  const log = new Log([checkout]);
  addAll(log, names(10));
  log.stamp.ms += ttlMs;
  addAll(log, names(7, 'new'));
  expect(kept(log, names(10))).toBe(3);
});

test('a repetition whose key expires on the way runs again', () => {
  const log = new Log([checkout]);
  addAll(log, ['k']);
  const late = log.prepare(0, keyed('k', 'add'));
  log.stamp.ms += ttlMs;
  log.run();
  expect(log.apply(late)).toEqual([runAgain]);
});

test('while the clocks disagree a call succeeds, and its key gets a deadline later, also after a snapshot', async () => {
  const log = new Log([checkout]);
  const reload = () => machineOf(log).restore(machineOf(log).snapshot?.());
  log.stamp.isAgreed = false;
  addAll(log, names(300));
  log.run();
  await reload();
  expect(wakeAtMs(log)).toBe(1);
  Object.assign(log.stamp, { ms: 10 * ttlMs, isAgreed: true });
  log.run();
  log.run();
  await reload();
  expect([kept(log, names(300)), wakeAtMs(log)]).toEqual([300, 11 * ttlMs]);
  log.stamp.ms += ttlMs;
  log.run();
  log.run();
  expect(kept(log, names(300))).toBe(0);
});

test.each(['applied', 'in flight', 'among them'])(
  'the repeated results of one entry are bounded if the first call is %s',
  (place) => {
    const log = new Log([checkout]);
    const large = keyed('k', 'echo', 'x'.repeat(2 ** 20));
    if (place === 'applied') log.run(large);
    const inFlight = place === 'in flight' && log.prepare(0, large);
    const entry = log.prepare(0, ...Array(12).fill(large));
    if (inFlight) log.apply(inFlight);
    expect(log.apply(entry).filter((result) => result !== runAgain)).toHaveLength(8);
  },
);

test.each(['0.3.0', '0.4.0'] as const)('the format of %s never runs a call with a key', (release) => {
  const log = new Log([asOf(release, checkout)]);
  expect(log.run(keyed('k', 'add'))).toMatchObject([{ details: { awaitsUpgrade: true } }]);
  // A leader of that release logs the command as it is.
  const commands = [keyed('k', 'add'), [11, 0, null, 'a', 'k', '']];
  const rejection = { code: 'ERR_OPTION_INVALID' };
  expect(log.apply({ commands } as never)).toMatchObject([rejection, rejection]);
  expect(log.get('a')).toBeUndefined();
});

test.each(['', 'é'.repeat(129), 7, undefined])('a leader rejects the malformed key %#', (key) => {
  const check = machineOf(new Log([checkout]))[checkCommandKey];
  expect(() => check([12, 'a', 'add', [], 0, key, ''])).toThrow('1 to 256 bytes');
});

test('a fingerprint ignores the order of fields at any depth, and nothing else', () => {
  const of = (value: unknown) => keyed('k', 'add', value)[6];
  const nested = (inner: object) => [{ inner }, new Map([[inner, inner]]), new Set([inner])];
  expect(of(nested({ a: 1, b: 2n }))).toBe(of(nested({ b: 2n, a: 1 })));
  const different = [1, 2].flatMap((n) => [
    ...[n, `${n}`, BigInt(n), [n, 3 - n], { n }, new Date(n)],
    ...[new Set([n]), new Map([['n', n]]), Uint8Array.of(n)],
  ]);
  expect(new Set(different.map(of)).size).toBe(different.length);
});
