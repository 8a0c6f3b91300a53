/**
 * The proposer's side of wall time (`state/wall-time.ts`): it stamps entries, and proposes one of its own when something is
 * due. Until then it only looks at its clock, so a deadline that is far away costs no entry and no message.
 */
import type { Clock, Timer } from '@quorate/core';
import { decodePayload, isBatch, isOpen, type WallStamp } from '../../format/payload.ts';
import { silentInstancesMessage, unknownDateMessage } from '../../format/recognized-texts.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { WallReading, WallSource } from './clock-comparison.ts';
import type { LogTime } from './log-time.ts';

export interface WallClockParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after' | 'defer'>;
  readonly state: Pick<ReplicatedState, 'wallTime' | 'wakes' | 'effects'>;
  readonly source: WallSource;
  readonly logTime: Pick<LogTime, 'confirms' | 'isBlank' | 'stampMs'>;
  /** What is committed and not yet applied. */
  readonly backlog: { readonly waitingForMs: number };
  readonly mayWake: () => boolean;
  /** Proposes an entry without commands. */
  readonly wake: () => void;
  /** Takes up the commands that were held. */
  readonly release: () => void;
  /** How long it leaves work that it has seen to be due to another proposer. */
  readonly standByMs?: () => number;
}

/** A timer follows the monotonic clock, so it would miss that the wall clock was set or the machine was suspended. */
const lookEveryMs = 500;
/** Deadlines that lie closer together share an entry. */
const wakeApartMs = 25;
/** An entry that has not been applied by then is proposed again. */
const wakeAgainMs = 200;
/** After this long without a comparison of the clocks, only the commands that need the date go on waiting. */
const holdMsMax = 2_000;
const holdStepMs = 5;
/** A deadline that may be late by no more than this is better than a rejected write. */
const lateMsMax = 60_000;

export class WallClock {
  readonly #parts: WallClockParts;
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #firedAtMs = Number.NEGATIVE_INFINITY;
  /** The count of the state when it was last seen to change, and the time of that. */
  #wakes = 0;
  #wokenAtMs = Number.NEGATIVE_INFINITY;
  /** The time that the state last asked for, and when it last asked for an earlier one than before. */
  #wakeAtMs = Number.POSITIVE_INFINITY;
  #seenAtMs = Number.NEGATIVE_INFINITY;
  /** When the entry that is in flight was proposed. */
  #proposedAtMs = Number.NEGATIVE_INFINITY;
  /** The same, but it stays when an entry is applied, which may have been an earlier one. */
  #lastProposedAtMs = Number.NEGATIVE_INFINITY;
  #isReadWaiting = false;
  /** Set while commands are held. */
  #hold: Timer | undefined;
  #heldSinceMs: number | undefined;
  #isStopped = false;

  constructor(parts: WallClockParts) {
    this.#parts = parts;
  }

  /** Undefined for a state machine without wall time. */
  stamp(): WallStamp | undefined {
    if (this.#parts.state.wallTime === undefined) return undefined;
    const reading = this.#parts.source.read(true);
    const ms = this.#isDoubtful(reading) ? this.#parts.logTime.stampMs() : reading.ms;
    return { ms: Math.max(0, ms), isAgreed: reading.verdict === 'agreed' };
  }

  /** Whether the payload must stay out of the log for now, because it would store a date that may be a minority's. */
  lacksDateFor(payload: Uint8Array): boolean {
    if (!(isBatch(payload) || isOpen(payload))) return false;
    const { state, source, logTime } = this.#parts;
    const reading = source.read(true);
    if (!this.#isDoubtful(reading)) return false;
    if (logTime.isBlank && reading.reachedMs === undefined) return true;
    const { wallTime } = state;
    if (wallTime === undefined) return false;
    try {
      const batch = decodePayload(payload);
      return batch.type === 'batch' && batch.commands.some((command) => wallTime.needsDate(command));
    } catch {
      // A malformed command gets its own error when it is applied.
      return false;
    }
  }

  /** What to tell the sender of a payload for which {@link lacksDateFor} holds. */
  get dateRefusal(): string {
    return this.#parts.source.lacksOnlyAnswers?.() === true ? silentInstancesMessage : unknownDateMessage;
  }

  /**
   * Whether a command has to wait for a moment. After a start, or after the clock was set, its entry would have no agreed
   * time yet, so the command would see a wrong date, or keys that have expired.
   * @param seesTime false for a payload that does not use the time, which waits only to keep its place in the order
   */
  holdsCommands(seesTime: boolean): boolean {
    if (this.#hold !== undefined) return true;
    if (!seesTime) return false;
    const { clock, state, source, logTime, release } = this.#parts;
    const reading = source.read(true);
    if (reading.verdict !== 'pending' || (state.wallTime === undefined && logTime.confirms(reading))) {
      this.#heldSinceMs = undefined;
      return false;
    }
    this.#heldSinceMs ??= clock.nowMs();
    if (clock.nowMs() - this.#heldSinceMs > holdMsMax) return false;
    this.#hold = clock.after(holdStepMs, () => {
      this.#hold = undefined;
      release();
    });
    return true;
  }

  /**
   * Whether a read has to wait for another entry, because its answer had ceased to be true when it was first served. The
   * entry is then proposed without delay.
   * @param servedAtMs by the monotonic clock
   */
  outdates(validUntilMs: number, servedAtMs: number): boolean {
    if (validUntilMs === Number.POSITIVE_INFINITY) return false;
    const { clock, source } = this.#parts;
    const { ms, verdict } = source.read(true);
    if (verdict === 'disputed' || ms - (clock.nowMs() - servedAtMs) < validUntilMs) return false;
    this.#isReadWaiting = true;
    this.review();
    return true;
  }

  /** Sets the timer for the next entry. To be called when the state or the role has changed. */
  review(): void {
    const { clock, state } = this.#parts;
    const atMs = this.#nextEntryAtMs();
    if (atMs === Number.POSITIVE_INFINITY) return;
    const nowMs = clock.nowMs();
    const timerAtMs = Math.min(atMs, nowMs + lookEveryMs);
    if (Math.max(timerAtMs, nowMs) >= this.#timerAtMs - 1) return;
    this.#timer?.cancel();
    this.#timerAtMs = timerAtMs;
    // A timer would add a millisecond to every message between actors. It is still needed if the clock has not advanced,
    // or an endless exchange would stop simulated time.
    if (atMs <= nowMs && nowMs > this.#firedAtMs && state.effects) clock.defer(() => this.#timerFired());
    else this.#timer = clock.after(Math.max(1, timerAtMs - nowMs), () => this.#timerFired());
  }

  stop(): void {
    this.#isStopped = true;
    this.#hold?.cancel();
    this.#timer?.cancel();
  }

  /**
   * The latest clock of a majority is not behind. It is not far ahead either if the log confirms it, or if the other clocks
   * of that majority are close to it.
   */
  #isDoubtful(reading: WallReading): boolean {
    if (reading.mayBeOutvoted !== true) return false;
    if (reading.reachedMs === undefined) return true;
    return reading.ms - reading.reachedMs > lateMsMax && !this.#parts.logTime.confirms(reading);
  }

  #timerFired(): void {
    const { clock, wake } = this.#parts;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    this.#firedAtMs = clock.nowMs();
    if (this.#nextEntryAtMs() <= clock.nowMs()) {
      this.#proposedAtMs = clock.nowMs();
      this.#lastProposedAtMs = this.#proposedAtMs;
      this.#isReadWaiting = false;
      wake();
    }
    this.review();
  }

  /** By the monotonic clock; infinite if this replica cannot propose, or nothing will become due. */
  #nextEntryAtMs(): number {
    const { clock, state, source, backlog, mayWake, standByMs } = this.#parts;
    const wakeAtMs = state.wallTime?.wakeAtMs() ?? Number.POSITIVE_INFINITY;
    if (standByMs !== undefined && wakeAtMs < this.#wakeAtMs) this.#seenAtMs = clock.nowMs();
    this.#wakeAtMs = wakeAtMs;
    const isNeeded = wakeAtMs !== Number.POSITIVE_INFINITY && !this.#isStopped;
    if (!isNeeded || !mayWake()) return Number.POSITIVE_INFINITY;
    const nowMs = clock.nowMs();
    if (state.wakes !== this.#wakes) {
      this.#wakes = state.wakes;
      this.#wokenAtMs = nowMs;
      this.#proposedAtMs = Number.NEGATIVE_INFINITY;
    }
    // Each stall adds entries, and each one that is applied would cause the next. During a long sweep they would pile up
    // until all commands are rejected, so they become rarer as the backlog grows.
    const spacedMs = this.#lastProposedAtMs + backlog.waitingForMs / 2;
    const earliestMs = Math.max(this.#proposedAtMs + wakeAgainMs, spacedMs);
    const { ms, verdict } = source.read(false);
    if (this.#isReadWaiting) return verdict === 'pending' ? nowMs + holdStepMs : earliestMs;
    if (verdict !== 'agreed' && wakeAtMs > 0) {
      // The comparison has to go on while something may be due, or it would never show that a clock was corrected.
      if (ms >= wakeAtMs) source.read(true);
      return nowMs + (verdict === 'pending' ? wakeApartMs : lookEveryMs);
    }
    // The state learns only from an entry that the clocks were set back.
    if (wakeAtMs > 0 && state.wallTime?.isSetBackBy(ms))
      return Math.max(earliestMs, this.#wokenAtMs + wakeAgainMs);
    const dueAtMs = Math.max(
      nowMs + wakeAtMs - ms,
      this.#wokenAtMs + (wakeAtMs === 0 ? 0 : wakeApartMs),
      this.#seenAtMs,
    );
    return Math.max(earliestMs, dueAtMs + (standByMs?.() ?? 0));
  }
}
