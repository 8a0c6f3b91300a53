/**
 * Follows the log of durable actors without the app's code. It asks for no wake and prepares no effects, so timers and
 * messages are left to the app's own processes.
 */

import { type RowInspector, rowInspectorKey } from '@quorate/cluster/store/format/actor-rows';
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { builtInKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import type { WallTimeUser } from '@quorate/consensus/state/wall-time';
import { invariant } from '@quorate/core';
import { defineDurableActor, handlersOf } from '../actors/definition.ts';
import { actorCommandKind, effectsVersion, laterEffectsVersions } from '../actors/message.ts';
import { packState } from '../actors/packed-state.ts';
import { createEffectMachine } from '../actors/replicated/effect-machine.ts';
import { createMachine } from '../actors/replicated/machine.ts';

const noHandlers = handlersOf(defineDurableActor({ state: null, methods: {} }));

function createPassive(version: number): ReturnType<typeof createEffectMachine> {
  const machine = createEffectMachine(
    noHandlers,
    packState(null),
    () => ({
      prepare: () => undefined,
      mayLackDefaults: false,
      needsWake: () => false,
      noteRead: () => undefined,
      noteApplied: () => undefined,
      mustWait: () => false,
    }),
    version,
  );
  const never = (): number => Number.POSITIVE_INFINITY;
  return {
    ...machine,
    [wallTimeKey]: { ...machine[wallTimeKey], wakeAtMs: never, takeValidUntilMs: never },
    snapshot() {
      // An app may have given this version to a state machine of its own, whose snapshot must not be replaced.
      invariant(machine[builtInKey].state().mail.name !== '', 'the group has been opened as durable actors');
      return machine.snapshot?.();
    },
  };
}

const passive = laterEffectsVersions.reduce(
  (previous, version) =>
    defineStateMachine({ version, previous, servesPrevious: true }, () =>
      createPassive(version),
    ) as StateMachineDefinition,
  defineStateMachine({ version: effectsVersion }, () =>
    createPassive(effectsVersion),
  ) as StateMachineDefinition,
) as StateMachineDefinition;

const inspectRows: RowInspector = async (host, kind) =>
  new (await import('../actors/rows/reading/inspected-kind.ts')).InspectedKind(host, kind);

/** For definitions without `version`. On a store, a node of the command line loads this, and it begins no upgrade. */
export default { ...passive, [rowInspectorKey]: inspectRows } as StateMachineDefinition;

/** For definitions with `version`. @param onNeedsCode is told of an entry that runs a handler, which voids the state */
export function passiveVersioned(version: number, onNeedsCode: () => void): StateMachineDefinition {
  return defineStateMachine({ version }, () => {
    const machine = createMachine(noHandlers, packState(null));
    const scheduler = machine[wallTimeKey];
    const time: WallTimeUser = {
      advance(stamp, context, isWake) {
        scheduler.advance(stamp, context, false);
        if (isWake && scheduler.wakeAtMs() === 0) onNeedsCode();
      },
      wakeAtMs: () => Number.POSITIVE_INFINITY,
      takeValidUntilMs: () => Number.POSITIVE_INFINITY,
      needsDate: () => false,
      isSetBackBy: (ms) => scheduler.isSetBackBy(ms),
    };
    const apply: typeof machine.apply = (command, context) =>
      command?.[0] === actorCommandKind.dropRelayed ? machine.apply(command, context) : onNeedsCode();
    return { ...machine, [wallTimeKey]: time, apply };
  }) as StateMachineDefinition;
}
