/**
 * What group 0 runs in a cluster without a state machine of its own. It counts as the version before the oldest one of
 * every module, so adding a state machine is an upgrade, and replicas with and without it apply one log until then.
 */
import { invariant } from '@quorate/core';
import { defineStateMachine, type StateMachineDefinition } from '../state-machine.ts';

/** What clients are told. */
export const noMachineMessage =
  'the cluster was started without a stateMachine: pass one to Cluster.start on every member, or use a group from openGroup';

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
