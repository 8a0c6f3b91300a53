/** The state machine of the services, as the module that each node loads. */
import { defineStateMachine, registerNeededFiles, type StateMachineDefinition } from '@quorate/consensus';
import { filesGroupName, neededBlocks } from './files/needed-blocks.ts';
import type { Command, HistoryLimits, Query } from './message.ts';
import { defaultHistoryLimits } from './state/history.ts';
import { ServicesState } from './state/services-state.ts';

// A guest of a shared directory that makes a backup loads this module, even if it has never imported the services.
registerNeededFiles(filesGroupName, neededBlocks);

export type ServicesMachine = StateMachineDefinition<Command, Query, unknown>;

/** The version stays 1 while the services grow: by new commands and new tables, which leave the old ones as they are. */
export function defineServices(limits: HistoryLimits): ServicesMachine {
  return defineStateMachine<Command, Query, unknown>({ version: 1 }, () => {
    let state = new ServicesState(limits);
    return {
      apply: (command, context) => state.apply(command, context),
      query: (query) => state.query(query),
      wakeAtMs: () => state.wakeAtMs(),
      wake: (context) => state.wake(context),
      digest: () => state.revision,
      countFrom: (floor) => state.countFrom(floor),
      snapshot: () => state.snapshot(),
      restore(saved) {
        state = new ServicesState(limits);
        return state.restore(saved);
      },
    };
  });
}

export default defineServices(defaultHistoryLimits);
