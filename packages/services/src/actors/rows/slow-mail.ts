/**
 * The messages that are in a slow turn. Such an actor does nothing else until a round loads that message again, and the
 * outcome expires after a second. But a load takes whole lanes in the order of their first messages, so other lanes can
 * fill it as soon as the earlier messages of this one are gone. The loads then begin at the slow message.
 */
import type { MailCursor } from '@quorate/cluster/store/format/row-contents';
import type { View } from './view.ts';

export class SlowMail {
  readonly #byActor = new Map<string, { readonly number: number; wasMissed: boolean }>();

  /** Where to begin instead of `cursor`, if a load from there has missed the slow message. */
  cursorOf(id: string, cursor: MailCursor): MailCursor | undefined {
    const slow = this.#byActor.get(id);
    return slow?.wasMissed ? { ...cursor, number: slow.number } : undefined;
  }

  /**
   * @param reached how many of its messages the round has dealt with for each actor, in the order of their numbers
   * @param slow the actors that are in a slow turn after the round
   * @returns those whose slow message the view lacks
   */
  noteRound(view: View, reached: ReadonlyMap<string, number>, slow: ReadonlySet<string>): Set<string> {
    const missed = new Set<string>();
    for (const id of this.#byActor.keys()) if (!slow.has(id)) this.#byActor.delete(id);
    for (const id of slow) {
      const [known, count] = [this.#byActor.get(id), reached.get(id)];
      if (count === undefined) continue;
      if (known === undefined) {
        const number = numbersOf(view, id)[count];
        if (number !== undefined) this.#byActor.set(id, { number, wasMissed: false });
      } else if (!view.messages.has(known.number)) {
        known.wasMissed = true;
        missed.add(id);
      }
    }
    return missed;
  }
}

function numbersOf({ messages }: View, id: string): number[] {
  const numbers = [...messages].flatMap(([number, { message }]) => (message.toId === id ? [number] : []));
  return numbers.sort((one, other) => one - other);
}
