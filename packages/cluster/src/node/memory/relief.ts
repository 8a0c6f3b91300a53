/** Lets groups drop what they can spare when memory or etcd's quota is short. That changes their state, so it takes commands. */

import type { HistoryBudget } from '@quorate/consensus/state/built-in';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { GroupSource } from '../../groups/group-source.ts';

/** By the number of their group. */
export type GroupStates = ReadonlyMap<number, ReplicatedState | undefined>;

export function relieve(states: GroupStates, groups: GroupSource): void {
  void proposeToEach(states, groups, (state) =>
    [state.reliefCommand()].filter((command) => command !== undefined),
  );
}

/** The groups that have a history share the budget equally. Never rejects. */
export function trimHistories(
  states: GroupStates,
  groups: GroupSource,
  budget: HistoryBudget,
): Promise<unknown> {
  const withHistory = [...states.values()].filter(
    (state) => state?.trimCommands({ bytesMax: 0, includesResults: false }).length,
  );
  const bytesMax = budget.bytesMax / Math.max(1, withHistory.length);
  return proposeToEach(states, groups, (state) => state.trimCommands({ ...budget, bytesMax }));
}

/** A failure needs no handling, because this is called again for as long as the shortage lasts. */
function proposeToEach(
  states: GroupStates,
  groups: GroupSource,
  commandsOf: (state: ReplicatedState) => readonly unknown[],
): Promise<unknown> {
  const proposals: Promise<unknown>[] = [];
  for (const { number, name, key } of states.get(0)?.catalog.entries() ?? []) {
    const state = states.get(number);
    if (state === undefined) continue;
    const commands = commandsOf(state);
    if (commands.length === 0) continue;
    const opened = groups.openGroup(name, { stateMachine: key, version: Math.min(...state.servedVersions) });
    for (const command of commands) proposals.push(opened.then((group) => group.propose(command)));
  }
  return Promise.allSettled(proposals);
}
