/** Without `--`, the options of `quorate lock` are also recognized among the words of its command. */
import type { Command } from 'commander';
import { errorText } from '../output.ts';
import { stderr } from '../standard-streams.ts';

const advice = 'put -- before the command';

const isHelp = (word: string): boolean => word === '-h' || word === '--help';

/**
 * Warns of each word that the command will not get. Rejects a help flag that is meant for the command, because printing
 * the help would count as a success.
 */
export function checkOptionsInCommand(lock: Command, words: readonly string[]): void {
  let operands = 0;
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as string;
    const option = lock.options.find(({ long }) => long === word.split('=')[0]);
    const isInCommand = operands >= 2;
    if (option !== undefined || word === '--') {
      if (isInCommand)
        stderr.write(
          errorText(`warning: ${option?.long ?? word} is read by quorate. To pass it on, ${advice}`),
        );
      if (option === undefined) return;
      if (option.required && word === option.long) at += 1;
    } else if (isHelp(word)) {
      if (isInCommand) lock.error(`the command was not run. To pass ${word} on to it, ${advice}`);
      return;
    } else if (!/^-[^\d.]/.test(word)) operands += 1;
    // After an unknown option, the parser looks for a help flag even beyond `--`.
    else if (words.some(isHelp)) lock.error(`unknown option '${word}'`);
  }
}
