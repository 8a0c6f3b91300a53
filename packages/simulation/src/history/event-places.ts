/** The place of each event of a history in its file, for messages. */

/** What is counted from 1 on: the lines of the file, or the events themselves if the file is one JSON array. */
export type PlaceUnit = 'line' | 'event';

export interface EventPlaces {
  readonly unit: PlaceUnit;
  /** @param event counted from 0 */
  placeOf(event: number): number;
}

/** Events that follow on one another: each is a line. */
export const consecutiveLines: EventPlaces = { unit: 'line', placeOf: (event) => event + 1 };

/** Keeps only the gaps between events: most files have none. */
export class RecordedPlaces implements EventPlaces {
  readonly unit: PlaceUnit;
  #eventCount = 0;
  #last = 0;
  /** The events behind gaps, ascending, and the place of each. */
  readonly #behindGaps: number[] = [];
  readonly #places: number[] = [];

  constructor(unit: PlaceUnit) {
    this.unit = unit;
  }

  /** The place of the event that was added last. */
  get last(): number {
    return this.#last;
  }

  /** @param place of the next event, behind that of the last */
  add(place: number): void {
    if (place !== this.#last + 1) {
      this.#behindGaps.push(this.#eventCount);
      this.#places.push(place);
    }
    this.#eventCount += 1;
    this.#last = place;
  }

  placeOf(event: number): number {
    let low = 0;
    for (let high = this.#behindGaps.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((this.#behindGaps[middle] as number) <= event) low = middle + 1;
      else high = middle;
    }
    if (low === 0) return event + 1;
    return (this.#places[low - 1] as number) + event - (this.#behindGaps[low - 1] as number);
  }
}
