/** Finds who waits for a topic, at a cost that does not grow with the number of those who wait for others. */
import type { Topic } from '../state-machine.ts';

type ByText<Item> = Map<string, Set<Item>>;

/** Stands for the whole topic, where other numbers are lengths of prefixes. */
const whole = Number.POSITIVE_INFINITY;

export class TopicIndex<Item> {
  /** By how many characters of a topic have to match. */
  readonly #byLength = new Map<number, ByText<Item>>();

  add(item: Item, topics: readonly Topic[]): void {
    for (const [length, text] of topics.map(placeOf)) {
      const byText: ByText<Item> = this.#byLength.get(length) ?? new Map();
      this.#byLength.set(length, byText);
      byText.set(text, (byText.get(text) ?? new Set()).add(item));
    }
  }

  delete(item: Item, topics: readonly Topic[]): void {
    for (const [length, text] of topics.map(placeOf)) {
      const items = this.#byLength.get(length)?.get(text);
      items?.delete(item);
      if (items?.size === 0) this.#drop(length, text);
    }
  }

  /** Takes out those who wait for `topic`, so that its next notice costs nothing. Their other topics stay. */
  moveMatching(topic: string, into: Set<Item>): void {
    if (this.#byLength.size === 0) return;
    for (const [length, byText] of this.#byLength) {
      const text = topic.slice(0, length);
      const items = byText.get(text);
      if (items === undefined) continue;
      for (const item of items) into.add(item);
      this.#drop(length, text);
    }
  }

  #drop(length: number, text: string): void {
    const byText = this.#byLength.get(length);
    byText?.delete(text);
    if (byText?.size === 0) this.#byLength.delete(length);
  }
}

function placeOf(topic: Topic): readonly [length: number, text: string] {
  return typeof topic === 'string' ? [whole, topic] : [topic.prefix.length, topic.prefix];
}
