/** The handler threads of one node. All groups share one thread, and more start only while slow handlers hold it. */
import { type Clock, type Log, messageOf, type Timer } from '@quorate/core';
import {
  describeChange,
  type FromHandlerThread,
  type HandlerThread,
  type HandlerThreadEvents,
  handlerServerOf,
  noTask,
  slowHandlerMs,
} from './handler-thread.ts';
import { Watchdog } from './watchdog.ts';

/** One request and its answer. It ends with the last piece or with `failed`. */
export interface Exchange {
  readonly request: unknown;
  received(piece: unknown, isLast: boolean): void;
  /** Answers `HandlerLink.ask`, also for a task that is slow. A real thread can wait for a promise. It must not fail. */
  answer(question: unknown): unknown;
  /** This task keeps running, but other requests no longer wait for its thread. */
  slowed(task: number, handler: number): void;
  /**
   * @param task the one in which the thread has ended, or `noTask`
   * @param reason undefined if the handler has exceeded its time
   */
  failed(task: number, handler: number, reason: string | undefined): void;
}

/** The pool as the groups of one module use it. */
export interface HandlerThreads {
  /** Loads the module now, because a request is likely. */
  warm(): void;
  /** Like `warm`, for a replica that leads or is likely to. @param onEnd is called once, and only if `isLoading` is set now */
  loadAhead(onEnd?: () => void): void;
  /** Whether a request would have to wait until a thread has loaded the module. */
  isLoading(): boolean;
  run(exchange: Exchange): void;
  /** Whether a handler that is known to be slow may begin. If it would take the last thread, a spare one starts. */
  admitsSlow(): boolean;
}

/** By the definition that a node has loaded. */
export const handlerThreads = new WeakMap<object, HandlerThreads>();

const threadsMax = 6;
/** A handler is allowed a second. The rest is for a busy machine. */
const interruptAfterMs = 1_200;
/**
 * For a thread that hangs outside a handler: in an import, or in a callback that a handler has left behind. It also ends
 * a handler that spends nearly all of its time waiting for answers.
 */
const silentMsMax = 30_000;
/** A follower needs its thread only after a failover, so it does not compete with the start of the cluster. */
const warmAfterMs = 5_000;
const startAgainMs = 1_000;
const spareKeptMs = 60_000;

interface Module {
  readonly number: number;
  readonly url: string;
  readonly outline: string;
  /** The same in all threads that are ready. */
  sourceHash?: string | undefined;
  hasWarnedOfChange?: boolean;
  /** Set for a while after a thread could not start or load it. */
  failure?: string | undefined;
}

interface Member {
  readonly thread: HandlerThread;
  readonly watchdog: Watchdog;
  /** Node remembers a failed import, so only another thread can retry it. */
  readonly modules: Map<Module, 'loading' | 'ready' | 'failed'>;
  exchange: Exchange | undefined;
  /** Whether the exchange is in a slow handler. */
  isHeld: boolean;
}

export class HandlerPool {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #startThread: (events: HandlerThreadEvents) => HandlerThread;
  readonly #modules: Module[] = [];
  /** The oldest first, whose code is the most optimized. */
  #members: Member[] = [];
  readonly #waiting = new Map<Exchange, Module>();
  readonly #loadListeners = new Map<() => void, Module>();
  #trimTimer: Timer | undefined;

  constructor(
    { clock, log }: { clock: Clock; log: Log },
    startThread: (events: HandlerThreadEvents) => HandlerThread,
  ) {
    this.#clock = clock;
    this.#log = log;
    this.#startThread = startThread;
  }

  /** Starts the first thread before any module is known, with the library that they import. It ends if none is added soon. */
  startAhead(library: string): void {
    try {
      const member = this.#start();
      member.thread.post(['preload', library]);
      this.#clock.after(warmAfterMs, () => {
        if (this.#modules.length === 0) this.#remove(member);
      });
    } catch {
      // The first module that needs a thread tries again, and reports the failure.
    }
  }

  /** Enters the definition in `handlerThreads`, unless it has no handlers for a thread. */
  add(url: string, definition: object): void {
    const server = handlerThreads.has(definition) ? undefined : handlerServerOf(definition);
    if (server === undefined) return;
    const module = { number: this.#modules.length, url, outline: server.outline };
    const warm = (): void => this.#provide(module, 1);
    this.#modules.push(module);
    this.#clock.after(warmAfterMs, warm);
    handlerThreads.set(definition, {
      warm,
      loadAhead: (onEnd) => {
        warm();
        if (onEnd !== undefined && this.#isLoading(module)) this.#loadListeners.set(onEnd, module);
      },
      isLoading: () => this.#isLoading(module),
      run: (exchange) => {
        this.#waiting.set(exchange, module);
        this.#dispatch();
      },
      admitsSlow: () => {
        if (!this.#members.some(({ isHeld }) => isHeld)) return true;
        this.#provide(module, 2);
        return this.#members.filter((one) => !one.isHeld && isReady(one, module)).length >= 2;
      },
    });
  }

  #isLoading(module: Module): boolean {
    return (
      this.#members.some((one) => one.modules.get(module) === 'loading') &&
      !this.#members.some((one) => !one.isHeld && isReady(one, module))
    );
  }

  #tellLoadListeners(): void {
    for (const [listener, module] of this.#loadListeners) {
      if (this.#isLoading(module)) continue;
      this.#loadListeners.delete(listener);
      listener();
    }
  }

  #dispatch(): void {
    for (const [exchange, module] of this.#waiting) {
      const free = this.#members.find((one) => one.exchange === undefined && isReady(one, module));
      if (free !== undefined) {
        this.#waiting.delete(exchange);
        free.exchange = exchange;
        free.thread.post(['run', module.number, exchange.request]);
        free.watchdog.watch();
        continue;
      }
      this.#provide(module, 1);
      if (module.failure === undefined || this.#members.some((one) => isReady(one, module))) continue;
      this.#waiting.delete(exchange);
      exchange.failed(noTask, 0, module.failure);
    }
  }

  /** Works towards `count` threads that have the module and are not held. */
  #provide(module: Module, count: number): void {
    if (module.failure !== undefined) return;
    const usable = this.#members.filter((one) => !one.isHeld && one.modules.get(module) !== 'failed');
    try {
      if (usable.length < count && this.#members.length < threadsMax) usable.push(this.#start());
    } catch (error) {
      this.#noteFailure(module, messageOf(error));
    }
    for (const member of usable) {
      if (member.modules.has(module)) continue;
      member.modules.set(module, 'loading');
      member.thread.post(['load', module.number, module.url, module.outline]);
      if (member.exchange === undefined) member.watchdog.watch();
    }
  }

  #start(): Member {
    const thread = this.#startThread({
      received: (message) => this.#received(member, message),
      exited: (reason) => {
        watchdog.read();
        this.#end(member, reason);
      },
    });
    const watchdog = new Watchdog(this.#clock, thread.progress, () => this.#check(member));
    const member: Member = { thread, watchdog, modules: new Map(), exchange: undefined, isHeld: false };
    this.#members.push(member);
    return member;
  }

  #received(member: Member, message: FromHandlerThread): void {
    if (!this.#members.includes(member)) return;
    const { exchange } = member;
    switch (message[0]) {
      case 'uncaught':
        return this.#log.error('uncaught exception or unhandled promise rejection', { error: message[1] });
      case 'loaded': {
        const module = this.#modules[message[1]] as Module;
        return this.#loaded(member, module, message[2] ?? this.#adopt(module, message[3]));
      }
      case 'question': {
        const answer = exchange?.answer(message[1]);
        if (!(answer instanceof Promise)) return member.thread.answer(answer);
        return void answer.then((value) => member.thread.answer(value));
      }
      case 'piece':
        return exchange?.received(message[1], false);
      case 'last':
        member.exchange = undefined;
        member.isHeld = false;
        if (this.#waiting.size > 0) this.#dispatch();
        return exchange?.received(message[1], true);
    }
  }

  /**
   * Calls must not alternate between two releases, so changed code runs only if no thread has the former code.
   * @returns why the thread that has loaded it cannot be used
   */
  #adopt(module: Module, sourceHash: string | undefined): string | undefined {
    if (sourceHash !== (module.sourceHash ?? sourceHash)) {
      if (!module.hasWarnedOfChange) this.#log.warn(describeChange(module.url));
      module.hasWarnedOfChange = true;
      if (this.#members.some((one) => isReady(one, module))) return describeChange(module.url);
    }
    module.sourceHash = sourceHash;
    return undefined;
  }

  #loaded(member: Member, module: Module, failure: string | undefined): void {
    member.modules.set(module, failure === undefined ? 'ready' : 'failed');
    if (failure !== undefined) this.#noteFailure(module, failure);
    if ([...member.modules.values()].includes('failed') && this.#isSpare(member)) this.#remove(member);
    this.#dispatch();
    this.#tellLoadListeners();
  }

  /** @returns whether the thread is still at work */
  #check(member: Member): boolean {
    if (!this.#members.includes(member) || !isAtWork(member)) return false;
    const { task, handler, taskMs, handlerMs, markMs } = member.watchdog;
    const isInHandler = task !== noTask;
    // Handlers that compete for a core are each charged only their part of it.
    const running = this.#members.filter(isAtWork).length;
    member.watchdog.share = Math.min(1, member.thread.cores / running);
    if (
      member.thread.isInterruptible &&
      (markMs >= silentMsMax || (isInHandler && handlerMs >= interruptAfterMs))
    )
      this.#end(member, isInHandler ? undefined : `it did not answer for ${silentMsMax} ms`);
    else if (isInHandler && taskMs >= slowHandlerMs && !member.isHeld) {
      member.isHeld = true;
      member.exchange?.slowed(task, handler);
      for (const module of member.modules.keys()) this.#provide(module, 1);
      this.#dispatch();
      this.#trimLater();
    }
    return true;
  }

  #end(member: Member, reason: string | undefined): void {
    if (!this.#members.includes(member)) return;
    this.#remove(member);
    const { task, handler } = member.watchdog;
    for (const [module, state] of member.modules)
      if (state === 'loading' && task === noTask) this.#noteFailure(module, reason);
    member.exchange?.failed(task, handler, reason);
    this.#dispatch();
    this.#tellLoadListeners();
  }

  #remove(member: Member): void {
    this.#members = this.#members.filter((other) => other !== member);
    member.thread.terminate();
  }

  #noteFailure(module: Module, reason: string | undefined): void {
    module.failure = reason;
    this.#clock.after(startAgainMs, () => {
      module.failure = undefined;
      this.#dispatch();
    });
  }

  #trimLater(): void {
    this.#trimTimer?.cancel();
    this.#trimTimer = this.#clock.after(spareKeptMs, () => {
      for (const member of this.#members.toReversed()) if (this.#isSpare(member)) this.#remove(member);
      if (this.#members.length > 1) this.#trimLater();
    });
  }

  /** Whether it is idle, and other threads have all of its modules. */
  #isSpare(member: Member): boolean {
    const isElsewhere = (module: Module): boolean =>
      this.#members.some((other) => other !== member && isReady(other, module));
    return (
      !isAtWork(member) && this.#modules.every((module) => !isReady(member, module) || isElsewhere(module))
    );
  }
}

function isReady({ modules }: Member, module: Module): boolean {
  return modules.get(module) === 'ready';
}

function isAtWork({ exchange, modules }: Member): boolean {
  return exchange !== undefined || [...modules.values()].includes('loading');
}
