/**
 * The images that a replica offers to its peers, in place of snapshot files that hold only changes.
 *
 * An image outlasts its transfer for a while: an interrupted transfer continues with the same bytes, and a peer that is
 * unpacking it will need the entries after it. Then it is released, because every merge has to preserve pages for it.
 */
import type { Clock, Timer } from '@quorate/core';
import type { SnapshotMeta, SnapshotPosition, SnapshotReader } from '@quorate/storage/internal';
import type { SnapshotSource } from '../snapshots/snapshot-transfer.ts';

const unreadMsMin = 60_000;
/** A slow disk unpacks an image at this rate. */
const unpackedBytesPerMs = 20_000;

interface Held {
  readonly image: SnapshotReader;
  wasRead: boolean;
  expiry?: Timer;
}

export class Images implements SnapshotSource {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #held = new Map<SnapshotPosition, Held>();
  #latest: SnapshotMeta | undefined;

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  add(position: SnapshotPosition, image: SnapshotReader): void {
    this.#latest = { ...position, sizeBytes: image.sizeBytes };
    this.#held.set(this.#latest, { image, wasRead: false });
    this.#renew(this.#latest);
  }

  latest(): SnapshotMeta | undefined {
    return this.#latest;
  }

  /** An earlier image is read to its end, but not offered again. */
  holds(meta: SnapshotMeta): boolean {
    return meta === this.#latest;
  }

  /** Whether a peer will need the entry after it has installed an image. */
  needs(index: number): boolean {
    return [...this.#held].some(([position, { wasRead }]) => wasRead && position.index < index);
  }

  async reader(position: SnapshotPosition): Promise<SnapshotReader> {
    const held = this.#held.get(position) as Held;
    return {
      sizeBytes: held.image.sizeBytes,
      read: (offset, bytesMax) => {
        held.wasRead = true;
        this.#renew(position);
        return held.image.read(offset, bytesMax);
      },
      close: async () => undefined,
    };
  }

  async foundDamaged(meta: SnapshotMeta): Promise<void> {
    this.#release(meta);
  }

  releaseAll(): void {
    for (const position of this.#held.keys()) this.#release(position);
  }

  #renew(position: SnapshotPosition): void {
    const held = this.#held.get(position);
    if (held === undefined) return;
    held.expiry?.cancel();
    held.expiry = this.#clock.after(unreadMsMin + held.image.sizeBytes / unpackedBytesPerMs, () =>
      this.#release(position),
    );
  }

  #release(position: SnapshotPosition): void {
    const held = this.#held.get(position);
    this.#held.delete(position);
    if (position === this.#latest) this.#latest = undefined;
    held?.expiry?.cancel();
    void held?.image.close();
  }
}
