/** The commands that count the lifetime of a key, or the delay of a job, from the time of their entry. */
import { commandsIn } from '../../format/command-batch.ts';
import { type Command, commandKind, type Write } from '../../format/message.ts';
import type { JobOrder } from '../../format/queue-messages.ts';

export function setsDeadline(command: Command): boolean {
  switch (command[0]) {
    case commandKind.putExpiring:
    case commandKind.putAllExpiring:
      return true;
    case commandKind.increment:
      return command[3] !== null;
    case commandKind.commit:
      return command[2].some(expires);
    case commandKind.prepare:
      return command[4].some(expires);
    case commandKind.enqueue:
      return command[1].some(isDelayed);
    case commandKind.enqueueFrom:
    case commandKind.enqueueLocal:
    case commandKind.enqueueAwaited:
      return command[3].some(isDelayed);
    case commandKind.asClaimant:
      return setsDeadline(command[2]);
    case commandKind.commitWithJobs:
      return ('orders' in command[1] && command[1].orders.some(isDelayed)) || setsDeadline(command[2]);
    case commandKind.batch:
    case commandKind.secondBatch:
      return commandsIn(command[1]).some(setsDeadline);
    default:
      return false;
  }
}

function expires(write: Write): boolean {
  return write[3] !== undefined;
}

function isDelayed({ 3: delayMs }: JobOrder): boolean {
  return delayMs > 0;
}
