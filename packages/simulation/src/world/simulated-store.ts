/** One instance's connection to the simulated etcd, with everything that can go wrong on the way. */

import type { CodedError, Random, Timer } from '@quorate/core';
import {
  type Guard,
  type Operation,
  type Outcome,
  presenceMs,
  requestMsMax,
  type ScanOptions,
  type Store,
  type Stored,
} from '@quorate/storage/stores/store';
import type { NodeClock, VirtualTime } from '../cluster/virtual-time.ts';
import { type Change, type EtcdData, etcdError, simulatedEndpoint } from './etcd-data.ts';

/** Probabilities, for each request, answer or change. */
export interface EtcdFaults {
  readonly loseRequest: number;
  readonly loseAnswer: number;
  /** By up to twice the request's deadline, so a write can take effect after its retry. */
  readonly delay: number;
  /** The watch skips one revision. */
  readonly dropChange: number;
  /** The watch reports an earlier revision again. */
  readonly repeatChange: number;
  /** The watch reports nothing more, and does not end. */
  readonly silenceWatch: number;
  /** etcd compacts its history before it handles the request. */
  readonly compact: number;
}

export const noEtcdFaults: EtcdFaults = {
  loseRequest: 0,
  loseAnswer: 0,
  delay: 0,
  dropChange: 0,
  repeatChange: 0,
  silenceWatch: 0,
  compact: 0,
};

export const usualEtcdFaults: EtcdFaults = {
  loseRequest: 0.005,
  loseAnswer: 0.01,
  delay: 0.01,
  dropChange: 0.01,
  repeatChange: 0.01,
  silenceWatch: 0.003,
  compact: 0.01,
};

interface Server {
  readonly time: VirtualTime;
  readonly data: EtcdData;
  readonly listeners: Set<(change: Change) => void>;
  readonly faults: EtcdFaults;
  readonly isDown: boolean;
  readonly isLeaderless: boolean;
}

const nothing = new Uint8Array(0);

export class SimulatedStore implements Store {
  readonly endpoint = simulatedEndpoint;
  /** While it is set, nothing gets through between this instance and etcd. */
  isCutOff = false;
  /** While it is set, requests take effect, but no answer or event arrives. */
  isDeaf = false;
  /** The least time that a request, an answer or an event takes. */
  oneWayMs = 0.5;
  readonly #etcd: Server;
  readonly #clock: NodeClock;
  readonly #random: Random;
  /** The functions that end each watch: with an error, or silently if there is no reason. */
  readonly #watches = new Set<(why?: string) => void>();
  #connection = 0;
  #presence: { readonly key: string; readonly expiry: Timer } | undefined;
  #isClosed = false;

  constructor(etcd: Server, clock: NodeClock, random: Random) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#random = random;
  }

  async transact(guards: readonly Guard[], operations: readonly Operation[]): Promise<Outcome> {
    // etcd keeps a copy, so a caller that later reuses its buffer does not change what is stored.
    const sent = operations.map((one) => ('put' in one ? { ...one, value: new Uint8Array(one.value) } : one));
    return this.#request(() => this.#etcd.data.transact(guards, sent));
  }

  async *scan(prefix: string, options: ScanOptions): AsyncIterable<Stored> {
    const { pageKeys, keysOnly, afterRevision = 0, atRevision } = options;
    for (let last = ''; ; ) {
      const rest = await this.#request(() =>
        this.#etcd.data
          .under(prefix, atRevision)
          .filter(({ key, revision }) => key > last && revision > afterRevision),
      );
      for (const stored of rest.slice(0, pageKeys)) {
        last = stored.key;
        yield keysOnly ? { ...stored, value: nothing } : stored;
      }
      if (rest.length <= pageKeys) return;
    }
  }

  watch(
    prefix: string,
    from: number,
    heard: (puts: readonly Stored[]) => void,
    ended: (why: CodedError) => void,
  ): () => void {
    const { time, data, listeners } = this.#etcd;
    let isCancelled = false;
    let dueMs = 0;
    /** Keeps the order, as a stream does. */
    const deliver = (run: () => void): void => {
      dueMs = Math.max(dueMs + 0.001, time.nowMs + this.#latencyMs());
      time.after(dueMs - time.nowMs, () => this.#clock.whenRunning(() => isCancelled || run()));
    };
    const send = (change: Change | undefined): void => {
      const puts = change?.filter(({ key }) => key.startsWith(prefix)) ?? [];
      if (puts.length > 0) deliver(() => this.#watches.has(end) && heard(puts));
    };
    let isSilent = false;
    const listener = (change: Change): void => {
      if (change[0].revision < from || !change.some(({ key }) => key.startsWith(prefix))) return;
      isSilent ||= this.#isUnreachable() || this.isDeaf || this.#happens('silenceWatch');
      if (isSilent || this.#happens('dropChange')) return;
      send(change);
      if (this.#happens('repeatChange')) send(data.history[this.#random.below(data.history.length || 1)]);
    };
    const end = (why?: string): void => {
      listeners.delete(listener);
      if (!this.#watches.delete(end) || why === undefined) return;
      this.#clock.defer(() => isCancelled || this.#isClosed || ended(etcdError('ERR_NO_QUORUM', why)));
    };
    if (!this.#isClosed) this.#watches.add(end);
    time.after(this.#latencyMs(), () => {
      if (!this.#watches.has(end) || this.#isUnreachable()) return;
      const missed = data.changesFrom(from);
      if (missed === undefined) return deliver(() => end(`revision ${from} has been compacted`));
      listeners.add(listener);
      for (const change of missed) listener(change);
    });
    return () => {
      isCancelled = true;
      end();
    };
  }

  showPresence(key: string, value: Uint8Array): Promise<void> {
    const { time, data } = this.#etcd;
    return this.#request(() => {
      if (this.#isClosed) return;
      this.#presence?.expiry.cancel();
      this.#presence = { key, expiry: time.after(presenceMs, () => data.transact([], [{ remove: key }])) };
      const shown = data.get(key);
      if (shown === undefined || Buffer.compare(shown.value, value) !== 0)
        data.transact([], [{ put: key, value }]);
    });
  }

  moveOn(): void {
    for (const end of [...this.#watches]) end('the client turned to another member');
  }

  /** What a restart of etcd does: requests on their way are lost, and watches end. */
  disconnect(): void {
    this.#connection += 1;
    this.moveOn();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const end of [...this.#watches]) end();
    if (this.#presence === undefined || this.#isUnreachable()) return;
    this.#presence.expiry.cancel();
    this.#etcd.data.transact([], [{ remove: this.#presence.key }]);
  }

  #request<T>(handle: () => T): Promise<T> {
    if (this.#isClosed) return Promise.reject(etcdError('ERR_STOPPED', 'the client is closed'));
    const { time, data } = this.#etcd;
    const connection = this.#connection;
    return new Promise((resolve, reject) => {
      let isSettled = false;
      const settle = (how: () => void): void => {
        if (isSettled) return;
        isSettled = true;
        deadline.cancel();
        if (this.#isClosed) reject(etcdError('ERR_STOPPED', 'the client is closed'));
        else how();
      };
      const deadline = this.#clock.after(requestMsMax, () =>
        settle(() => {
          reject(etcdError('ERR_NO_QUORUM', `no answer within ${requestMsMax} ms`));
          this.moveOn();
        }),
      );
      const answer = (how: () => void): void => {
        if (this.isDeaf || this.#happens('loseAnswer')) return;
        time.after(
          this.#latencyMs(),
          () => this.#isUnreachable() || this.#clock.whenRunning(() => settle(how)),
        );
      };
      if (this.#isUnreachable() || this.#happens('loseRequest')) return;
      const arrive = (): void => {
        if (this.#etcd.isDown || connection !== this.#connection) return;
        if (this.#happens('compact')) data.compact();
        try {
          if (this.#etcd.isLeaderless) throw etcdError('ERR_NO_QUORUM', 'no leader');
          const result = handle();
          answer(() => resolve(result));
        } catch (error) {
          answer(() => reject(error));
        }
      };
      this.#clock.output(() => time.after(this.#latencyMs(), arrive));
    });
  }

  #isUnreachable(): boolean {
    return this.isCutOff || this.#etcd.isDown;
  }

  #happens(fault: keyof EtcdFaults): boolean {
    return this.#random.chance(this.#etcd.faults[fault]);
  }

  #latencyMs(): number {
    return this.oneWayMs + this.#random.next() * (this.#happens('delay') ? 2 * requestMsMax : 4);
  }
}
