/** Transactions on a log whose entries the test applies by hand. */
import { expect, test } from 'vitest';
import { withKey } from '../../../src/actors/caller/keyed-calls.ts';
import { decoded, keyReused, runAgain } from '../../../src/actors/message.ts';
import { decodeEffects } from '../../../src/actors/replicated/effects.ts';
import { holderOf } from '../../../src/actors/transactions.ts';
import { checkName } from '../../../src/format/limits.ts';
import type { StoredValue } from '../../../src/format/value.ts';
import { defineDurableActor } from '../../../src/index.ts';
import { call, type Entry, Log, transaction } from '../log.ts';
import wallet from './wallet.mjs';

function rivals(): Log {
  const log = new Log([wallet, wallet], 'wallets');
  log.hasRivals = true;
  log.run(call('a', 'add', 10), call('b', 'add', 10));
  return log;
}

const centsIn = (log: Log, ...ids: string[]) => ids.map((id) => Object(log.get(id)).cents);

test('the holder of a key is a stored format, and no valid id', () => {
  expect(holderOf('é')).toBe('\ufeffSplVfkAzw1Od4utl');
  expect(() => checkName('id', holderOf('é'))).toThrow('byte order mark');
});

test('links that share an actor merge, and a conflict voids only its own', () => {
  const log = rivals();
  log.run(call('d', 'add', 10));
  const pay = (...ids: string[]) => transaction(ids, 'transfer', 1);
  const entry = log.prepare(0, pay('a', 'b'), pay('d', 'e'), pay('b', 'c'), call('f', 'add', 1));
  expect(decodeEffects(entry.effects)[4]?.map((link) => link.toSorted())).toEqual([
    [1, 2, 5],
    [3, 4],
  ]);
  log.apply(log.prepare(1, call('c', 'add', 5)));
  expect(log.apply(entry).map((one) => one === runAgain)).toEqual([true, false, true, false]);
  expect(centsIn(log, ...'abcdef')).toEqual([10, 10, 5, 9, 1, 1]);
});

test('once a link has lost twice, the transactions of other proposers wait for its turn', () => {
  const log = rivals();
  const pay = (proposer: number, ...ids: string[]) => log.prepare(proposer, transaction(ids, 'shift', 0));
  const counts = (entry: Entry) => log.apply(entry)[0] !== runAgain;
  for (const other of ['c', 'd']) {
    expect(counts(pay(1, 'x', 'y'))).toBe(true);
    const losing = pay(0, 'a', other);
    log.apply(log.prepare(1, call(other, 'add', 1)));
    expect(counts(losing)).toBe(false);
  }
  expect(counts(pay(1, 'x', 'y'))).toBe(false);
  expect(counts(log.prepare(1, call('x', 'touch'))), 'calls go on').toBe(true);
  for (const other of ['c', 'd']) expect(counts(pay(0, 'a', other))).toBe(true);
  expect(counts(pay(1, 'new', 'newer'))).toBe(true);
  expect(counts(pay(0, 'a', 'c')), 'the turn lasts until the waiting transaction is back').toBe(false);
  expect(counts(pay(1, 'x', 'y'))).toBe(true);
  expect(counts(pay(0, 'a', 'c'))).toBe(true);
});

test('a rejection that rests on an outdated actor is neither reported nor kept', () => {
  const log = rivals();
  const keyed = withKey(transaction(['c', 'a'], 'claimUnlessPaid'), 'key', false);
  const entry = log.prepare(0, keyed);
  log.apply(log.prepare(1, call('a', 'add', -10)));
  expect(log.apply(entry)).toEqual([runAgain]);
  log.run(keyed);
  expect(centsIn(log, 'c')).toEqual([1]);
});

test('two proposers cannot use one key for different actors', () => {
  const log = rivals();
  const keyed = (...ids: string[]) => withKey(transaction(ids, 'transfer', 1), 'key', false);
  const entries = [log.prepare(0, keyed('a', 'c')), log.prepare(1, keyed('b', 'd'))];
  expect(entries.map((entry) => log.apply(entry)[0] === runAgain)).toEqual([false, true]);
  expect(log.apply(log.prepare(1, keyed('b', 'd')))).toMatchObject([{ code: keyReused }]);
  expect(centsIn(log, ...'abcd')).toEqual([9, 10, 1, undefined]);
});

test('the due timer of a further actor runs even if the outbox is full', () => {
  const letter = new Uint8Array(1e6);
  const log = new Log([
    defineDurableActor({
      state: { rings: 0 },
      timers: {
        ring({ state, send }) {
          state.rings += 1;
          send('right', 'a')['read']?.(letter);
        },
      },
      methods: {
        set: ({ setTimer }) => setTimer('ring', 2_000),
        mail: ({ send }) => send('right', 'a')['read']?.(letter),
      },
      transactions: { rings: (all) => all.map(({ state }) => state.rings) },
    }),
  ]);
  log.run(call('b', 'set'));
  let answer: unknown;
  while (!answer) [answer] = log.run(call('other', 'mail'));
  expect(answer).toMatchObject({ message: expect.stringContaining('too many messages') });
  log.stamp.ms = 2_000;
  expect(decoded(log.run(transaction(['a', 'b'], 'rings'))[0] as StoredValue)).toEqual([0, 1]);
});

test('while the outbox is full, one entry refuses all transactions and calls of an actor', () => {
  const log = new Log([
    defineDurableActor({
      state: 0,
      methods: { mail: ({ send }, bytes: number) => send('right', 'a')['read']?.(new Uint8Array(bytes)) },
      transactions: {
        post([_, second]) {
          this.mail(second, 1e5);
        },
      },
    }),
  ]);
  for (const bytes of [1e6, 1e5]) while (!log.run(call('other', 'mail', bytes))[0]);
  const post = transaction(['a', 'b'], 'post');
  expect(log.apply(log.prepare(0, post, post, call('a', 'mail', 1e5)))).toMatchObject(
    Array(3).fill({ message: expect.stringContaining('too many messages') }),
  );
});

test('every actor is migrated first', () => {
  const code = { methods: { touch: () => undefined } };
  const log = new Log([
    defineDurableActor({ ...code, state: { euros: 2 } }),
    defineDurableActor({
      ...code,
      state: { cents: 0 },
      migrations: [({ euros }) => ({ cents: 100 * euros })],
      transactions: { balances: (all) => all.map(({ state }) => state.cents) },
    }),
  ]);
  log.run(call('a', 'touch'), call('b', 'touch'));
  const [balances] = log.apply(log.prepare(1, transaction(['a', 'b', 'c'], 'balances')));
  expect(decoded(balances as StoredValue)).toEqual([200, 200, 0]);
});

test('changes that fit into an entry one by one, but not together, fail without effect', () => {
  const log = rivals();
  log.bytesMax = 20_000;
  const [failure] = log.run(transaction(['a', 'c', 'd'], 'fill', 1, 6_000));
  expect(failure).toMatchObject({ message: expect.stringContaining('too large together') });
  expect(centsIn(log, 'c', 'd')).toEqual([undefined, undefined]);
  log.run(transaction(['c', 'd'], 'fill', 1, 6_000));
  expect(centsIn(log, 'c', 'd')).toEqual([0, 0]);
});

test('ids that do not fit into an entry fail at once', () => {
  const log = rivals();
  log.bytesMax = 20_000;
  const ids = [...'abcdefghij'].map((letter) => letter.repeat(1_000));
  expect(log.run(transaction(ids, 'balances'))).toMatchObject([{ code: 'ERR_OPTION_INVALID' }]);
});

test.for([[['a', 'a']], [['b', 'a']], [[]], ['a'], [['a', 5]], [['a', holderOf('key')]]])(
  'a proposer refuses the ids %j from a client that has not checked them',
  ([ids]) => {
    const log = rivals();
    const plain = call('a', 'quorate.transact:transfer', ids, 1);
    expect(log.run(plain, withKey(plain, 'key', false))).toMatchObject(
      Array(2).fill({ code: 'ERR_OPTION_INVALID' }),
    );
    expect(centsIn(log, 'a', 'b')).toEqual([10, 10]);
  },
);

test('a message reaches no transaction', () => {
  const log = new Log([
    defineDurableActor({
      state: 0,
      methods: { post: ({ send }) => send('left', 'a')['quorate.transact:set']?.(['a']) },
      transactions: { set: (all) => all.map((one) => one.state++) },
    }),
  ]);
  log.run(call('sender', 'post'));
  log.run();
  expect([log.get('a'), log.warnings]).toEqual([undefined, [expect.stringContaining('has no method')]]);
});
