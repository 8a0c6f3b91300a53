/**
 * The commands that are rejected while a node's memory is full. Leases, locks, schedules and the reports of workers are
 * not among them, because an app needs those to start and to work off its backlog. Nor are the jobs of durable
 * actors, which only move from their outbox. `ServicesState.usesReserve` keeps the exceptions from ending the node.
 */
import { CodedError } from '@quorate/core';
import { commandsIn } from './command-batch.ts';
import { type Command, commandKind, type Write } from './message.ts';

export function addsData(command: Command): boolean {
  switch (command[0]) {
    case commandKind.put:
    case commandKind.putAll:
    case commandKind.putExpiring:
    case commandKind.putAllExpiring:
    case commandKind.increment:
    case commandKind.writeNode:
    case commandKind.writeSmallFile:
    case commandKind.enqueue:
    case commandKind.openJob:
    case commandKind.openTimedJob:
      return true;
    case commandKind.submit:
      return command[3].length > 0;
    case commandKind.commit:
      return command[2].some(hasValue) && !isUpkeepOfFiles(command[2]);
    case commandKind.prepare:
      return command[4].some(hasValue);
    case commandKind.asClaimant:
      return addsData(command[2]);
    case commandKind.commitWithJobs:
      return 'orders' in command[1] && (command[1].orders.length > 0 || addsData(command[2]));
    case commandKind.batch:
    case commandKind.secondBatch:
      return commandsIn(command[1]).some(addsData);
    default:
      return false;
  }
}

/** A nearly full quota of etcd counts too, because it rejects the same commands. */
export function isMemoryFull(error: unknown): error is CodedError {
  return error instanceof CodedError && ['memory', 'quota'].includes(String(error.details['resource']));
}

function hasValue(write: Write): boolean {
  return write.length > 1;
}

/** Reading a file pins its blocks, and replacing a member sets the fence. That is one key for each lease, and one more. */
function isUpkeepOfFiles(writes: readonly Write[]): boolean {
  return writes.every(([key, , lease]) => key === `reader:${lease}` || key === 'fence:');
}
