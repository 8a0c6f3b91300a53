/** The store of a node, and what its requests have shown: whether the store answers, whether it has space, and how fast it is. */

import { Meter } from '@quorate/consensus/client/meter';
import type { NodeMetrics } from '@quorate/consensus/format/node-message';
import { type Clock, CodedError, hasCode } from '@quorate/core';
import type { Keys } from '@quorate/storage/stores/keys';
import type {
  Guard,
  Operation,
  Outcome,
  ReadOptions,
  ScanOptions,
  Store,
  Stored,
  Written,
} from '@quorate/storage/stores/store';
import { QuotaGuard } from './quota-guard.ts';

/** After this time a request is mentioned in the errors of calls whose deadline passes. */
const slowMs = 200;
const probeEveryMs = 1_000;
const lookEveryMs = 1_000;

/** Whether the store may succeed later, by itself or with the help of an operator. */
export function isTemporary(error: unknown): error is CodedError {
  return (['ERR_NO_QUORUM', 'ERR_DISK_FULL', 'ERR_NOT_ALLOWED'] as const).some((code) =>
    hasCode(error, code),
  );
}

export interface WatchedStoreParts {
  readonly store: Store;
  /** Of the engine, for messages. */
  readonly name: string;
  readonly keys: Keys;
  readonly clock: Clock;
  readonly warn: (message: string) => void;
}

interface Request {
  readonly sentAtMs: number;
  /** The size of its values; undefined unless it has a put. */
  readonly bytes: number | undefined;
}

export class WatchedStore implements Store {
  readonly quota: QuotaGuard;
  readonly #parts: WatchedStoreParts;
  /** The oldest first. */
  readonly #inFlight = new Set<Request>();
  readonly #writes: Meter;
  /** Those who wait for {@link nextLook}. */
  readonly #lookers: ((seen: number | undefined) => void)[] = [];
  #lookAtMs = 0;
  #failure: CodedError | undefined;
  #full: CodedError | undefined;
  #probeAtMs = 0;
  #lastFullAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: WatchedStoreParts) {
    this.quota = new QuotaGuard(parts);
    this.#parts = parts;
    this.#writes = new Meter(parts.clock.nowMs());
  }

  get endpoint(): string {
    return this.#parts.store.endpoint;
  }

  /** The error of a write, for as long as etcd's quota is exceeded. */
  get full(): CodedError | undefined {
    return this.#full;
  }

  /** When a request last met the quota. */
  get lastFullAtMs(): number {
    return this.#lastFullAtMs;
  }

  /** Why the node cannot commit, as the rest of a sentence that begins with its name. */
  get outage(): string | undefined {
    const error = this.#failure ?? this.#full;
    return error && `cannot use ${this.#parts.name} (${error.code}: ${error.message})`;
  }

  /** Like {@link outage}, for a request that has not failed yet. */
  get delay(): string | undefined {
    const [oldest] = this.#inFlight;
    if (oldest === undefined || this.#parts.clock.nowMs() - oldest.sentAtMs < slowMs) return undefined;
    return `is waiting for ${this.#parts.name} at ${this.endpoint}`;
  }

  metrics(): Pick<NodeMetrics, 'unsyncedBytes' | 'syncingForMs' | 'syncs'> {
    const nowMs = this.#parts.clock.nowMs();
    const writes = [...this.#inFlight].filter(({ bytes }) => bytes !== undefined);
    return {
      unsyncedBytes: writes.reduce((sum, { bytes = 0 }) => sum + bytes, 0),
      syncingForMs: nowMs - (writes[0]?.sentAtMs ?? nowMs),
      syncs: this.#writes.read(nowMs),
    };
  }

  /** Finds out how full etcd is, and when an alarm is over. */
  tick(): void {
    if (this.#failure === undefined) this.quota.tick();
    const { clock } = this.#parts;
    if (this.#lookers.length > 0 && clock.nowMs() >= this.#lookAtMs) void this.#look();
    if (this.#full === undefined || clock.nowMs() < this.#probeAtMs) return;
    this.#probeAtMs = clock.nowMs() + probeEveryMs;
    this.probe().catch(() => undefined);
  }

  /**
   * All groups share one request a second, so that an idle instance costs the same however many it has.
   * @returns a number that stays the same unless a watch may have missed something; undefined if the request has failed
   */
  nextLook(): Promise<number | undefined> {
    return new Promise((resolve) => this.#lookers.push(resolve));
  }

  async #look(): Promise<void> {
    const { store, keys, clock } = this.#parts;
    const lookers = this.#lookers.splice(0);
    this.#lookAtMs = clock.nowMs() + lookEveryMs;
    const outcome = await this.transact([], [{ get: keys.id }]).catch(() => undefined);
    // No watch covers `id`, which changes when the prefix is closed, removed or replaced.
    const seen = store.hasReliableWatches ? outcome?.found.get(keys.id)?.revision : outcome?.revision;
    for (const resolve of lookers) resolve(seen);
  }

  /**
   * Finds out whether the store accepts writes, by one that has no effect: no key is written at revision 1.
   * @throws CodedError the errors of the store, except ERR_DISK_FULL, which sets {@link full}
   */
  async probe(): Promise<void> {
    const { id, saving } = this.#parts.keys;
    try {
      await this.transact([{ key: id, revision: 1 }], [{ put: saving, value: new Uint8Array(0) }]);
    } catch (error) {
      if (!hasCode(error, 'ERR_DISK_FULL')) throw error;
    }
  }

  async transact(
    guards: readonly Guard[],
    operations: readonly Operation[],
    options?: ReadOptions,
  ): Promise<Outcome> {
    const { store, clock } = this.#parts;
    let bytes: number | undefined;
    for (const operation of operations)
      if ('put' in operation) bytes = (bytes ?? 0) + operation.value.byteLength;
    const request = { sentAtMs: clock.nowMs(), bytes };
    const fullBefore = this.#full;
    this.#inFlight.add(request);
    try {
      const outcome = await store.transact(guards, operations, options);
      this.#failure = undefined;
      this.quota.answered(bytes ?? 0);
      if (bytes === undefined) return outcome;
      if (outcome.succeeded) this.quota.compaction.wrote(bytes, outcome.revision);
      // A write that was sent before the alarm does not show that the alarm is over.
      if (this.#full === fullBefore) this.#full = undefined;
      this.#writes.record(clock.nowMs(), clock.nowMs() - request.sentAtMs, 1);
      return outcome;
    } catch (error) {
      this.#failed(error);
      throw error;
    } finally {
      this.#inFlight.delete(request);
    }
  }

  async *scan(prefix: string, options: ScanOptions): AsyncIterable<Stored> {
    try {
      yield* this.#parts.store.scan(prefix, options);
    } catch (error) {
      this.#failed(error);
      throw error;
    }
  }

  async fetch(writes: readonly Written[]): Promise<readonly Uint8Array[]> {
    try {
      return (await this.#parts.store.fetch?.(writes)) ?? [];
    } catch (error) {
      this.#failed(error);
      throw error;
    }
  }

  expectNews(): void {
    this.#parts.store.expectNews?.();
  }

  watch(...given: Parameters<Store['watch']>): () => void {
    return this.#parts.store.watch(...given);
  }

  showPresence(key: string, value: Uint8Array): Promise<void> {
    return this.#parts.store.showPresence(key, value);
  }

  moveOn(): void {
    this.#parts.store.moveOn();
  }

  close(): Promise<void> {
    return this.#parts.store.close();
  }

  #failed(error: unknown): void {
    if (!(error instanceof CodedError) || error.code === 'ERR_STOPPED') return;
    // The replicas fail with this error, and nothing is retried.
    if (error.code === 'ERR_STATE_DIVERGED') return;
    const { name, warn } = this.#parts;
    if (error.code === 'ERR_DISK_FULL') {
      if (this.#full === undefined) {
        warn(`commands are rejected until ${name} has space: ${error.message}`);
        void this.quota.noteAlarm();
      }
      this.#full = error;
      this.#lastFullAtMs = this.#parts.clock.nowMs();
    } else {
      if (this.#failure === undefined) warn(`calls wait for ${name}, and are retried: ${error.message}`);
      this.#failure = error;
    }
  }
}
