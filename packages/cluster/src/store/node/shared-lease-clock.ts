/**
 * Lease time (`state/lease-time.ts`) without a leader.
 *
 * Each instance counts on from the lease time that it has applied, by its monotonic clock, but never more than the slack
 * beyond it. The state takes the highest stamp. So a writer that had not yet seen a renewal advances the time by the slack at
 * most, and one that had seen it only by the time that has passed since. Holders subtract the slack from their leases.
 */

import { encodeStamped } from '@quorate/consensus/format/payload';
import type { WallClock } from '@quorate/consensus/replica/wall-time/wall-clock';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { Clock, Random, Timer } from '@quorate/core';
import { storeLeaseSlackMs } from '../../format/on-store.ts';

/** All instances stamp with one reign, above those of any cluster that the state was moved from. */
const reign = 2 ** 40;
/** Below the slack, so that the count does not pause while a stamp is on its way. */
const stampEveryMs = 0.8 * storeLeaseSlackMs;
/** Deadlines that lie closer together share a record. */
const wakeApartMsMin = 10;

export interface SharedLeaseClockParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly random: Random;
  readonly state: Pick<ReplicatedState, 'hasLeaseTime' | 'leaseTimeMs' | 'wakeAtMs'>;
  readonly wallClock: Pick<WallClock, 'stamp'>;
  /** Proposes an entry that holds only a stamp, if that is possible at the moment. */
  readonly wake: () => void;
}

export class SharedLeaseClock {
  readonly #parts: SharedLeaseClockParts;
  #countMs = 0;
  #appliedMs = 0;
  #readAtMs: number;
  #timer: Timer | undefined;

  constructor(parts: SharedLeaseClockParts) {
    this.#parts = parts;
    this.#readAtMs = parts.clock.nowMs();
  }

  stamped(payload: Uint8Array): Uint8Array {
    if (!this.#parts.state.hasLeaseTime) return payload;
    return encodeStamped(
      { reign, timeMs: Math.floor(this.#read()), wall: this.#parts.wallClock.stamp() },
      payload,
    );
  }

  /** The writer of the last record keeps the time going. The others step in if it falls silent. */
  applied(isOwn: boolean): void {
    const { state } = this.#parts;
    this.stop();
    if (!state.hasLeaseTime) return;
    this.#countMs = Math.max(this.#read(), state.leaseTimeMs);
    this.#appliedMs = state.leaseTimeMs;
    const dueInMs = Math.ceil(state.wakeAtMs()) - this.#countMs;
    if (dueInMs === Number.POSITIVE_INFINITY) return;
    this.#wakeAfter(isOwn ? Math.max(wakeApartMsMin, Math.min(dueInMs, stampEveryMs)) : this.#stepInMs());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** The highest count for an instance that has applied this lease time. */
  limitAfter(appliedMs: number): number {
    return appliedMs + storeLeaseSlackMs;
  }

  #wakeAfter(delayMs: number): void {
    const { clock, wake } = this.#parts;
    this.#timer = clock.after(delayMs, () => {
      this.#wakeAfter(this.#stepInMs());
      wake();
    });
  }

  #stepInMs(): number {
    return storeLeaseSlackMs * (1.5 + this.#parts.random.next());
  }

  #read(): number {
    const nowMs = this.#parts.clock.nowMs();
    this.#countMs = Math.min(this.#countMs + nowMs - this.#readAtMs, this.limitAfter(this.#appliedMs));
    this.#readAtMs = nowMs;
    return this.#countMs;
  }
}
