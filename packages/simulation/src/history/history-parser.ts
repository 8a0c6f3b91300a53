/**
 * Makes a history of the text of its file, in chunks: one event a line, or one JSON array of events. Lines may end in
 * any way, and blank ones are passed over.
 */
import { ArrayElements } from './array-elements.ts';
import type { History } from './history.ts';
import { exampleEvent, HistoryBuilder } from './history-event.ts';

/** Longer events are refused: none needs it, and a file that is no history may be one long line. */
const eventCharactersMax = 2 ** 24;

interface EventReader {
  push(chunk: string): void;
  end(): History;
}

export class HistoryParser {
  /** Until the first character is there that is not blank. */
  #beginning = '';
  #reader: EventReader | undefined;

  /** @throws ERR_HISTORY_INVALID naming the line, or the event of an array, and what is wrong with it */
  push(chunk: string): void {
    if (this.#reader !== undefined) return this.#reader.push(chunk);
    this.#beginning += chunk;
    const first = this.#beginning.search(/\S/);
    if (first === -1) return;
    const isArray = this.#beginning[first] === '[';
    this.#reader = isArray ? new ArrayReader() : new LineReader();
    this.#reader.push(isArray ? this.#beginning.slice(first + 1) : this.#beginning);
    this.#beginning = '';
  }

  /** @throws ERR_HISTORY_INVALID as {@link push} does */
  end(): History {
    return (this.#reader ?? new LineReader()).end();
  }
}

class LineReader implements EventReader {
  readonly #builder = new HistoryBuilder('line');
  #line = 0;
  #rest = '';

  push(chunk: string): void {
    const text = this.#rest + chunk;
    // The other half of a Windows line end may follow.
    const isEndCut = text.endsWith('\r');
    const lines = (isEndCut ? text.slice(0, -1) : text).split(/\r\n?|\n/);
    this.#rest = (lines.pop() ?? '') + (isEndCut ? '\r' : '');
    for (const line of lines) this.#add(line);
    if (this.#rest.length > eventCharactersMax) this.#builder.refuse(this.#line + 1, 'the line is too long');
  }

  end(): History {
    this.#add(this.#rest);
    return this.#builder.history();
  }

  #add(line: string): void {
    this.#line += 1;
    // Besides spaces this takes away a byte-order mark, which also stands between files that were put together.
    const text = line.trim();
    if (text !== '') addEvent(this.#builder, text, this.#line);
  }
}

class ArrayReader implements EventReader {
  readonly #builder = new HistoryBuilder('event');
  readonly #elements = new ArrayElements();
  #count = 0;

  push(chunk: string): void {
    for (const element of this.#elements.push(chunk)) {
      const isEmptyArray = this.#count === 0 && this.#elements.isClosed && element.trim() === '';
      if (isEmptyArray) continue;
      this.#count += 1;
      addEvent(this.#builder, element, this.#count);
    }
    if (this.#elements.isClosed && this.#elements.rest.trim() !== '') {
      this.#builder.refuse(this.#count, 'unexpected text after the end of the array');
    }
    if (this.#elements.rest.length > eventCharactersMax) {
      this.#builder.refuse(this.#count + 1, 'the event is too long');
    }
  }

  end(): History {
    if (!this.#elements.isClosed)
      this.#builder.refuse(this.#count + 1, 'the file ends before the array does');
    return this.#builder.history();
  }
}

/** @param place its line, or its number in an array */
function addEvent(builder: HistoryBuilder, text: string, place: number): void {
  let event: unknown;
  try {
    event = JSON.parse(text);
  } catch (cause) {
    builder.refuse(place, `not JSON; an event is an object such as ${exampleEvent}`, { cause });
  }
  builder.add(event, place);
}
