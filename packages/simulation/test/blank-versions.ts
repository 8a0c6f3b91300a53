import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';

/** A state machine without data that has these versions, and serves the callers of all of them. */
export function machineOf(versions: readonly number[]): StateMachineDefinition {
  const previous = versions.length > 1 && {
    previous: machineOf(versions.slice(0, -1)),
    servesPrevious: 'all' as const,
  };
  return defineStateMachine({ version: versions.at(-1) as number, ...previous }, () => ({
    apply: () => null,
    query: () => null,
    snapshot: () => null,
    restore: () => undefined,
  }));
}
