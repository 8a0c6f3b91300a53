/**
 * The orderly stop of one actor, whose mailbox accepts no more messages. It has three phases:
 *
 * 1. *Draining:* the actor handles the messages that it has accepted.
 * 2. *Awaiting callbacks:* the callbacks that run beside messages get a short time to end.
 * 3. *Stopping children:* the children stop, and the actor ends after the last one.
 *
 * The phase follows from the actor's work and is not stored, because the end of a child can start another callback.
 */
import type { Clock, Timer } from '../async/clock.ts';
import { inTime } from '../async/deadline.ts';
import type { Cleanup } from './cleanup.ts';
import type { Life } from './life.ts';

/** How long a stop waits for callbacks that run beside messages. One may be a loop that only `stopped` ends. */
const callbackGraceMs = 1_000;

export interface StopParts {
  readonly host: { readonly clock: Clock; readonly stopTimeoutMs: number };
  readonly cell: {
    readonly mailbox: { readonly depth: number };
    readonly children: ReadonlySet<{ stop(withinMs: number): void }>;
    readonly cleanup: Cleanup;
    end(reason: 'stopped', error: undefined): void;
  };
  readonly isSequential: boolean;
  /** Called at the deadline, and has to end the actor. */
  readonly cutOff: () => void;
  readonly warnOfCutOff: (handlers: number) => void;
}

export class Stop {
  /** Whether the actor has stopped itself, so that even the messages in its mailbox are not handled. */
  skipsLetters = false;
  readonly #parts: StopParts;
  #dueMs = Infinity;
  #deadline: Timer | undefined;
  #callbackGrace: Timer | undefined;
  #leftCallbacks: readonly unknown[] = [];
  #hasToldChildren = false;

  constructor(parts: StopParts) {
    this.#parts = parts;
  }

  get msLeft(): number {
    const { clock, stopTimeoutMs } = this.#parts.host;
    return Math.min(stopTimeoutMs, Math.max(0, this.#dueMs - clock.nowMs()));
  }

  /** Sets the deadline. Returns false if the stop has one that is no later. */
  limitTo(withinMs: number): boolean {
    const { clock } = this.#parts.host;
    const dueMs = clock.nowMs() + withinMs;
    if (dueMs >= this.#dueMs) return false;
    this.#dueMs = dueMs;
    this.#deadline?.cancel();
    this.#deadline = clock.after(withinMs, this.#parts.cutOff);
    return true;
  }

  /** Must be called whenever some work of the actor has ended. `life` is undefined between two lives. */
  advance(life: Life | undefined): void {
    if (this.#isDraining(life)) return;
    if (life !== undefined && life.inProgress.size > 0) this.#awaitCallbacks(life);
    else this.#stopChildren();
  }

  /** An actor that fails while it is draining is restarted, and then has other callbacks and children. */
  lifeEnded(): void {
    this.#hasToldChildren = false;
    this.#callbackGrace?.cancel();
    this.#callbackGrace = undefined;
  }

  /** The thread and a successor still wait for the callbacks that the stop has left running, after `stopped`. */
  actorEnded(): void {
    const { host, cell, warnOfCutOff } = this.#parts;
    this.#deadline?.cancel();
    const left = this.#leftCallbacks;
    if (left.length === 0) return;
    const settled = Promise.allSettled(left).then(() => {});
    cell.cleanup.waitFor(inTime(host.clock, this.msLeft, settled, () => warnOfCutOff(left.length)));
  }

  #isDraining(life: Life | undefined): boolean {
    if (this.#parts.cell.mailbox.depth > 0) return true;
    if (life === undefined) return false;
    // A factory that is running is work in progress too.
    if (life.behavior === undefined) return true;
    return this.#parts.isSequential ? life.inProgress.size > 0 : life.inProgress.hasLetters;
  }

  #awaitCallbacks(life: Life): void {
    this.#callbackGrace ??= this.#parts.host.clock.after(callbackGraceMs, () => {
      this.#leftCallbacks = life.inProgress.takeAll().map(({ promise }) => promise);
      this.advance(life);
    });
  }

  #stopChildren(): void {
    const { cell } = this.#parts;
    if (cell.children.size === 0) cell.end('stopped', undefined);
    else if (!this.#hasToldChildren) {
      this.#hasToldChildren = true;
      for (const child of [...cell.children]) child.stop(this.msLeft);
    }
  }
}
