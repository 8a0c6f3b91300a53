/**
 * The state machine that simulations replicate: registers to read, write and compare-and-set. It also counts how often
 * each command was applied, so that one that was applied twice is found.
 */
import { defineStateMachine, SnapshotMap } from '@quorate/consensus';

/** `id` is unique for each command that any client ever proposed. */
export type RegisterCommand =
  | readonly ['write', id: number, key: number, value: number]
  | readonly ['cas', id: number, key: number, from: number | null, to: number];

export type RegisterQuery = readonly ['read', key: number] | readonly ['audit'];

/** Of a write: null. Of a cas: whether it took effect. Of a read: the value. */
export type RegisterAnswer = number | boolean | null | RegisterAudit;

/** Everything in the state, in a form to compare. */
export interface RegisterAudit {
  /** Pairs of key and value. */
  readonly values: readonly (readonly [number, number])[];
  /** How often each command was applied, as pairs of id and count; all counts should be 1. */
  readonly applied: readonly (readonly [number, number])[];
  /** Kept up to date step by step: what all changes so far come down to. */
  readonly digest: number;
}

/** A digest of `one` followed by `other`. */
function digestAfter(digest: number, one: number, other: number): number {
  return Math.imul(Math.imul(digest ^ one, 0x01000193) ^ other, 0x01000193);
}

/** A command with a negative key makes the machine throw, as a command of an app may. */
export default defineStateMachine<RegisterCommand, RegisterQuery, boolean | null, RegisterAnswer>(
  { version: 1 },
  () => {
    // One map for all, so that it is saved while it is written: counts by id, registers by name, and the digest.
    const state = new SnapshotMap<number | string, number>();
    const digest = (): number => state.get('digest') ?? 0;
    const count = (id: number): void => {
      state.set(id, (state.get(id) ?? 0) + 1);
      state.set('digest', digestAfter(digest(), id, 0));
    };
    const set = (key: number, value: number): void => {
      state.set(`register ${key}`, value);
      state.set('digest', digestAfter(digest(), key, value));
    };
    const read = (key: number): number | null => state.get(`register ${key}`) ?? null;
    const audit = (): RegisterAudit => {
      const values: [number, number][] = [];
      const applied: [number, number][] = [];
      for (const [name, value] of state) {
        if (typeof name === 'number') applied.push([name, value]);
        else if (name !== 'digest') values.push([Number(name.slice('register '.length)), value]);
      }
      return { values, applied, digest: digest() };
    };
    return {
      apply(command) {
        const [kind, id, key] = command;
        count(id);
        if (key < 0) throw new RangeError(`there is no register ${key}`);
        if (kind === 'write') {
          set(key, command[3]);
          return null;
        }
        const isExpected = read(key) === command[3];
        if (isExpected) set(key, command[4]);
        return isExpected;
      },
      query: (query) => (query[0] === 'audit' ? audit() : read(query[1])),
      snapshot: () => state.snapshot(),
      restore: (saved) => state.restore(saved),
      digest,
    };
  },
);
