/** Asks on the terminal before a command does something that is hard to undo. */
import { createInterface } from 'node:readline';
import { CodedError } from '@quorate/core';

/**
 * @param action completes the sentence `Type "yes" to`
 * @throws CodedError ERR_ABORTED at any other answer, at the end of the input, at Ctrl-C, or when the signal aborts
 */
export async function requireYes(action: string, signal: AbortSignal): Promise<void> {
  // In raw mode, Ctrl-C would be a mere key, and the shell that runs this command would get no signal.
  const terminal = createInterface({ input: process.stdin, output: process.stderr, terminal: false, signal });
  const answer = await new Promise<string>((answered) => {
    terminal.once('close', () => answered(''));
    terminal.question(`Type "yes" to ${action}: `, answered);
  }).finally(() => terminal.close());
  if (answer.trim().toLowerCase() !== 'yes') throw new CodedError('ERR_ABORTED', 'nothing was changed');
}
