/** Presents durable actors as an ordinary state machine, which is all that nodes, backups and the simulation see. */

import type { CommandContext, StateMachine } from '@quorate/consensus';
import { keepsDictionaries } from '@quorate/consensus/format/level';
import type { BuiltIn } from '@quorate/consensus/state/built-in';
import { builtInKey, checkCommandKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { messageOf, optionInvalid } from '@quorate/core';
import type { Actor } from '../actor.ts';
import type { Handlers } from '../handlers.ts';
import { backfilledOf } from '../indexes/index-head.ts';
import { type ActorCommand, type ActorQuery, actorCommandKind } from '../message.ts';
import { type PackedState, packState, unpackState } from '../packed-state.ts';
import { isWorkflow } from '../workflow-marks.ts';
import { checkCommand, moverOf } from './command-shapes.ts';
import { GroupState } from './group-state.ts';
import { countsOf, countTroubledRuns } from './inspection.ts';
import { Scheduler } from './scheduler.ts';

export type ActorMachine<Command = ActorCommand, Time = Scheduler> = StateMachine<
  Command,
  ActorQuery,
  unknown,
  unknown,
  CommandContext
> & {
  readonly [wallTimeKey]: Time;
  readonly [builtInKey]: BuiltIn<GroupState>;
  readonly [checkCommandKey]: (command: unknown) => void;
};

export function createMachine(handlers: Handlers, initialState: PackedState): ActorMachine {
  const scheduler = new Scheduler(handlers, initialState);
  const hasRuns = isWorkflow(handlers.tasks.values());
  return {
    [wallTimeKey]: scheduler,
    [checkCommandKey]: checkCommand,
    [builtInKey]: {
      // No code of the app takes part in a snapshot, so a trial would only double the memory.
      skipsTrials: true,
      ...(handlers.migrations === undefined && {
        handlers: [...handlers.methods.values(), ...handlers.timers.values()],
        lastRun: () => [...scheduler.lastRuns].sort((a, b) => b[1] - a[1]).map(([name]) => name),
        followLevel(level: number) {
          scheduler.keepsDictionaries = keepsDictionaries(level);
        },
      }),
      actorTotals() {
        const { actors, outbox, mail, indexes } = scheduler.state;
        const backfilled = backfilledOf(indexes?.heads ?? []);
        const troubledRuns = hasRuns ? countTroubledRuns(actors, mail) : undefined;
        return {
          ...countsOf(actors, outbox, mail),
          ...(troubledRuns && { troubledRuns }),
          ...(backfilled !== undefined && { backfilled }),
        };
      },
      state: () => scheduler.state,
      adopt(state) {
        scheduler.state = state;
      },
    },
    apply(command, context) {
      switch (command[0]) {
        case actorCommandKind.call:
          return scheduler.call(command, context);
        case actorCommandKind.dropRelayed:
          return scheduler.state.dropRelayed(command[1], moverOf(command[2]), context);
        default:
          throw optionInvalid(
            'command',
            command satisfies never,
            '[0, id, method, [...args]], which calls a durable actor',
          );
      }
    },
    addsData: (command) => command[0] === actorCommandKind.call && scheduler.addsData(command),
    query: (query) => scheduler.state.query(query),
    // Entries carry wall time only for a machine that has these two methods of lease time.
    wakeAtMs: () => undefined,
    wake: () => undefined,
    digest: () => scheduler.state.digest,
    countFrom: (floor) => scheduler.state.countFrom(floor),
    snapshot: () => scheduler.state.snapshot(),
    async restore(saved) {
      // The former state is released first, so that both are never in memory together.
      scheduler.state = new GroupState();
      scheduler.state = await GroupState.restore(saved);
    },
  };
}

/** Converts a snapshot for the version that has these handlers. An error cancels the upgrade, and nothing changes. */
export async function migrateSnapshot(
  saved: unknown,
  level: number,
  handlers: Handlers,
  migrate: (state: unknown, id: string) => unknown,
): Promise<AsyncIterable<Uint8Array>> {
  const migrated = await GroupState.restore(saved, (id, actors) => {
    const { state, timers } = actors.get(id) as Actor;
    try {
      for (const [name] of timers)
        if (!handlers.timers.has(name))
          throw new Error(`its timer "${name}" is set, so the new version needs a handler for it`);
      actors.put(id, { state: packState(migrate(unpackState(state), id), keepsDictionaries(level)), timers });
    } catch (cause) {
      const failure = new Error(`the actor ${JSON.stringify(id)}: ${messageOf(cause)}`, { cause });
      // The report of the upgrade takes the place in the app's code from the stack.
      throw cause instanceof Error ? Object.assign(failure, { stack: cause.stack }) : failure;
    }
  });
  return migrated.snapshot();
}
