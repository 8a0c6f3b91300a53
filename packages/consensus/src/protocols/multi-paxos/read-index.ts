/**
 * How much a read has to see. [PaxosModerately, §4.5]
 *
 * A read must see everything that was acknowledged before it was asked. What this leader has acknowledged is in
 * slots that it knows to be chosen. What earlier leaders acknowledged may also be in slots that phase 1 found open,
 * and nobody can tell which of these it is. So all of them must be chosen first, under the ballot of this leader.
 */
import { laterSlot, type Slot } from './ballot.ts';

/** All that is chosen, and all that phase 1 found open. */
export function readIndex(leader: { readonly chosenUpTo: Slot; readonly recoveredUpTo: Slot }): Slot {
  return laterSlot(leader.chosenUpTo, leader.recoveredUpTo);
}
