/** Where a line may be broken, for the terminal and the HTML report alike. */

const unit = String.raw`(?:ms|µs|s|%|B|[KMGT]iB)(?![\p{L}\d])`;
const word = new RegExp(String.raw`\s*(?:[\d,]+ × )?\S+(?:(?<=\d) ${unit}\S*)?(?: ·)?`, 'gu');

/** The words of a text, each with the space before it. A number and its unit are one word. */
export function wordsOf(text: string): string[] {
  return text.match(word) ?? [];
}
