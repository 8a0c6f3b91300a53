/** What the app and its actors did and saw in one run. The rules judge only this, never the runtime's own state. */
import type { Clock } from '@quorate/core';

/** The position of an event in the run. All threads of a simulation share one order. */
export type Moment = number;

export const never: Moment = Number.POSITIVE_INFINITY;

/** The outcome of a stream that its reader has left. Nothing else gives this code. */
export const leftCode = 'ERR_CONFLICT';

export interface Span {
  readonly from: Moment;
  until: Moment;
}

export interface Pool {
  readonly address: string;
  readonly concurrency: number;
  /** The call of `system.pool`. */
  readonly start: Span;
}

/** What a call of `spawn` or `pool` asked for. Its index in the journal is the actor's argument. */
export interface Plan {
  readonly parent?: Life;
  readonly pool?: Pool;
  readonly isSequential: boolean;
  readonly hasSmallMailbox: boolean;
  readonly escalates: boolean;
}

/** One call of a factory, and all that its behavior did. */
export interface Life extends Plan {
  /** The same after a restart. */
  readonly argument: unknown;
  readonly address: string;
  readonly node: string;
  readonly factory: Span;
  readonly children: Life[];
  /** Calls of `receive`, `signal` and timers. */
  readonly turns: Span[];
  /** Calls of `stopped`. */
  readonly closings: Span[];
  hasBehavior: boolean;
  /** When it first threw an error that counts as a failure. */
  failedAt: Moment;
  /** When it first called `context.stop`. */
  quitAt: Moment;
}

/** An error as its thrower or a caller saw it. */
export interface Failure {
  readonly code: string | undefined;
  readonly message: string;
}

export type Result = { readonly value: unknown } | Failure;

/** A call of `receive` that did not stash its message. */
export interface Handling extends Span {
  readonly life: Life;
  result?: Result;
  /** When its `abortSignal` fired. Undefined if it took none. */
  signalledAt?: Moment;
}

/** The numbered items of a stream. Its reply follows them as one more item. */
export interface Items {
  yielded: number;
  readonly read: number[];
}

export interface Message {
  /** Only this number is sent, alone or with an array that is filled with it. */
  readonly id: number;
  readonly kind: 'ask' | 'tell';
  readonly sender: Life | 'app';
  readonly to: string;
  readonly sentAt: Moment;
  /** Whether the ask has so much time that only a lost message or reply makes it expire. */
  readonly isPatient: boolean;
  readonly handlings: Handling[];
  /** The reasons of its dead letters. */
  readonly deadLetters: string[];
  /** When `receive` first got it. */
  arrivedAt: Moment;
  abortedAt: Moment;
  wasStashed: boolean;
  /** Set if the ask is a stream. */
  readonly items?: Items;
  outcome?: Result;
  settledAt: Moment;
}

export interface Watch {
  readonly watcher: Life;
  readonly target: string;
  readonly at: Moment;
  endedAt: Moment;
  end?: 'unwatched' | 'stopped' | 'failed' | 'node-down' | 'unreachable';
}

/** A call of `stopChild`, `stopActor`, `removeNode` or `system.stop`. */
export interface Stop extends Span {
  readonly caller: Life | 'app';
  /** An address, the name of a node, or `system`. */
  readonly target: string;
}

export class Journal {
  readonly plans: Plan[] = [];
  readonly lives: Life[] = [];
  readonly messages: Message[] = [];
  readonly watches: Watch[] = [];
  readonly stops: Stop[] = [];
  /** The `node-down` events of threads that were killed or have crashed. */
  readonly deaths: { readonly node: string; readonly at: Moment }[] = [];
  /** Events that nothing in the run has asked for. */
  readonly surprises: string[] = [];
  /** When all work had ended. `never` if the system was stopped in the middle of it. */
  calmAt = never;
  /** Whether some handlers take longer than `stopTimeoutMs`. */
  hasSlowHandlers = false;
  /** How often a pool has ended a thread. */
  interruptions = 0;
  /** Set before the first event. */
  clock!: Clock;
  readonly #timesMs: number[] = [];

  now(): Moment {
    return this.#timesMs.push(this.clock.nowMs()) - 1;
  }

  begin(): Span {
    return { from: this.now(), until: never };
  }

  msAt(moment: Moment): number {
    return this.#timesMs[moment] ?? never;
  }
}

export function failureOf(error: unknown): Failure {
  const { code, message } = error as Failure;
  return { code, message };
}
