/** The registers of one replica, with an observer that is told of each command as it is applied. */
import type { StateMachineDefinition } from '@quorate/consensus';
import registers, { type RegisterCommand } from '../cluster/registers.ts';
import { isSpareInstance } from '../cluster/spare-instance.ts';

export interface RegisterObserver {
  readonly applying: () => void;
  /** @param answer what the machine returned, or `threw` */
  readonly applied: (position: number, command: RegisterCommand, answer: boolean | null | 'threw') => void;
}

export function observedRegisters({ applying, applied }: RegisterObserver): StateMachineDefinition {
  const observed: typeof registers = {
    ...registers,
    create() {
      const machine = registers.create();
      if (isSpareInstance()) return machine;
      return {
        ...machine,
        apply(command, context) {
          applying();
          let answer: boolean | null | 'threw' = 'threw';
          try {
            answer = machine.apply(command, context);
            return answer;
          } finally {
            applied(context.position, command, answer);
          }
        },
      };
    },
  };
  return observed as StateMachineDefinition;
}
