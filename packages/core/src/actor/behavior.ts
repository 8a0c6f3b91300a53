/**
 * What an actor is made of, for those who write one.
 *
 * An actor is a factory that takes a context and returns a behaviour. Its state lives in the factory's closure, so a
 * restart, which calls the factory again, begins with fresh state.
 */

import type { NodeId } from '../brand.ts';
import type { Clock, Timer } from '../clock.ts';
import type { SignsOfLife } from '../link/link.ts';
import type { Log } from '../log.ts';
import type { Random } from '../random.ts';
import type { Schema } from '../wire/schema.ts';
import type { ActorRef } from './actor-ref.ts';
import type { Address } from './address.ts';
import type { OverflowPolicy } from './mailbox.ts';
import type { RestartPolicy } from './supervision.ts';

/** A message from the system. Signals are handled before messages, and no mailbox limit drops them. */
export type Signal =
  | {
      readonly type: 'terminated';
      /** The actor that was watched; it is watched no more. */
      readonly address: Address;
      /**
       * `stopped`: on purpose. `failed`: more often than its restarts allow. `node-down`: the thread of its node has
       * certainly ended. `unreachable`: the link to its node is gone, and the actor may still run.
       */
      readonly reason: 'stopped' | 'failed' | 'node-down' | 'unreachable';
      /** With `node-down`: the incarnation of the node that ended (0 for the first, one more with every restart). */
      readonly incarnation?: number;
    }
  /** The actor at `address` refused a message because its mailbox is full. Sent once until it has room again. */
  | { readonly type: 'overloaded'; readonly address: Address };

/** What an actor does between two starts. It handles one message at a time; nothing is called after `stopped`. */
export interface Behavior<M, R> {
  /**
   * Handles one message; what it returns answers an ask. Messages are handled in order of arrival.
   *
   * A promise is an answer that comes later. It does not hold up the mailbox (see `turns` in
   * {@link ActorOptions}): after an `await`, look at the state again.
   *
   * A `CodedError` thrown at an ask is an answer, and the actor lives on. Whatever else is thrown is a
   * failure of the actor, and supervision decides.
   */
  receive(message: M, from: ActorRef): R | Promise<R>;
  /** Handles signals; without it they are ignored. */
  signal?(signal: Signal): void;
  /** Called once when the actor stops or before it restarts, to release what it holds. */
  stopped?(): void | Promise<void>;
}

/** Timers that end with this life of the actor. Their callbacks never interrupt a message that is being handled. */
export interface ActorTimers {
  after(delayMs: number, run: () => void): Timer;
  /** Calls `run` every `periodMs` (> 0), first after one period. Missed calls are not made up for. */
  every(periodMs: number, run: () => void): Timer;
}

/** What an actor is given at each start. It is valid until the next failure or stop. */
export interface ActorContext {
  readonly self: ActorRef;
  readonly node: NodeId;
  /** What was given as `argument` to `spawn`. */
  readonly argument: unknown;
  /**
   * Starts a light actor on this node. It is a child: it stops when this actor stops or restarts.
   * @throws CodedError `ERR_OPTION_INVALID` if the name is not allowed or taken
   */
  spawn<M, R>(name: string, definition: ActorDefinition<M, R>, options?: SpawnOptions): ActorRef<M, R>;
  /** Asks for a `terminated` signal when that actor ends. Watching twice is watching once. */
  watch(ref: ActorRef): void;
  unwatch(ref: ActorRef): void;
  /**
   * The incarnation of `peer` that the link leads to; undefined without a link, and for this node. A signal may be
   * handled after messages of the next incarnation, so compare its own `incarnation` with this one to see whether it is
   * out of date.
   */
  incarnationOf(peer: NodeId): number | undefined;
  /** The signs of life between this node and `peer`; undefined without a link, or if the link has none. */
  signsOfLife(peer: NodeId): SignsOfLife | undefined;
  readonly timers: ActorTimers;
  /** How many messages wait in this actor's mailbox. */
  mailboxDepth(): number;
  readonly log: Log;
  readonly clock: Clock;
  /** Random numbers of this actor, determined by the node's seed and the actor's name. */
  readonly random: Random;
  /**
   * Sets the present message aside until {@link unstashAll}. Allowed only inside `receive`, before any await.
   * @throws CodedError `ERR_OVERLOADED` beyond the mailbox's capacity
   */
  stash(): void;
  /** Puts the stashed messages back at the head of the mailbox, oldest first. */
  unstashAll(): void;
  /** Ends this actor after the message that is being handled. */
  stop(): void;
  /** A reference to the actor at `node/name`, for this actor to send through. */
  actor<M = unknown, R = unknown>(address: Address): ActorRef<M, R>;
}

/** Options of all actors of a definition. */
export interface ActorOptions<M> {
  /** Checks every message; `receive` gets what the schema returns. */
  readonly accepts?: Schema<M>;
  /**
   * `interleaved` (default): a promise returned by `receive` does not hold up the next message.
   * `sequential`: the next message, signal or timer waits until it has settled.
   */
  readonly turns?: 'interleaved' | 'sequential';
}

/** Options of one actor. */
export interface SpawnOptions {
  /** Handed to the actor as `context.argument`; to another thread it goes by structured clone. */
  readonly argument?: unknown;
  readonly mailbox?: {
    /** How many messages may wait; 1 or more, default 10,000. Signals do not count. */
    readonly capacity?: number;
    /** What happens to a message beyond the capacity; default `reject`. */
    readonly overflow?: OverflowPolicy;
  };
  /** Without it, the first failure ends the actor. */
  readonly restart?: RestartPolicy;
}

/** Starts an actor. An error that it throws counts as a failure of the actor. */
export type ActorFactory<M, R> = (context: ActorContext) => Behavior<M, R> | Promise<Behavior<M, R>>;

const definitionMark = Symbol.for('quorate.actor-definition');

/** An actor definition, as a module exports it. Made by {@link defineActor} only. */
export interface ActorDefinition<M = unknown, R = unknown> {
  readonly [definitionMark]: true;
  readonly factory: ActorFactory<M, R>;
  readonly options: ActorOptions<M>;
}

/** Defines an actor. `factory` runs at every start; earlier messages wait until its promise resolves. */
export function defineActor<M, R = void>(
  factory: ActorFactory<M, R>,
  options: ActorOptions<M> = {},
): ActorDefinition<M, R> {
  return { [definitionMark]: true, factory, options };
}

/** Whether `value`, perhaps from another copy of this module, was made by {@link defineActor}. */
export function isActorDefinition(value: unknown): value is ActorDefinition {
  return typeof value === 'object' && value !== null && (value as ActorDefinition)[definitionMark] === true;
}
