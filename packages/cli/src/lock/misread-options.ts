/** Without `--`, the options of `quorate lock` are also recognized among the words of its command. */
import type { Command } from 'commander';

const isHelp = (word: string): boolean => word === '-h' || word === '--help';

/**
 * Rejects a command that would lose a word, or whose help flag would print our help, which counts as a success. `--` is not
 * required otherwise, because `npm run` removes it.
 */
export function checkOptionsInCommand(lock: Command, words: readonly string[]): void {
  let operands = 0;
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as string;
    const option = lock.options.find(({ long }) => long === word.split('=')[0]);
    if (option !== undefined || word === '--' || isHelp(word)) {
      if (operands >= 2)
        lock.error(
          `the command was not run. To pass ${option?.long ?? word} on to it, put -- before the command`,
        );
      if (option === undefined) return;
      if (option.required && word === option.long) at += 1;
    } else if (!/^-[^\d.]/.test(word)) operands += 1;
    // After an unknown option, the parser looks for a help flag even beyond `--`.
    else if (words.some(isHelp)) lock.error(`unknown option '${word}'`);
  }
}
