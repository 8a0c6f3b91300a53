/**
 * Registers that also count how often each write was carried out, so that one that was acknowledged and lost, or
 * carried out twice, is found.
 *
 * A history alone shows a lost write only if somebody reads the register before it is written again. Here no value is
 * written by two commands, so the number of the value is that of the command.
 */
import { defineStateMachine, SnapshotMap, type StateMachine } from '@quorate/consensus';
import { type RegisterCommand, valueIdOf } from './register-command.ts';
import { createRegisters, type RegisterAnswer, type RegisterResult } from './register-machine.ts';

/** The number of a register; or the commands whose count is wanted, `to` excluded. */
type TalliedQuery = number | readonly [from: number, to: number];
/** What the register holds; or how often each command was carried out, up to 255. */
type TalliedAnswer = RegisterAnswer | Uint8Array;

/** The count is kept in parts of so many commands. Copying one takes too little time to delay a command. */
const partLength = 16 * 1_024;

export function createTalliedRegisters(): StateMachine<
  RegisterCommand,
  TalliedQuery,
  RegisterResult,
  TalliedAnswer
> {
  const registers = createRegisters();
  // After millions of commands the count has megabytes. Saving it in one piece would stop the node for longer than an
  // election timeout, and the bench would measure that.
  const saved = new SnapshotMap<'registers' | number, unknown>();
  /** Parts that are in no snapshot. The others are copied before they change. */
  let own = new Map<number, Uint8Array>();
  const partToChange = (number: number): Uint8Array => {
    const known = own.get(number);
    if (known !== undefined) return known;
    const part = new Uint8Array(partLength);
    part.set((saved.get(number) as Uint8Array | undefined) ?? []);
    saved.set(number, part);
    own.set(number, part);
    return part;
  };
  const note = (command: number): void => {
    const part = partToChange(Math.floor(command / partLength));
    const before = part[command % partLength] ?? 0;
    if (before < 255) part[command % partLength] = before + 1;
  };
  return {
    apply(command, context) {
      note(valueIdOf(typeof command === 'string' ? command : command[0]));
      return registers.apply(command, context);
    },
    query: (query) => (typeof query === 'number' ? registers.query(query) : tallyOf(saved, query)),
    snapshot() {
      saved.set('registers', registers.snapshot());
      own = new Map();
      return saved.snapshot();
    },
    async restore(bytes) {
      await saved.restore(bytes);
      own = new Map();
      registers.restore(saved.get('registers'));
    },
  };
}

/** One byte for each command asked for. Those without a part were never carried out. */
function tallyOf(
  parts: SnapshotMap<'registers' | number, unknown>,
  [from, to]: readonly [from: number, to: number],
): Uint8Array {
  const tally = new Uint8Array(Math.max(to - from, 0));
  for (let at = from; at < to; ) {
    const number = Math.floor(at / partLength);
    const end = Math.min(to, (number + 1) * partLength);
    const part = parts.get(number) as Uint8Array | undefined;
    if (part !== undefined)
      tally.set(part.subarray(at % partLength, (at % partLength) + end - at), at - from);
    at = end;
  }
  return tally;
}

export default defineStateMachine<RegisterCommand, TalliedQuery, RegisterResult, TalliedAnswer>(
  { version: 1 },
  createTalliedRegisters,
);
