/** The checks of the options with which an actor is spawned. */
import { checkNames } from '../checks.ts';
import { optionInvalid } from '../errors/coded-error.ts';
import { checkTurns, type SpawnOptions } from './behavior.ts';
import { checkMailboxOptions } from './mailbox.ts';
import { checkRestartPolicy } from './supervision.ts';

export const spawnOptionNames = ['argument', 'mailbox', 'restart', 'resume', 'turns'];
const mailboxOptionNames = ['capacity', 'overflow'];
export const restartOptionNames = ['max', 'withinMs', 'beyond', 'backoffMs', 'backoffMsMax'];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function checkSpawnOptions(options: SpawnOptions, names = spawnOptionNames): void {
  checkNames(options, names);
  const { mailbox, restart, resume, turns } = options;
  if (mailbox !== undefined) {
    checkMailboxOptions(mailbox);
    checkNames(mailbox, mailboxOptionNames, 'mailbox.');
  }
  if (restart !== undefined) {
    checkRestartPolicy(restart);
    checkNames(restart, restartOptionNames, 'restart.');
  }
  if (resume !== undefined && typeof resume !== 'boolean')
    throw optionInvalid('resume', resume, 'true or false');
  checkTurns(turns);
}
