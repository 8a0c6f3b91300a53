/**
 * What a member of a pool does differently from other actors: it returns the messages that it cannot take now, and it
 * finishes its other messages before it restarts for a bad one.
 */

import type { Clock, Timer } from '../async/clock.ts';
import type { NodeId } from '../brand.ts';
import type { ErrorData } from '../errors/coded-error.ts';
import type { QueuedMessage } from './actor-context.ts';
import type { AskExchange } from './ask-exchange.ts';
import type { Mailbox } from './mailbox.ts';
import type { RestartPolicy } from './supervision.ts';

/** Whether a member is started with its pool, again with its node, or as the sole actor of a thread that its pool owns. */
export type Membership = 'founding' | 'returning' | 'sole';

/** It rides out an outage of about a minute. Bad messages do not count towards it. */
export const memberPolicy: RestartPolicy = { max: 60, withinMs: 10_000 };

interface PoolMemberParts {
  readonly host: {
    readonly clock: Clock;
    readonly stopTimeoutMs: number;
    readonly exchange: AskExchange;
    refuse(letter: QueuedMessage, from: string, error: ErrorData): void;
  };
  readonly cell: {
    readonly name: string;
    readonly options: { readonly restart?: RestartPolicy };
    readonly mailbox: Mailbox<QueuedMessage, () => void>;
    readonly isEnding: boolean;
  };
  readonly restartDueMs: () => number;
  /** Fails the actor. `isOfPool` says whether a message of the pool has caused that. */
  readonly fail: (error: unknown, isOfPool: boolean) => void;
}

interface PendingFailure {
  readonly error: unknown;
  readonly isOfPool: boolean;
  readonly deadline: Timer;
}

export class PoolMember {
  /** Whether {@link memberPolicy} applies, because the pool has no policy of its own. */
  readonly hasDefaultPolicy: boolean;
  readonly isSole: boolean;
  /** Whether an error of the factory ends it at once, because the app waits for its first start or replaces its thread. */
  isFounding: boolean;
  /** Set while it takes no more messages because one has thrown, and finishes the others. */
  pendingFailure: PendingFailure | undefined;
  readonly #parts: PoolMemberParts;
  readonly #hasPool: boolean;
  /** The node of its pool, if that was told to leave this member alone. */
  #pausedPool: NodeId | undefined;

  /** @param membership undefined for an actor that only gets a pool's message because it has taken a member's name */
  constructor(parts: PoolMemberParts, membership: Membership | undefined) {
    this.#parts = parts;
    this.#hasPool = membership !== undefined;
    this.hasDefaultPolicy = this.#hasPool && parts.cell.options.restart === undefined;
    this.isFounding = this.hasDefaultPolicy && membership === 'founding';
    this.isSole = membership === 'sole';
  }

  /** Must be called whenever the factory is about to run. */
  starting(): void {
    if (this.isSole) this.isFounding = true;
  }

  /** Must be called whenever the factory has succeeded. */
  started(): void {
    const { host, cell } = this.#parts;
    this.isFounding = false;
    if (this.#pausedPool !== undefined)
      host.exchange.reportReady({ node: this.#pausedPool, name: cell.name });
    this.#pausedPool = undefined;
  }

  /** Another member may take the message, and the pool leaves this one alone until it is ready or its restart is due. */
  giveBack(letter: QueuedMessage): void {
    const { host, cell, restartDueMs } = this.#parts;
    this.#pausedPool = letter.fromNode;
    const details =
      this.pendingFailure !== undefined
        ? { backInMs: host.stopTimeoutMs, isFinishing: true }
        : { backInMs: Math.max(0, restartDueMs() - host.clock.nowMs()) };
    host.refuse(letter, cell.name, {
      code: 'ERR_DEAD_LETTER',
      message: `actor ${cell.name} is restarting`,
      details,
    });
  }

  giveAllBack(): void {
    const { cell } = this.#parts;
    // A member that is stopping has to handle them itself, because its pool may be stopping too.
    if (!this.#hasPool || cell.isEnding) return;
    for (const letter of cell.mailbox.takeAll(({ pooled }) => pooled !== undefined)) this.giveBack(letter);
  }

  /** Postpones a failure until {@link failNow}, for at most `stopTimeoutMs`. */
  failLater(error: unknown, isOfPool: boolean): void {
    const { clock, stopTimeoutMs } = this.#parts.host;
    this.pendingFailure = { error, isOfPool, deadline: clock.after(stopTimeoutMs, () => this.failNow()) };
    this.giveAllBack();
  }

  failNow(): void {
    const failure = this.takeFailure();
    if (failure !== undefined) this.#parts.fail(failure.error, failure.isOfPool);
  }

  /** Must be called when a life ends, because a pending failure belongs to it. */
  takeFailure(): PendingFailure | undefined {
    const failure = this.pendingFailure;
    this.pendingFailure = undefined;
    failure?.deadline.cancel();
    return failure;
  }
}
