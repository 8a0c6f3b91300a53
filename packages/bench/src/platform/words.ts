/** Where a line may be broken, for the terminal and the HTML report alike. */

const unit = String.raw`(?:ms|µs|s|%|B|[KMGT]iB)(?![\p{L}\d])`;
const count = String.raw`[\d,]+ × |(?<=[,:;] )[\d,.]*\d (?=[a-z])`;
const word = new RegExp(String.raw`\s*(?:${count})?\S+(?:(?<=\d) ${unit}\S*)?(?: ·)?`, 'gu');

/**
 * The words of a text, each with the space before it.
 * A number and its unit are one word, as is a count in a list with what it counts.
 */
export function wordsOf(text: string): string[] {
  return text.match(word) ?? [];
}
