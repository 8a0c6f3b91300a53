/** The actors whose timers or messages wait for a round. Each sort has its own room, so its backlog does not stop the other. */
import type { Need } from './loader.ts';
import { firstOf } from './request.ts';

const roomMax = 1_024;
/** So many keep the threads of slow handlers busy until a poll finds the rest again. */
const threadlessMax = roomMax / 2;

export class WakeQueue {
  readonly #timers = new Set<string>();
  readonly #mail = new Set<string>();

  get isEmpty(): boolean {
    return this.#timers.size + this.#mail.size === 0;
  }

  get hasRoomForTimers(): boolean {
    return this.#timers.size < roomMax;
  }

  get hasRoomForMail(): boolean {
    return this.#mail.size < roomMax;
  }

  has(id: string): boolean {
    return this.#timers.has(id) || this.#mail.has(id);
  }

  hasMail(id: string): boolean {
    return this.#mail.has(id);
  }

  add({ id, isWoken, hasMail }: Need): void {
    if (isWoken) this.#timers.add(id);
    if (hasMail) this.#mail.add(id);
  }

  /** @param slow the actors in a slow turn. They come first, because its outcome soon expires. */
  take(count: number, slow: Iterable<string>): Need[] {
    const ids = new Set([...slow].filter((id) => this.has(id)));
    const sorts = [firstOf(this.#timers, count), firstOf(this.#mail, count)];
    // They alternate, because a load may cover only the first needs.
    for (let at = 0; sorts.some((sort) => at < sort.length); at++)
      for (const { [at]: id } of sorts) if (id !== undefined && ids.size < count) ids.add(id);
    return Array.from(ids, (id) => ({
      id,
      isWoken: this.#timers.delete(id),
      hasMail: this.#mail.delete(id),
    }));
  }

  /** Actors that wait for a thread must not take the room of quick ones. Their claims expire, so a poll finds them again. */
  shed(threadless: Iterable<string>): void {
    for (const id of threadless)
      for (const sort of [this.#timers, this.#mail]) if (sort.size > threadlessMax) sort.delete(id);
  }
}
