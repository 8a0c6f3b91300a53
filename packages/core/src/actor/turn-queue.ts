/**
 * The turns of a node: which actors have work, and when the thread is given back to timers and links.
 *
 * After the messages that have arrived together (`clock.defer`), one turn handles them up to its limits, and then sends
 * one frame to each peer that was written to.
 */
import type { Clock } from '../async/clock.ts';
import { newNeutralScope } from './async-scope.ts';
import { Queue } from './mailbox.ts';

/** The limits of one turn, after which timers and links get to run. */
export interface NodeLimits {
  /** Messages handled in one turn; default 1,024. */
  readonly messagesPerTurn?: number;
  /** Milliseconds after which a turn ends, within at most four handlers; default 10. */
  readonly turnMs?: number;
}

/** What a turn needs of an actor. */
export interface TurnTaker {
  isQueued: boolean;
  readonly hasWork: boolean;
  /** Handles one message or task. Returns whether there was one. */
  work(): boolean;
}

/** An actor handles at most this many messages in a row, so that the others do not wait long. */
const messagesInRowMax = 64;

/** Reading the clock costs a tenth of a small message, so it is skipped a few times after handlers that were this quick. */
const quickMs = 0.02;
const readsSkippedMax = 3;

const resolved = Promise.resolve();

export class TurnQueue {
  messagesHandled = 0;
  readonly #clock: Clock;
  readonly #limits: NodeLimits;
  readonly #flush: () => void;
  readonly #ready = new Queue<TurnTaker>();
  /** One serves all turns, because a standalone node gives each handler a context of its own. */
  readonly #scope = newNeutralScope();
  #isDue = false;
  #isStopped = false;
  #isYielding = false;
  #untilMs = 0;
  #messagesLeft = 0;
  #readAtMs = 0;
  #readsToSkip = 0;

  constructor(clock: Clock, limits: NodeLimits, flush: () => void) {
    this.#clock = clock;
    this.#limits = limits;
    this.#flush = flush;
  }

  add(actor: TurnTaker): void {
    if (actor.isQueued || this.#isStopped) return;
    actor.isQueued = true;
    this.#ready.push(actor);
    this.schedule();
  }

  schedule(): void {
    if (this.#isDue || this.#isStopped) return;
    this.#isDue = true;
    this.#clock.defer(this.#begin);
  }

  /**
   * Lets the pending promise reactions run before the next message. An async handler that waits for nothing then fails
   * or finishes before the next one begins, and its time counts towards the turn, as that of a plain handler does.
   */
  yieldToPromises(): void {
    this.#isYielding = true;
  }

  stop(): void {
    this.#isStopped = true;
  }

  readonly #begin = (): void => {
    const { messagesPerTurn = 1_024, turnMs = 10 } = this.#limits;
    this.#readAtMs = this.#clock.nowMs();
    this.#readsToSkip = 0;
    this.#untilMs = this.#readAtMs + turnMs;
    this.#messagesLeft = messagesPerTurn;
    // A turn that only sends runs no code of an actor.
    if (this.#ready.length === 0) this.#end();
    else this.#scope.runInAsyncScope(this.#work);
  };

  readonly #resume = (): void => {
    if (this.#hasTimeLeft()) this.#work();
    else this.#end();
  };

  readonly #work = (): void => {
    this.#isYielding = false;
    try {
      for (let actor = this.#next(); actor !== undefined; actor = this.#next()) {
        if (!this.#workOn(actor)) break;
      }
    } finally {
      if (this.#isYielding) void resolved.then(this.#resume);
      else this.#end();
    }
  };

  #next(): TurnTaker | undefined {
    return this.#isStopped ? undefined : this.#ready.shift();
  }

  /** @returns whether the turn continues at once */
  #workOn(actor: TurnTaker): boolean {
    let continues = true;
    for (let inRow = 0; continues && inRow < messagesInRowMax; inRow++) {
      if (!actor.work()) {
        actor.isQueued = false;
        return true;
      }
      this.messagesHandled++;
      this.#messagesLeft--;
      continues = !this.#isYielding && this.#hasTimeLeft();
    }
    actor.isQueued = actor.hasWork;
    if (actor.isQueued) this.#ready.push(actor);
    return continues;
  }

  #hasTimeLeft(): boolean {
    if (this.#messagesLeft <= 0) return false;
    if (this.#readsToSkip-- > 0) return true;
    const nowMs = this.#clock.nowMs();
    this.#readsToSkip = nowMs - this.#readAtMs < quickMs ? readsSkippedMax : 0;
    this.#readAtMs = nowMs;
    return nowMs <= this.#untilMs;
  }

  #end(): void {
    if (this.#isStopped) return;
    // It is cleared only now, so that what the actors have posted does not schedule a second, empty turn.
    this.#isDue = false;
    this.#flush();
    if (this.#ready.length > 0) this.schedule();
  }
}
