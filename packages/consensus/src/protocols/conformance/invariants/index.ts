/** The safety properties, one file each. `ProtocolCluster` and `@quorate/simulation` check them after every step. */
import type { ProtocolProperties } from '../../protocol.ts';
import { chosenIsHeld } from './chosen-is-held.ts';
import { chosenOnce } from './chosen-once.ts';
import { electionSafety } from './election-safety.ts';
import { leaderCompleteness } from './leader-completeness.ts';
import { logMatching } from './log-matching.ts';
import type { InvariantMemory, NodeView } from './memory.ts';
import { monotonic } from './monotonic.ts';
import { promisesKept } from './promises-kept.ts';
import { stateMachineSafety } from './state-machine-safety.ts';

export { InvariantMemory, type NodeView } from './memory.ts';

/**
 * Checks one safety property.
 * @returns A description of the violation, or `undefined` if the property holds.
 */
export type SafetyProperty = (views: readonly NodeView[], memory: InvariantMemory) => string | undefined;

/**
 * The safety properties, in the order in which they must be checked. State machine safety records which entries are
 * chosen, and the properties after it depend on that.
 */
export const safetyProperties: Readonly<Record<string, SafetyProperty>> = {
  'election safety': electionSafety,
  monotonic,
  'log matching': logMatching,
  'state machine safety': stateMachineSafety,
  'leader completeness': leaderCompleteness,
  'chosen once': chosenOnce,
  'promises kept': promisesKept,
  'chosen is held': chosenIsHeld,
};

/** Returns a sentence for each group of checks that a protocol with these properties does not get. */
export function skippedChecks(properties: ProtocolProperties = {}): string[] {
  const skipped: string[] = [];
  if (!properties.electsByQuorum)
    skipped.push('"promises kept" and "leader completeness" need properties.electsByQuorum');
  // These two are alternative ways to keep a chosen entry, so a protocol is expected to have only one.
  if (!properties.logMatching && !properties.reproposesChosen)
    skipped.push(
      '"log matching" needs properties.logMatching',
      'half of "chosen once" needs properties.reproposesChosen',
    );
  return skipped;
}

const inOrder = Object.entries(safetyProperties);

/**
 * Checks all safety properties after a step.
 * @param views The running nodes that the step changed.
 * @returns The violated property with a description, or `undefined` if all hold.
 */
export function checkInvariants(views: readonly NodeView[], memory: InvariantMemory): string | undefined {
  memory.beginStep(views);
  for (const [name, property] of inOrder) {
    const violation = property(views, memory);
    if (violation !== undefined) return `${name}: ${violation}`;
  }
  return undefined;
}
