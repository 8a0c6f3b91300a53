/** Actors with transactions. Stored data was written with it, so `transfer` must not change. */
import { defineRejection } from '@quorate/core';
import { collection, defineDurableActor } from '@quorate/services';

const Overdrawn = defineRejection('OVERDRAWN');
const Declined = defineRejection('DECLINED');

export default defineDurableActor({
  state: { cents: 0, notes: /** @type {string[]} */ ([]) },
  idempotencyTtlMs: 90 * 365 * 86_400_000,
  collections: { lines: collection() },
  indexes: { byCents: ['cents'] },
  timers: {
    interest({ state }) {
      state.cents *= 2;
    },
  },
  methods: {
    add({ state }, /** @type {number} */ cents) {
      state.cents += cents;
      if (state.cents < 0) throw new Overdrawn('That is too much.');
      return state.cents;
    },
    touch: (_) => undefined,
    note: ({ state }, /** @type {string} */ text) => void state.notes.push(text),
    write: ({ collections }, /** @type {string} */ key) => collections.lines.set(key, 1),
    earn: ({ nowMs, setTimer }, /** @type {number} */ inMs) => setTimer('interest', nowMs + inMs),
    drop({ state, remove }) {
      remove();
      state.cents = 0;
    },
  },
  transactions: {
    transfer([from, to], /** @type {number} */ cents) {
      this.add(to, cents);
      return this.add(from, -cents);
    },
    /** It uses everything that a handler can change. */
    book(all, /** @type {string} */ text, /** @type {boolean} */ fails) {
      for (const one of all) {
        one.state.cents += 1;
        one.collections.lines.set(text, one.collections.lines.size);
        one.setTimer('interest', Date.UTC(2100, 0));
        Object(one.send('wallets', `${one.id}'s copy`)).note(text);
      }
      if (fails) throw new Declined('No.');
    },
    balances: (all) => all.map(({ state }) => state.cents),
    close([from, to]) {
      this.add(to, from.state.cents);
      this.drop(from);
    },
    signUp([one]) {
      this.touch(one);
    },
    afterRemoval(
      [one, other],
      /** @type {'method' | 'touch' | 'caught' | 'state' | 'timer' | 'entry'} */ what,
    ) {
      this.add(other, -1);
      if (what === 'state') this.drop(one);
      else one.remove();
      if (what === 'method') this.add(one, 1);
      if (what === 'touch') this.touch(one);
      if (what === 'state') one.state.cents += 1;
      if (what === 'timer') one.setTimer('interest', 0);
      if (what === 'entry') one.collections.lines.set('late', 1);
      try {
        if (what === 'caught') this.add(one, 1);
      } catch {
        throw new Declined('No.');
      }
    },
    payFromEither([main, spare], /** @type {number} */ cents, /** @type {boolean} */ declines) {
      try {
        return this.add(main, -cents);
      } catch {
        if (declines) throw new Declined('No.');
        return this.add(spare, -cents);
      }
    },
    spoil([_, second], /** @type {'state' | 'index'} */ what) {
      Object.assign(second.state, what === 'state' ? { notes: () => 0 } : { cents: {} });
    },
    fill(all, /** @type {number} */ entries, /** @type {number} */ bytes) {
      for (const { collections } of all)
        for (let at = 0; at < entries; at++) collections.lines.set(at, 'x'.repeat(bytes));
    },
    // Each of the next three succeeds only if the same has not been done in the other direction.
    /** The other actor may be absent. */
    claimUnlessPaid([own, other]) {
      if (other.state.cents > 0) throw new Declined('No.');
      own.state.cents = 1;
    },
    leaveUnlessAlone([own, other]) {
      if (other.state.cents === 0) throw new Declined('No.');
      own.remove();
    },
    writeUnlessWritten([own, other]) {
      if (other.collections.lines.has('mine')) throw new Declined('No.');
      own.collections.lines.set('mine', 1);
    },
    /** It moves a cent even from an empty wallet, and takes at least this much real time. */
    shift([from, to], /** @type {number} */ ms) {
      if (ms > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
      from.state.cents -= 1;
      to.state.cents += 1;
    },
  },
});
