/** How far the loading of a group from the store has come, for errors and the health. */

import { mebibytes } from '@quorate/consensus/state/pages/page-space';
import type { Keys } from '@quorate/storage/stores/keys';
import type { StoreRequests } from '@quorate/storage/stores/store';
import { decodeSnapshots, type SnapshotInfo } from '../format/values.ts';

export class LoadProgress {
  #snapshot: SnapshotInfo | undefined;
  #readBytes = 0;
  /** Of all records in the log. */
  #count = 0;

  /** @returns the store for `readLog`, whose requests show how much there is, and how much has arrived */
  counting(store: StoreRequests, keys: Keys): StoreRequests {
    const counted = (prefix: string, bytes: number): void => {
      if (prefix.startsWith(keys.chunks)) this.#readBytes += bytes;
    };
    return {
      transact: async (...given) => {
        const outcome = await store.transact(...given);
        if (given[1].some((one) => 'get' in one && one.get === keys.head)) {
          [this.#snapshot] = decodeSnapshots(outcome.found.get(keys.snapshot));
          this.#count = outcome.found.get(keys.head)?.version ?? 0;
          this.#readBytes = 0;
        }
        return outcome;
      },
      async *scan(prefix, options) {
        for await (const stored of store.scan(prefix, options)) {
          counted(prefix, stored.value.byteLength);
          yield stored;
        }
      },
    };
  }

  /** @param appliedCount of the records that are in the state. @returns undefined while no data is known to exist */
  describe(appliedCount: number): string | undefined {
    const { sizeBytes = 0, place } = this.#snapshot ?? {};
    const savedCount = place?.count ?? 0;
    const applied = `${Math.max(0, appliedCount - savedCount)} of ${this.#count - savedCount} records applied`;
    if (place === undefined) return this.#count === 0 ? undefined : applied;
    return `${mebibytes(Math.min(this.#readBytes, sizeBytes))} of ${mebibytes(sizeBytes)} read, ${applied}`;
  }
}
