/** Announces this instance under the prefix, and lists the others. That decides when to upgrade, and is never needed for safety. */

import {
  type Formats,
  newestFormats,
  noFormats,
  oldestPeer,
  releasesThatOpen,
  withReached,
} from '@quorate/consensus/format/formats';
import { newestLevel } from '@quorate/consensus/format/level';
import { CodedError } from '@quorate/core';
import { release } from '@quorate/core/internal';
import type { Keys } from '@quorate/storage/stores/keys';
import { presenceMs, type Store } from '@quorate/storage/stores/store';
import { decodePresence, encodeJson, type Presence, type ShownClock } from '../format/values.ts';

export interface InstancesParts {
  readonly store: Pick<Store, 'showPresence' | 'scan' | 'transact'>;
  readonly keys: Keys;
  readonly writer: string;
  readonly name: string;
  /** See `EngineArgument.isTool`. It prepares no conversion, so none waits for it. */
  readonly isTool?: boolean | undefined;
}

export type LivingInstance = Presence & { readonly writer: string };

export class Instances {
  readonly #parts: InstancesParts;
  readonly #groups = new Map<number, readonly number[]>();
  #clock: ShownClock | undefined;
  readonly #failedGroups = new Set<number>();
  readonly #convertedGroups = new Set<number>();
  #startRevision: number | undefined;
  #inUse: Formats | undefined;
  #showing: Promise<void> = Promise.resolve();
  /** The announcement that waits for the one in flight. All callers share it. */
  #next: Promise<void> | undefined;
  #listing: Promise<readonly LivingInstance[]> | undefined;

  constructor(parts: InstancesParts) {
    this.#parts = parts;
  }

  /**
   * To be called before `runs`. The store's revision orders the starts, whatever the clocks say.
   * @throws CodedError ERR_INCOMPATIBLE beside an instance of an unsupported release; the errors of the store
   */
  async noteStart(): Promise<void> {
    const { store, keys } = this.#parts;
    if (this.#startRevision !== undefined) return;
    const [{ revision }, living] = await Promise.all([store.transact([], [{ get: keys.id }]), this.list()]);
    const names = living.flatMap((other) =>
      (other.formats?.services ?? 0) < oldestPeer.services ? [other.name] : [],
    );
    if (names.length > 0) {
      const line =
        `a release before ${oldestPeer.release} runs on ${names.join(', ')}, which cannot be a peer of this one. Update ` +
        `those instances to ${oldestPeer.release}, or stop them and wait ${presenceMs / 1_000} seconds`;
      throw new CodedError('ERR_INCOMPATIBLE', line, { names });
    }
    this.#startRevision ??= revision;
  }

  /** Notes the formats of a group for `quorate status`. Only a change of the way back is announced before the next `renew`. */
  reached(key: string | undefined, level: number, version: number): void {
    const before = this.#inUse;
    this.#inUse = withReached(before ?? noFormats, key, level, version);
    if (this.#inUse === before) return;
    if (before === undefined || releasesThatOpen([before]).length > releasesThatOpen([this.#inUse]).length)
      this.renew();
  }

  /** Whether `other` was started before this instance. */
  isOlder({ startRevision = 0, writer }: LivingInstance): boolean {
    const own = this.#startRevision ?? Number.POSITIVE_INFINITY;
    return startRevision < own || (startRevision === own && writer < this.#parts.writer);
  }

  /** Never rejects. If the store fails, the next `renew` announces the group. */
  runs(group: number, versions: readonly number[]): Promise<void> {
    this.#groups.set(group, versions);
    return this.#show();
  }

  /** Announces whether this instance has a converted copy of the group's state. */
  converted(group: number, hasCopy: boolean): void {
    if (hasCopy === this.#convertedGroups.has(group)) return;
    if (hasCopy) this.#convertedGroups.add(group);
    else this.#convertedGroups.delete(group);
    this.renew();
  }

  stopped(group: number, hasFailed: boolean): void {
    this.#convertedGroups.delete(group);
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
    const { store, keys, writer, name, isTool } = this.#parts;
    this.#next ??= this.#showing.then(() => {
      this.#next = undefined;
      const converted = [...(isTool === true ? this.#groups : this.#convertedGroups).keys()];
      const value = encodeJson({
        name,
        release,
        level: newestLevel,
        formats: newestFormats,
        formatsInUse: this.#inUse,
        groups: [...this.#groups],
        failedGroups: [...this.#failedGroups],
        convertedGroups: converted.length === 0 ? undefined : converted,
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
