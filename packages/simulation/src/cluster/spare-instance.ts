/** The simulator slows down and observes the instance that a replica runs, and not the spare ones of its rehearsal. */
import { thread } from '@quorate/consensus/ambient';

/** For the `create` of a state machine with one version. Only a spare instance is created while a command is applied. */
export function isSpareInstance(): boolean {
  return (thread.ambient?.moment.position ?? 0) > 0;
}
