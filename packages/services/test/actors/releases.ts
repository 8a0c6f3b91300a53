/** The definitions that earlier releases of Quorate make of the same code. */
import type { StateMachineDefinition } from '@quorate/consensus';
import { definitionOf } from '../../../consensus/src/replication/state/machine-versions.ts';

/** Release 0.3.0 keeps its actors on the heap, and 0.4.0 has no idempotency keys. */
const versions = { '0.3.0': 2 ** 30, '0.4.0': 2 ** 30 + 1 };

export function asOf(
  release: keyof typeof versions,
  definition: StateMachineDefinition,
): StateMachineDefinition {
  return definitionOf(definition, versions[release]);
}
