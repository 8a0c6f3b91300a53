/** The newest record of any group that an instance has read. After a restart of its thread, the store must still have it. */
import { keysOf } from '@quorate/storage/stores/keys';
import { LastingValue } from '@quorate/storage/stores/lasting-value';
import type { StoreRequests } from '@quorate/storage/stores/store';
import type { Place } from '../format/values.ts';
import { requireRecord } from './read-log.ts';

interface Seen {
  readonly group: number;
  readonly place: Place;
}

export class SeenRecord {
  readonly #prefix: string;
  readonly #newest: LastingValue<Seen>;
  #beforeRestart: Seen | undefined;

  constructor(prefix: string, memory: SharedArrayBuffer) {
    this.#prefix = prefix;
    this.#newest = new LastingValue(memory);
    this.#beforeRestart = this.#newest.get();
  }

  /** Only for a log that has passed {@link requireKept}. A store loses its newest records first, so one stands for all. */
  note(group: number, place: Place): void {
    if (place.revision > (this.#newest.get()?.place.revision ?? 0)) this.#newest.set({ group, place });
  }

  /** A group has dropped its state, and with it the last record that it would have looked for. */
  restarted(): void {
    this.#beforeRestart = this.#newest.get();
  }

  /** To be called after a log was first read. @throws CodedError ERR_STATE_DIVERGED; the errors of the store */
  async requireKept(store: StoreRequests): Promise<void> {
    const seen = this.#beforeRestart;
    if (seen !== undefined) await requireRecord(store, keysOf(this.#prefix, seen.group), seen.place);
  }
}
