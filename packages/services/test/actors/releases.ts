/** The definitions that earlier releases of Quorate make of the same code. */
import type { StateMachineDefinition } from '@quorate/consensus';
import { definitionOf } from '../../../consensus/src/state/machine-versions.ts';

/** Release 0.3.0 keeps its actors on the heap, 0.4.0 has no idempotency keys, 0.7.0 keeps no rejections, 0.8.0 has no indexes, and 0.9.0 no transactions. */
const versions = {
  '0.3.0': 2 ** 30,
  '0.4.0': 2 ** 30 + 1,
  '0.7.0': 2 ** 30 + 2,
  '0.8.0': 2 ** 30 + 3,
  '0.9.0': 2 ** 30 + 4,
};

export function asOf(
  release: keyof typeof versions,
  definition: StateMachineDefinition,
): StateMachineDefinition {
  return definitionOf(definition, versions[release]);
}
