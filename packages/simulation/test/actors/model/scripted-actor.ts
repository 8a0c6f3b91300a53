/** An actor that does something random with each message, with or without `async`, and records it. */
import {
  type ActorContext,
  type ActorDefinition,
  type ActorRef,
  type Behavior,
  CodedError,
  defineActor,
  type Signal,
} from '@quorate/core';
import {
  failureOf,
  type Handling,
  type Items,
  type Life,
  type Message,
  never,
  type Plan,
  type Span,
} from './journal.ts';
import type { Body, Moves, Script } from './script.ts';

const slowHandlerMs = 5_000;
/** These limits make the work of a run end. */
const livesMax = 40;
const messagesMax = 300;

export function scriptedActor(
  script: Script,
  turns: 'sequential' | 'interleaved',
): ActorDefinition<Body, unknown> {
  return defineActor((context) => new ScriptedActor(script, context).start(), { turns });
}

class ScriptedActor {
  readonly #script: Script;
  readonly #context: ActorContext;
  readonly #life: Life;
  readonly #children: ActorRef[] = [];

  constructor(script: Script, context: ActorContext) {
    const { journal } = script;
    this.#script = script;
    this.#context = context;
    this.#life = {
      ...(journal.plans[context.argument as number] as Plan),
      argument: context.argument,
      address: context.self.address,
      node: context.node,
      factory: journal.begin(),
      children: [],
      turns: [],
      closings: [],
      hasBehavior: false,
      failedAt: never,
      quitAt: never,
    };
    journal.lives.push(this.#life);
    this.#life.parent?.children.push(this.#life);
  }

  start(): Behavior<Body, unknown> | Promise<Behavior<Body, unknown>> {
    const { random } = this.#script;
    const life = this.#life;
    while (random.chance(0.3)) this.#spawn();
    return this.#soonerOrLater(life.factory, () => {
      if (random.chance(0.05)) this.#fail('the factory');
      life.hasBehavior = true;
      return {
        receive: (body) => this.#receive(this.#messageOf(body)),
        signal: (signal) => this.#hear(signal),
        stopped: () => this.#soonerOrLater(this.#begin(life.closings), () => undefined),
      };
    });
  }

  #messageOf(body: Body): Message {
    const { messages, surprises } = this.#script.journal;
    if (typeof body === 'number') return messages[body] as Message;
    const [, id, numbers] = body;
    if (numbers.at(-1) !== id) surprises.push(`message ${id} has lost its numbers`);
    return messages[id] as Message;
  }

  #receive(message: Message): unknown {
    const { random, journal } = this.#script;
    const life = this.#life;
    const handling: Handling = { ...journal.begin(), life };
    life.turns.push(handling);
    message.arrivedAt = Math.min(message.arrivedAt, handling.from);
    if (!message.wasStashed && random.chance(0.08) && this.#stash()) {
      message.wasStashed = true;
      return this.#soonerOrLater(handling, () => undefined);
    }
    message.handlings.push(handling);
    const replied = (): unknown => {
      handling.result = { value: `reply to ${message.id}` };
      return handling.result.value;
    };
    const threw = (error: unknown): never => {
      handling.result = failureOf(error);
      const isAbortion = error instanceof DOMException;
      if (!isAbortion && (message.kind === 'tell' || !(error instanceof CodedError))) this.#noteFailure();
      throw error;
    };
    const signal = this.#script.extra(0.5) ? this.#takeSignal(handling) : undefined;
    const move =
      signal !== undefined && random.chance(0.4)
        ? () => this.#waitUnless(signal)
        : this.#script.pickMove(this.#moves(`message ${message.id}`));
    const handle = (): unknown => {
      try {
        const work = move();
        return work instanceof Promise ? work.then(replied, threw) : replied();
      } catch (error) {
        return threw(error);
      }
    };
    return message.items
      ? this.#generate(message.items, handling, handle)
      : this.#soonerOrLater(handling, handle);
  }

  async *#generate(items: Items, handling: Handling, handle: () => unknown): AsyncGenerator<unknown> {
    const script = this.#script;
    try {
      for (let left = script.pick([0, 3, 40]); left > 0; left--) {
        if (script.random.chance(0.1)) await this.#sleep(script.random.below(5));
        // The reader records an item a few microtasks after it has taken it.
        if (items.yielded - items.read.length > 16)
          script.journal.surprises.push('a generator is too far ahead');
        yield script.numbersOf(items.yielded++);
      }
      yield await handle();
    } finally {
      handling.until = script.journal.now();
    }
  }

  #takeSignal(handling: Handling): AbortSignal {
    const signal = this.#context.abortSignal();
    const note = (): void => {
      handling.signalledAt = signal.aborted ? this.#script.journal.now() : never;
    };
    note();
    signal.addEventListener('abort', note);
    return signal;
  }

  /** Like I/O that takes a signal. */
  #waitUnless(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(new DOMException('aborted', 'AbortError')));
      this.#context.clock.after(this.#script.random.below(30), resolve);
    });
  }

  #moves(cause: string): Moves {
    const script = this.#script;
    const context = this.#context;
    const life = this.#life;
    const other = () => context.actor(script.pickAddress());
    const maySend = script.journal.messages.length < messagesMax;
    return {
      reply: [20, () => undefined],
      relay: [maySend ? 6 : 0, () => script.ask(life, other(), 1 + script.random.below(40))],
      tell: [maySend ? 5 : 0, () => script.tell(life, other())],
      spawn: [3, () => this.#spawn()],
      stopChild: [3, () => this.#stopChild()],
      watch: [7, () => this.#watchOrUnwatch(other())],
      timer: [3, () => this.#setTimer()],
      slow: [script.journal.hasSlowHandlers ? 1 : 0, () => this.#sleep(slowHandlerMs)],
      fail: [2, () => this.#fail(cause)],
      refuse: [3, () => raise(new CodedError('ERR_NOT_FOUND', `${cause} is refused`))],
      quit: [1, () => this.#quit()],
    };
  }

  /** @returns false if the stash is full */
  #stash(): boolean {
    if (codeOf(() => this.#context.stash()) === 'ERR_OVERLOADED') return false;
    this.#context.timers.after(this.#script.random.below(20), () => this.#context.unstashAll());
    return true;
  }

  #spawn(name = this.#script.pick(['x', 'y', 'z', undefined, undefined])): void {
    const script = this.#script;
    const context = this.#context;
    if (script.journal.lives.length >= livesMax) return;
    const { turns, options } = script.plan({ parent: this.#life });
    const definition = scriptedActor(script, turns);
    // The name may be taken, and this life may have ended while its handler was waiting.
    const code = codeOf(() => {
      const child =
        name === undefined ? context.spawn(definition, options) : context.spawn(name, definition, options);
      this.#children.push(child);
      script.addresses.push(child.address);
      if (script.random.chance(0.7)) this.#watch(child);
    });
    if (
      code !== undefined &&
      code !== 'ERR_STOPPED' &&
      !(code === 'ERR_OPTION_INVALID' && name !== undefined)
    )
      script.journal.surprises.push(`spawn in ${this.#life.address} threw ${code}`);
  }

  /** A successor takes over the name of a named child. */
  #stopChild(): Promise<void> | undefined {
    const child = this.#children.pop();
    if (child === undefined) return undefined;
    const stopping = this.#script.stop(this.#life, child.address, () => this.#context.stopChild(child));
    return stopping.then(() => this.#spawn(/\/([xyz])$/.exec(child.address)?.[1]));
  }

  #watch(ref: ActorRef): void {
    const { journal } = this.#script;
    journal.watches.push({ watcher: this.#life, target: ref.address, at: journal.now(), endedAt: never });
    this.#context.watch(ref);
  }

  #watchOrUnwatch(ref: ActorRef): void {
    const open = this.#openWatches(ref.address);
    if (open.length === 0) this.#watch(ref);
    else this.#context.unwatch(ref);
    for (const watch of open) Object.assign(watch, { end: 'unwatched', endedAt: this.#script.journal.now() });
  }

  #openWatches(address: string) {
    return this.#script.journal.watches.filter(
      ({ watcher, target, end }) => watcher === this.#life && target === address && end === undefined,
    );
  }

  #hear(signal: Signal): void | Promise<void> {
    if (signal.type === 'terminated') {
      const [watch] = this.#openWatches(signal.address);
      if (watch !== undefined)
        Object.assign(watch, { end: signal.reason, endedAt: this.#script.journal.now() });
      else this.#script.journal.surprises.push(`${this.#life.address} got a signal about ${signal.address}`);
    }
    return this.#soonerOrLater(this.#begin(this.#life.turns), () => undefined);
  }

  #setTimer(): void {
    const { random, journal } = this.#script;
    const isCancelled = random.chance(0.2);
    let calls = 0;
    const timer = this.#context.timers.after(random.below(30), () => {
      if (isCancelled || ++calls > 1) journal.surprises.push(`a timer of ${this.#life.address} fired`);
      return this.#soonerOrLater(this.#begin(this.#life.turns), () => {
        if (random.chance(0.2)) this.#fail('a timer');
        if (random.chance(0.1)) this.#quit();
      });
    });
    if (isCancelled) timer.cancel();
  }

  #quit(): void {
    this.#life.quitAt = Math.min(this.#life.quitAt, this.#script.journal.now());
    this.#context.stop();
  }

  #fail(cause: string): never {
    this.#noteFailure();
    throw new Error(`${cause} has a bug`);
  }

  #noteFailure(): void {
    this.#life.failedAt = Math.min(this.#life.failedAt, this.#script.journal.now());
  }

  #begin(spans: Span[]): Span {
    const span = this.#script.journal.begin();
    spans.push(span);
    return span;
  }

  /** Runs `work` as a plain function or in an async one, before or after an `await`, and then ends `span`. */
  #soonerOrLater<T>(span: Span, work: () => T): T | Promise<T> {
    const { random, journal } = this.#script;
    const end = (): void => {
      span.until = journal.now();
    };
    const pause = () => (random.chance(0.3) ? Promise.resolve() : this.#sleep(random.below(15)));
    if (random.chance(0.5)) {
      const later = async (): Promise<T> => {
        if (random.chance(0.5)) await pause();
        const result = await work();
        if (random.chance(0.5)) await pause();
        return result;
      };
      return later().finally(end);
    }
    let result: T | undefined;
    try {
      result = work();
      return result instanceof Promise ? result.finally(end) : result;
    } finally {
      if (!(result instanceof Promise)) end();
    }
  }

  /** Like I/O, and unlike a timer of the actor, this continues after the life has ended. */
  #sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.#context.clock.after(durationMs, resolve));
  }
}

function raise(error: Error): never {
  throw error;
}

/** The code of the error that `call` throws, if any. */
function codeOf(call: () => void): string | undefined {
  try {
    call();
    return undefined;
  } catch (error) {
    return failureOf(error).code ?? String(error);
  }
}
