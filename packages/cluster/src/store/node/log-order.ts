/**
 * The `Order` of a replica on a store. It leads for as long as it has a connection to the log, so that clients treat a failure
 * of the store like a change of leader: they retry, and the session table makes that safe.
 */

import type { Epoch } from '@quorate/consensus/format/epoch';
import type { LogIndex, Proposal } from '@quorate/consensus/protocols/protocol';
import type { Order, OrderInput } from '@quorate/consensus/replica/order';
import type { Proposals } from '@quorate/consensus/replica/proposals';
import type { Reads } from '@quorate/consensus/replica/reads';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { assertNever, type Clock } from '@quorate/core';
import { localNodeName, storeCommandBytesMax } from '../../format/on-store.ts';
import { encodeRecord } from '../format/values.ts';
import type { RecordFeed } from './record-feed.ts';
import type { SharedLog } from './shared-log.ts';

export interface LogOrderParts {
  readonly clock: Pick<Clock, 'defer'>;
  readonly state: Pick<ReplicatedState, 'epoch' | 'appliedIndex'>;
  readonly log: Pick<SharedLog, 'append' | 'count'>;
  readonly feed: Pick<RecordFeed, 'reached'>;
  readonly replica: {
    readonly proposals: Pick<Proposals, 'accepted'>;
    readonly reads: Pick<Reads, 'ready' | 'refused'>;
    /** A read has found a fault of the state. */
    fail(error: unknown): void;
  };
}

/** The work of one connection. It is dropped as a whole when the connection ends. */
interface Work {
  readonly unsent: Proposal[];
  unsentBytes: number;
  appends: number;
  readonly unasked: number[];
  isAsking: boolean;
  /** Reads that wait until the state has so many records. */
  readonly confirmed: { readonly count: number; readonly reads: readonly number[] }[];
}

/** What is proposed meanwhile shares the next record. */
const appendsInFlightMax = 2;
/** The time of an entry and its framing in a record. */
const entryBytes = 16;

export class LogOrder implements Order {
  readonly knownLeader = undefined;
  readonly isStopped = false;
  readonly #parts: LogOrderParts;
  #work: Work | undefined;

  constructor(parts: LogOrderParts) {
    this.#parts = parts;
  }

  get epoch(): Epoch {
    return this.#parts.state.epoch;
  }

  get leads(): boolean {
    return this.#work !== undefined;
  }

  get unsentBytes(): number {
    return this.#work?.unsentBytes ?? 0;
  }

  status(): ReturnType<Order['status']> {
    return this.leads ? { role: 'leader', leader: localNodeName } : { role: 'follower', leader: undefined };
  }

  /** The state has everything that a join has read. */
  begin(): void {
    this.#work = { unsent: [], unsentBytes: 0, appends: 0, unasked: [], isAsking: false, confirmed: [] };
  }

  end(): void {
    this.#work = undefined;
  }

  input(input: OrderInput): void {
    const { clock, state, replica } = this.#parts;
    const work = this.#work;
    switch (input.type) {
      case 'propose':
        // The index is not known before the record is read back. This is the lowest that it can be.
        replica.proposals.accepted((state.appliedIndex + 1) as LogIndex);
        if (work === undefined) return;
        if (work.unsent.length === 0) clock.defer(() => this.#send(work));
        work.unsent.push(...input.proposals);
        for (const { payload } of input.proposals) work.unsentBytes += payload.byteLength;
        return;
      case 'read':
        if (work === undefined) return replica.reads.refused(input.read);
        if (work.unasked.push(input.read) === 1)
          clock.defer(() => void this.#ask(work).catch((error: unknown) => replica.fail(error)));
        return;
      default:
        return assertNever(input, 'input');
    }
  }

  /** Releases the reads whose records are in the state. */
  releaseReads(): void {
    const { state, feed, replica } = this.#parts;
    const confirmed = this.#work?.confirmed ?? [];
    while (confirmed[0] !== undefined && confirmed[0].count <= feed.reached.place.count)
      for (const read of confirmed.shift()?.reads ?? []) replica.reads.ready(read, state.appliedIndex);
  }

  #send(work: Work): void {
    while (work === this.#work && work.unsent.length > 0 && work.appends < appendsInFlightMax) {
      let bytes = 0;
      const end = work.unsent.findIndex(({ payload }, at) => {
        bytes += payload.byteLength + entryBytes;
        return at > 0 && bytes > storeCommandBytesMax;
      });
      const proposals = work.unsent.splice(0, end < 0 ? work.unsent.length : end);
      for (const { payload } of proposals) work.unsentBytes -= payload.byteLength;
      work.appends += 1;
      void this.#parts.log.append(encodeRecord(proposals)).then(() => {
        work.appends -= 1;
        this.#send(work);
      });
    }
  }

  /** One request serves all reads that came before it was sent. */
  async #ask(work: Work): Promise<void> {
    if (work.isAsking) return;
    work.isAsking = true;
    while (work === this.#work && work.unasked.length > 0) {
      const reads = work.unasked.splice(0);
      const count = await this.#parts.log.count();
      if (count !== undefined) work.confirmed.push({ count, reads });
      this.releaseReads();
    }
    work.isAsking = false;
  }
}
