/** Announces this instance under the prefix, and lists the others. That decides when to upgrade, and is never needed for safety. */

import { newestLevel } from '../../format/level.ts';
import { release } from '../../format/release.ts';
import type { Keys } from '../format/keys.ts';
import { decodePresence, encodeJson, type Presence, type ShownClock } from '../format/values.ts';
import type { Store } from '../store.ts';

export interface InstancesParts {
  readonly store: Pick<Store, 'showPresence' | 'scan' | 'transact'>;
  readonly keys: Keys;
  readonly writer: string;
  readonly name: string;
}

export type LivingInstance = Presence & { readonly writer: string };

export class Instances {
  readonly #parts: InstancesParts;
  readonly #groups = new Map<number, readonly number[]>();
  #clock: ShownClock | undefined;
  readonly #failedGroups = new Set<number>();
  #startRevision: number | undefined;
  #showing: Promise<void> = Promise.resolve();
  /** The announcement that waits for the one in flight. All callers share it. */
  #next: Promise<void> | undefined;
  #listing: Promise<readonly LivingInstance[]> | undefined;

  constructor(parts: InstancesParts) {
    this.#parts = parts;
  }

  /** To be called before `runs`. etcd's revision orders the starts, whatever the clocks say. @throws the errors of the store */
  async noteStart(): Promise<void> {
    const { store, keys } = this.#parts;
    this.#startRevision ??= (await store.transact([], [{ get: keys.id }])).revision;
  }

  /** Whether `other` was started before this instance. An earlier release does not tell, and counts as older. */
  isOlder({ startRevision = 0, writer }: LivingInstance): boolean {
    const own = this.#startRevision ?? Number.POSITIVE_INFINITY;
    return startRevision < own || (startRevision === own && writer < this.#parts.writer);
  }

  /** Never rejects. If etcd fails, the next `renew` announces the group. */
  runs(group: number, versions: readonly number[]): Promise<void> {
    this.#groups.set(group, versions);
    return this.#show();
  }

  stopped(group: number, hasFailed: boolean): void {
    if (hasFailed) this.#failedGroups.add(group);
    else this.#failedGroups.delete(group);
    if (this.#groups.delete(group)) void this.#show();
  }

  /** Never rejects. */
  showClock(clock: ShownClock): Promise<void> {
    this.#clock = clock;
    return this.#show();
  }

  /** Has to be called more often than the key expires. */
  renew(): void {
    if (this.#groups.size > 0) void this.#show();
  }

  #show(): Promise<void> {
    const { store, keys, writer, name } = this.#parts;
    this.#next ??= this.#showing.then(() => {
      this.#next = undefined;
      const value = encodeJson({
        name,
        release,
        level: newestLevel,
        groups: [...this.#groups],
        failedGroups: [...this.#failedGroups],
        startRevision: this.#startRevision,
        clock: this.#clock,
      });
      return store.showPresence(keys.instances + writer, value).catch(() => undefined);
    });
    this.#showing = this.#next;
    return this.#next;
  }

  /** Concurrent callers share one read. @throws CodedError the errors of the store */
  list(): Promise<readonly LivingInstance[]> {
    this.#listing ??= this.#list().finally(() => {
      this.#listing = undefined;
    });
    return this.#listing;
  }

  async #list(): Promise<readonly LivingInstance[]> {
    const { store, keys } = this.#parts;
    const living: LivingInstance[] = [];
    for await (const stored of store.scan(keys.instances, { pageKeys: 256 }))
      living.push({ ...decodePresence(stored), writer: stored.key.slice(keys.instances.length) });
    return living;
  }
}
