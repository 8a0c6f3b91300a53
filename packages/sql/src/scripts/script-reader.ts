/** Splits a script into its statements. The text may arrive in pieces. */
import { withoutLeadingComments } from '../engine/allowed.ts';
import { token } from '../migrations/statements.ts';

export interface ScriptStatement {
  readonly text: string;
  /** Where its first keyword is, counted from 1. */
  readonly line: number;
  /** The comments and white space before it. */
  readonly preamble: string;
}

export class ScriptReader {
  /** The text after the last complete statement. */
  rest = '';
  /** The line in which `rest` begins. */
  line = 1;
  #scannedLength = 0;

  /** @param isLast whether the script ends here; its last statement needs no semicolon */
  *read(piece: string, isLast: boolean): Generator<ScriptStatement> {
    this.rest += piece;
    // An incomplete statement is scanned again only when it has doubled, which keeps the cost linear.
    if (!isLast && this.rest.length < 2 * this.#scannedLength) return;
    for (;;) {
      const ahead = withoutLeadingComments(this.rest);
      const text = ahead.slice(0, endOfStatement(ahead) ?? (isLast ? ahead.length : 0));
      if (text === '') break;
      const preamble = this.rest.slice(0, -ahead.length);
      const line = this.line + lineBreaksIn(preamble);
      this.line = line + lineBreaksIn(text);
      this.rest = ahead.slice(text.length);
      yield { text, line, preamble };
    }
    this.#scannedLength = this.rest.length;
  }
}

export const statementsIn = (script: string): ScriptStatement[] => [...new ScriptReader().read(script, true)];

const lineBreaksIn = (text: string): number => text.split('\n').length - 1;

/** The body of a trigger has semicolons of its own, so a trigger ends only at `; END ;`. */
function endOfStatement(text: string): number | undefined {
  let [opening, beforeLast, last] = ['', '', ''];
  for (const { 0: word, index } of text.matchAll(token)) {
    if (word.startsWith('--') || word.startsWith('/*')) continue;
    // A quote is a token by itself only if it is never closed.
    if (word === "'" || word === '"' || word === '`') return undefined;
    if (word === ';') {
      const isTrigger = /^create (temp |temporary )?trigger /i.test(opening);
      if (!isTrigger || (beforeLast === ';' && last.toLowerCase() === 'end')) return index + 1;
    }
    if (opening.length < 'create temporary trigger'.length) opening += `${word} `;
    beforeLast = last;
    last = word;
  }
  return undefined;
}
