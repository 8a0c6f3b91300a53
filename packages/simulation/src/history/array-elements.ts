/** Cuts the text of a JSON array into the texts of its elements, in chunks that end anywhere. */

const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [OPENING_BRACKET, CLOSING_BRACKET, OPENING_BRACE, CLOSING_BRACE] = [0x5b, 0x5d, 0x7b, 0x7d];

export class ArrayElements {
  #rest = '';
  /** How many objects and arrays are open inside the element. */
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #isClosed = false;

  /** What follows on the last element that has ended. */
  get rest(): string {
    return this.#rest;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @param chunk the first one begins behind the opening bracket. @returns what ends in it; not checked otherwise */
  *push(chunk: string): Generator<string> {
    let begin = 0;
    for (let at = 0; at < chunk.length && !this.#isClosed; at++) {
      if (!this.#isEnd(chunk.charCodeAt(at))) continue;
      const element = this.#rest + chunk.slice(begin, at);
      this.#rest = '';
      begin = at + 1;
      yield element;
    }
    this.#rest += chunk.slice(begin);
  }

  /** Whether the element ends before this character. */
  #isEnd(character: number): boolean {
    if (this.#isInString) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (character === BACKSLASH) this.#isEscaped = true;
      else if (character === QUOTE) this.#isInString = false;
      return false;
    }
    if (character === QUOTE) this.#isInString = true;
    else if (character === OPENING_BRACKET || character === OPENING_BRACE) this.#depth += 1;
    else if (character === COMMA) return this.#depth === 0;
    else if (character === CLOSING_BRACKET || character === CLOSING_BRACE) {
      this.#isClosed = this.#depth === 0;
      this.#depth -= 1;
    }
    return this.#isClosed;
  }
}
