/** The entries of a group that wait for their handlers. They reach the log in the order in which they were stamped. */
import type { Timer } from '@quorate/core';
import { isBatch } from '../../format/payload.ts';
import { type Admits, type ProposerParts, prepared, withdrawn } from '../../state/effects.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';

export interface EffectQueueParts<Proposal> {
  readonly proposer: ProposerParts;
  readonly state: Pick<ReplicatedState, 'effects' | 'handlerThreads'>;
  append(payload: Uint8Array, proposal: Proposal | undefined): void;
  /** Refuses a batch that has waited for too long. */
  shed(proposal: Proposal): void;
  /** Proposes a new wake, if this replica still may. */
  wakeAgain(): void;
}

export interface QueuedEntry<Proposal> {
  readonly stamped: Uint8Array;
  readonly proposal: Proposal | undefined;
  readonly isWake?: boolean;
  readonly admits?: Admits | undefined;
}

/** A batch whose handlers have not begun by then is refused, and its client retries. */
const waitMsMax = 1_000;
/** An entry that takes longer has waited for a thread to start, which says nothing about the next. */
const sampleMsMax = 150;
/** While all due work waits for slow handlers, a wake is tried at this interval and writes nothing. */
const wakeAgainMs = 20;

export class EffectQueue<Proposal extends { readonly held: { readonly payload: Uint8Array } }> {
  bytes = 0;
  readonly #parts: EffectQueueParts<Proposal>;
  #waiting: { readonly entry: QueuedEntry<Proposal>; readonly sinceMs: number }[] = [];
  /** It stays set after `clear`, because a state machine prepares one entry at a time. */
  #isPreparing = false;
  #wakeTimer: Timer | undefined;
  #averageMs = 0;
  #tenure = 0;

  constructor(parts: EffectQueueParts<Proposal>) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** About how long a new entry would wait. The time of an entry is bounded whatever its size, so entries are counted. */
  get aheadMs(): number {
    return this.#waiting.length * this.#averageMs;
  }

  add(entry: QueuedEntry<Proposal>): void {
    if (entry.isWake && this.#waiting.some((other) => other.entry.isWake)) return;
    this.bytes += entry.stamped.length;
    this.#waiting.push({ entry, sinceMs: this.#parts.proposer.clock.nowMs() });
    this.#advance();
  }

  /** @returns the proposals that were waiting, none of which will be appended */
  clear(): Proposal[] {
    this.#tenure += 1;
    this.#wakeTimer?.cancel();
    this.bytes = 0;
    return this.#waiting.splice(0).flatMap(({ entry }) => entry.proposal ?? []);
  }

  #advance(): void {
    const { proposer, state, shed } = this.#parts;
    while (!this.#isPreparing && this.#waiting[0] !== undefined) {
      const { entry, sinceMs } = this.#waiting[0];
      const { stamped, proposal, admits } = entry;
      if (proposer.clock.nowMs() - sinceMs > waitMsMax && proposal && isBatch(proposal.held.payload)) {
        this.#finish(entry, withdrawn);
        shed(proposal);
        continue;
      }
      // The client of an entry that was cleared has had its answer.
      const admitsNow: Admits | undefined =
        admits && ((...growth) => this.#isFirst(entry) && admits(...growth));
      const payload = prepared(stamped, state, proposer, admitsNow, this.#tenure);
      if (payload instanceof Promise) this.#await(entry, payload);
      else this.#finish(entry, payload);
    }
  }

  #await(entry: QueuedEntry<Proposal>, preparing: Promise<Uint8Array | typeof withdrawn>): void {
    const { clock } = this.#parts.proposer;
    const beganMs = clock.nowMs();
    this.#isPreparing = true;
    preparing
      .then((payload) => {
        this.#isPreparing = false;
        this.#averageMs += (Math.min(clock.nowMs() - beganMs, sampleMsMax) - this.#averageMs) / 4;
        if (this.#isFirst(entry)) this.#finish(entry, payload);
        this.#advance();
      })
      .catch((error: unknown) =>
        // Only a bug gets here. Thrown from a timer, it fails the actor of the replica.
        clock.after(0, () => {
          throw error;
        }),
      );
  }

  #isFirst(entry: QueuedEntry<Proposal>): boolean {
    return this.#waiting[0]?.entry === entry;
  }

  #finish(entry: QueuedEntry<Proposal>, payload: Uint8Array | typeof withdrawn): void {
    const { proposer, append, wakeAgain } = this.#parts;
    this.#waiting.shift();
    this.bytes -= entry.stamped.length;
    if (entry.isWake) {
      this.#wakeTimer?.cancel();
      this.#wakeTimer = payload === withdrawn ? proposer.clock.after(wakeAgainMs, wakeAgain) : undefined;
    }
    if (payload !== withdrawn) append(payload, entry.proposal);
  }
}
