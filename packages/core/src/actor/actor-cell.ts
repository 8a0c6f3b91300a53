/**
 * A cell holds one actor on its node, from spawn to end, through any number of restarts.
 *
 * A *life* is one incarnation of the actor: it lasts from a call of the factory to the next failure or the end. The
 * behavior, timers, stash and unanswered asks belong to a life and end with it. A late result of an earlier life is
 * recognized by its number and ignored. The mailbox belongs to the cell and survives restarts.
 */

import type { NodeId } from '../brand.ts';
import type { Timer } from '../clock.ts';
import { CodedError, type ErrorData, errorCodes, errorToData } from '../coded-error.ts';
import { assertNever, invariant } from '../invariant.ts';
import { type ActorContextHost, contextFor, type Letter, type LifeResources } from './actor-context.ts';
import { nobody } from './address.ts';
import type { ActorDefinition, Behavior, Signal, SpawnOptions } from './behavior.ts';
import { Mailbox } from './mailbox.ts';
import { judge } from './supervision.ts';

export type CellState = 'starting' | 'running' | 'backing-off' | 'stopped';

/** What a cell needs of its node. */
export interface CellHost extends ActorContextHost<Cell> {
  /** The cell has work; the node calls its `work` in the coming turn. */
  ready(cell: Cell): void;
  answer(letter: Letter, from: string, value: unknown): void;
  refuse(letter: Letter, from: string, error: ErrorData): void;
  lost(letter: Letter, to: string, reason: 'stopped' | 'invalid'): void;
  /** @internal The cell has failed and will be restarted. */
  restarting(cell: Cell, error: unknown): void;
  /** The cell has ended, and its name is free. */
  ended(cell: Cell, reason: 'stopped' | 'failed', error: unknown): void;
}

/** The message of a letter that marks the end of a guest's link. It keeps its place among the guest's letters. */
const departure = Symbol('departure');

export class Cell {
  readonly name: string;
  readonly definition: ActorDefinition;
  readonly options: SpawnOptions;
  readonly parent: Cell | undefined;
  readonly children = new Set<Cell>();
  readonly mailbox: Mailbox<Letter, () => void>;
  /** Senders that were told that this mailbox is full; cleared when it has room again. */
  readonly toldOverloaded = new Set<string>();
  readonly #host: CellHost;
  state: CellState = 'starting';
  restarts = 0;
  /** Whether the cell is in the queue of its node's turn. */
  isQueued = false;
  /** @internal Whether the actor has ended or has asked to stop. It is never started again. */
  isEnding = false;
  /** @internal Called when `isEnding` becomes true, which is before the reply to the current message is sent. */
  onEnding: (() => void) | undefined;
  #life = 0;
  #behavior: Behavior<unknown, unknown> | undefined;
  #resources: LifeResources | undefined;
  /** Asks whose answer is a promise that has not settled. */
  readonly #owed = new Set<Letter>();
  /** A sequential actor waits for its promise, so it handles nothing else. */
  #isBusy = false;
  /** The timers of a sequential actor that have fired and wait for their turn. */
  readonly #dueTimers: (() => unknown)[] = [];
  /** The messages that have waited for an async timer precede the next one, or a slow periodic timer would starve them. */
  #lettersBeforeTimers = 0;
  #failuresMs: number[] = [];
  #backOff: Timer | undefined;
  /** Resolves when the previous life has released its resources. */
  closed: Promise<void> = Promise.resolve();
  #settleStarted: { resolve(): void; reject(error: unknown): void } | undefined;
  /** Resolves when the factory has succeeded for the first time; rejects if the cell ends before. */
  readonly started: Promise<void>;

  constructor(
    host: CellHost,
    name: string,
    definition: ActorDefinition,
    options: SpawnOptions,
    parent: Cell | undefined,
  ) {
    this.#host = host;
    this.name = name;
    this.definition = definition;
    this.options = options;
    this.parent = parent;
    this.mailbox = new Mailbox(options.mailbox ?? {});
    this.started = new Promise((resolve, reject) => {
      this.#settleStarted = { resolve, reject };
    });
    // Avoids an unhandled rejection; a failure is also reported as an event.
    this.started.catch(() => {});
  }

  start(): void {
    const life = ++this.#life;
    this.state = 'starting';
    this.#resources = contextFor(this, this.#host);
    let made: Behavior<unknown, unknown> | Promise<Behavior<unknown, unknown>>;
    try {
      made = this.definition.factory(this.#resources.context);
    } catch (error) {
      this.#fail(error);
      return;
    }
    if (!isThenable(made)) {
      this.#run(made);
      return;
    }
    made.then(
      (behavior) => {
        if (life === this.#life) this.#run(behavior);
        else this.closed = this.#close(this.closed, [], behavior);
      },
      (error) => {
        if (life === this.#life) this.#fail(error);
      },
    );
  }

  /** Handles the next task or message. Returns whether there was one. */
  work(): boolean {
    if (this.state !== 'running' || this.#isBusy) return false;
    const task = this.mailbox.takeTask();
    if (task !== undefined) {
      this.#guard(task);
      return true;
    }
    const timer = this.#mayRunTimer ? this.#dueTimers.shift() : undefined;
    if (timer !== undefined) {
      this.#guard(timer);
      return true;
    }
    const letter = this.mailbox.take();
    if (letter === undefined) return false;
    if (this.#lettersBeforeTimers > 0) this.#lettersBeforeTimers--;
    if (this.toldOverloaded.size > 0 && this.mailbox.depth * 2 <= this.mailbox.capacity)
      this.toldOverloaded.clear();
    if (letter.message === departure) this.#guard(() => this.#behavior?.guestLeft?.(letter.fromNode));
    else this.#handle(letter);
    return true;
  }

  /** Whether `work` would handle something. */
  get hasWork(): boolean {
    return this.state === 'running' && !this.#isBusy && (!this.mailbox.isEmpty || this.#dueTimers.length > 0);
  }

  get #mayRunTimer(): boolean {
    return this.#dueTimers.length > 0 && (this.#lettersBeforeTimers === 0 || this.mailbox.isEmpty);
  }

  signal(signal: Signal): void {
    this.#enqueue(() => {
      // The link may have duplicated the signal, or the actor has stopped watching since.
      if (signal.type === 'terminated' && !this.#resources?.watched.delete(signal.address)) return;
      return this.#behavior?.signal?.(signal);
    });
  }

  /** Adds a letter to the mailbox. Returns the letter that is lost because it is full, if any. */
  offer(letter: Letter): Letter | undefined {
    const displaced = this.mailbox.offer(letter);
    if (displaced?.message !== departure) return displaced;
    // It was the oldest letter, so it is still in order as a task, which cannot be dropped.
    this.#enqueue(() => this.#behavior?.guestLeft?.(displaced.fromNode));
    return undefined;
  }

  /** The link to `guest` has closed. */
  guestLeft(guest: NodeId): void {
    for (const sender of this.toldOverloaded)
      if (sender.startsWith(`${guest}/`)) this.toldOverloaded.delete(sender);
    if (this.state === 'running' && this.#behavior?.guestLeft === undefined) return;
    this.mailbox.append({ fromNode: guest, fromName: nobody, ask: 0, message: departure });
    this.#host.ready(this);
  }

  /** Runs `task` once the actor is idle, and treats an error or a rejection as a failure of the actor. */
  perform(task: () => void): void {
    if (this.state === 'stopped') return;
    if (this.definition.options.turns === 'sequential') {
      this.#dueTimers.push(task);
      this.#host.ready(this);
    } else if (this.state === 'running') this.#guard(task);
    else this.#enqueue(task);
  }

  stash(): void {
    const resources = this.#resources;
    invariant(resources?.current !== undefined, 'stash() is for the message that receive is handling');
    if (resources.stashed.length >= this.mailbox.capacity) {
      throw new CodedError(
        'ERR_OVERLOADED',
        `${this.name}: the stash is full: ${this.mailbox.capacity} messages are stashed`,
      );
    }
    resources.stashed.push(resources.current);
    resources.current = undefined;
  }

  unstashAll(): void {
    const stashed = this.#resources?.stashed.splice(0) ?? [];
    this.mailbox.putBack(stashed);
    if (stashed.length > 0) this.#host.ready(this);
  }

  /** Ends the actor after the message that is being handled. */
  stopSoon(): void {
    this.#markEnding();
    this.#enqueue(() => this.end('stopped', undefined));
  }

  #markEnding(): void {
    if (this.isEnding) return;
    this.isEnding = true;
    this.onEnding?.();
  }

  /** Ends the actor now, with its children. */
  end(reason: 'stopped' | 'failed', error: unknown): void {
    if (this.state === 'stopped') return;
    this.#markEnding();
    const stopped = new CodedError('ERR_STOPPED', `actor ${this.name} has ${reason}`);
    this.#endLife(errorToData(error ?? stopped));
    this.state = 'stopped';
    this.#backOff?.cancel();
    for (let letter = this.mailbox.take(); letter !== undefined; letter = this.mailbox.take()) {
      if (letter.ask !== 0) this.#host.refuse(letter, this.name, errorToData(stopped));
      else if (letter.message !== departure) this.#host.lost(letter, this.name, 'stopped');
    }
    this.parent?.children.delete(this);
    this.#settleStarted?.reject(error ?? stopped);
    this.#host.ended(this, reason, error);
  }

  #run(behavior: Behavior<unknown, unknown>): void {
    if (typeof behavior?.receive !== 'function') {
      this.#fail(
        new CodedError(
          'ERR_MODULE_INVALID',
          `actor ${this.name}: its factory did not return a behavior (an object with a receive method)`,
        ),
      );
      return;
    }
    this.#behavior = behavior;
    this.state = 'running';
    this.#settleStarted?.resolve();
    if (this.hasWork) this.#host.ready(this);
  }

  #enqueue(task: () => unknown): void {
    if (this.state === 'stopped') return;
    const life = this.#life;
    this.mailbox.offerTask(() => (life === this.#life ? task() : undefined));
    this.#host.ready(this);
  }

  /** Supervises a callback other than `receive`. */
  #guard(task: () => unknown): void {
    const life = this.#life;
    try {
      const result = task();
      if (!isThenable(result)) return;
      const resolved = (): void => {
        this.#lettersBeforeTimers = this.mailbox.depth;
      };
      this.#await(life, result, resolved, (error) => this.#fail(error));
    } catch (error) {
      this.#fail(error);
    }
  }

  #handle(letter: Letter): void {
    const resources = this.#resources;
    const behavior = this.#behavior;
    if (resources === undefined || behavior === undefined) return;
    let { message } = letter;
    if (this.definition.options.accepts !== undefined) {
      try {
        message = this.definition.options.accepts(message, 'message');
      } catch (error) {
        if (letter.ask !== 0) this.#host.refuse(letter, this.name, errorToData(error, 'ERR_FRAME_INVALID'));
        else this.#host.lost(letter, this.name, 'invalid');
        return;
      }
    }
    const life = this.#life;
    resources.current = letter;
    let answer: unknown;
    try {
      const from = this.#host.refFrom(this.name, letter.fromNode, letter.fromName, letter.isFromGuest);
      answer = behavior.receive(message, from);
    } catch (error) {
      resources.current = undefined;
      if (life === this.#life) this.#threw(letter, error);
      else if (letter.ask !== 0) this.#host.refuse(letter, this.name, errorToData(error));
      return;
    }
    const wasStashed = resources.current === undefined;
    resources.current = undefined;
    if (isThenable(answer)) this.#answerLater(life, letter, answer);
    else if (letter.ask !== 0 && !wasStashed) this.#host.answer(letter, this.name, answer);
  }

  #answerLater(life: number, letter: Letter, answer: PromiseLike<unknown>): void {
    if (letter.ask !== 0) this.#owed.add(letter);
    this.#await(
      life,
      answer,
      (value) => {
        this.#owed.delete(letter);
        if (letter.ask !== 0) this.#host.answer(letter, this.name, value);
      },
      (error) => {
        this.#owed.delete(letter);
        this.#threw(letter, error);
      },
    );
  }

  #await(
    life: number,
    result: PromiseLike<unknown>,
    resolved: (value: unknown) => void,
    rejected: (error: unknown) => void,
  ): void {
    if (life === this.#life && this.definition.options.turns === 'sequential') this.#isBusy = true;
    const settled = (then: () => void): void => {
      if (life !== this.#life) return;
      this.#isBusy = false;
      then();
      if (this.hasWork) this.#host.ready(this);
    };
    result.then(
      (value) => settled(() => resolved(value)),
      (error) => settled(() => rejected(error)),
    );
  }

  /**
   * A coded error is the answer to an ask, and rejects the tell of a guest, which must not be able to fail an actor by
   * leaving out the ask. Any other error is a failure of the actor.
   */
  #threw(letter: Letter, error: unknown): void {
    if (letter.ask !== 0) this.#host.refuse(letter, this.name, errorToData(error));
    if (!isCoded(error) || (letter.ask === 0 && letter.isFromGuest !== true)) this.#fail(error);
    else if (letter.ask === 0) this.#host.lost(letter, this.name, 'invalid');
  }

  #fail(error: unknown): void {
    if (this.state === 'stopped') return;
    const { clock, log } = this.#host;
    this.#endLife(errorToData(error));
    const nowMs = clock.nowMs();
    const policy = this.options.restart;
    this.#failuresMs.push(nowMs);
    const judged = judge(this.#failuresMs, nowMs, policy);
    const verdict = this.isEnding && judged.type === 'restart' ? ({ type: 'stop' } as const) : judged;
    log.warn(`actor ${this.name} failed`, { error: errorToData(error), verdict: verdict.type });
    switch (verdict.type) {
      case 'restart':
        this.#failuresMs = this.#failuresMs.slice(-((policy?.max ?? 0) + 1));
        this.state = 'backing-off';
        this.#backOff = clock.after(verdict.afterMs, () => void this.#restart());
        this.#host.restarting(this, error);
        break;
      case 'stop':
        this.end('failed', error);
        break;
      case 'escalate': {
        const { parent } = this;
        this.end('failed', error);
        parent?.fail(error);
        break;
      }
      default:
        assertNever(verdict, 'verdict');
    }
  }

  /** Called when a child has failed and escalates. */
  fail(error: unknown): void {
    this.#fail(error);
  }

  async #restart(): Promise<void> {
    const life = this.#life;
    await this.closed;
    if (life !== this.#life || this.state !== 'backing-off') return;
    this.restarts++;
    this.start();
  }

  /** Ends the current life: its children, timers, watches and unanswered asks, and then the behavior. */
  #endLife(owed: ErrorData): void {
    this.#life++;
    const behavior = this.#behavior;
    this.#behavior = undefined;
    this.#isBusy = false;
    this.#dueTimers.length = 0;
    const children = [...this.children];
    for (const child of children) child.end('stopped', undefined);
    this.mailbox.putBack(this.#resources?.stashed ?? []);
    this.#resources?.release();
    this.#resources = undefined;
    for (const letter of this.#owed) this.#host.refuse(letter, this.name, owed);
    this.#owed.clear();
    this.closed = this.#close(this.closed, children, behavior);
  }

  /** Calls `stopped` after the earlier lives and the children have released their resources. Never rejects. */
  async #close(
    before: Promise<void>,
    children: readonly Cell[],
    behavior: Behavior<unknown, unknown> | undefined,
  ): Promise<void> {
    await Promise.all([before, ...children.map((child) => child.closed)]);
    try {
      await behavior?.stopped?.();
    } catch (error) {
      this.#host.log.error(`actor ${this.name}: stopped() failed`, { error: errorToData(error) });
    }
  }
}

function isThenable<T>(value: T | PromiseLike<T>): value is PromiseLike<T> & Promise<T> {
  return typeof value === 'object' && value !== null && typeof (value as PromiseLike<T>).then === 'function';
}

/** Whether `error` has one of our codes. It may come from another copy of the class. */
function isCoded(error: unknown): boolean {
  return error instanceof Error && Object.hasOwn(errorCodes, String((error as { code?: unknown }).code));
}
