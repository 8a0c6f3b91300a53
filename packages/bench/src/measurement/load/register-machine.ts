/**
 * The state machine that the bench replicates: registers, which can be written, compared and set, and read.
 */
import { defineStateMachine, type StateMachine } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { type RegisterCommand, registerOf } from './register-command.ts';

/** Whether the command took effect. A write always does, a compare-and-set if the register held `from`. */
export type RegisterResult = boolean;

/** What a register holds; null if it was never written. */
export type RegisterAnswer = string | null;

/** A query is the number of a register. */
export function createRegisters(): StateMachine<RegisterCommand, number, RegisterResult, RegisterAnswer> {
  const held = new Map<number, string>();
  return {
    apply(command) {
      if (typeof command === 'string') {
        held.set(registerOf(command), command);
        return true;
      }
      const [to, from] = command;
      const register = registerOf(to);
      if ((held.get(register) ?? null) !== from) return false;
      held.set(register, to);
      return true;
    },
    query: (register) => held.get(register) ?? null,
    snapshot: () => [...held.values()],
    restore(saved) {
      if (!Array.isArray(saved)) throw new CodedError('ERR_FOREIGN_DATA', 'not a snapshot of registers');
      held.clear();
      for (const text of saved as string[]) held.set(registerOf(text), text);
    },
  };
}

export default defineStateMachine<RegisterCommand, number, RegisterResult, RegisterAnswer>(
  { version: 1 },
  createRegisters,
);
