/**
 * What group 0 runs in a cluster without a state machine of its own. It takes no command, so any state machine can take
 * its place at a later start.
 */
import { invariant } from '@quorate/core';
import { defineStateMachine, type StateMachineDefinition } from '../state-machine.ts';

/** What clients are told. */
export const noMachineMessage =
  'the cluster was started without a stateMachine: pass one to Cluster.start, or use a group from openGroup';

const unreachable = (): void => invariant(false, 'commands and queries are refused without a state machine');

/** No state machine of an app can have its version, 0. */
export const noMachine: StateMachineDefinition = {
  ...defineStateMachine({ version: 1 }, () => ({
    apply: unreachable,
    query: unreachable,
    snapshot: () => null,
    restore: () => undefined,
  })),
  version: 0,
};

/**
 * The same versions, with {@link noMachine} as the one before the oldest. That makes adding a state machine an upgrade, so
 * replicas with and without it can apply one log until that upgrade.
 */
export function afterNoMachine(definition: StateMachineDefinition): StateMachineDefinition {
  if (definition === noMachine) return definition;
  if (definition.previous !== undefined)
    return { ...definition, previous: afterNoMachine(definition.previous) };
  return { ...definition, previous: noMachine, migrate: () => definition.create().snapshot() };
}
