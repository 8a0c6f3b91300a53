/** What one actor knows of its callers after their messages: whether they still wait, and how far they have read. */
import { CodedError } from '../errors/coded-error.ts';
import type { QueuedMessage } from './actor-context.ts';

/** Identifies an ask among those of all nodes. */
export type AskOf = Pick<QueuedMessage, 'fromNode' | 'ask'>;

/** A longer chain of causes may be a cycle. */
const causesMax = 8;

/** The caller of a message whose handler has a signal or sends items. */
export class Caller {
  readonly letter: QueuedMessage;
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  #itemsRead = 0;
  #wake: (() => void) | undefined;

  constructor(letter: QueuedMessage) {
    this.letter = letter;
  }

  abort(reason = new CodedError('ERR_ABORTED', 'the caller no longer waits for this message')): void {
    this.#controller.abort(reason);
    this.#wake?.();
  }

  hasRead(count: number): void {
    this.#itemsRead = Math.max(this.#itemsRead, count);
    this.#wake?.();
  }

  /** Also resolves when the signal is aborted. */
  async untilRead(count: number): Promise<void> {
    while (this.#itemsRead < count && !this.signal.aborted)
      await new Promise<void>((wake) => (this.#wake = wake));
  }
}

export class Callers {
  readonly #open = new Map<unknown, Caller>();
  /** The asks that were given up. Some of them were answered before the notice came. */
  readonly #abandoned = new Set<unknown>();

  of(letter: QueuedMessage): Caller {
    const caller = this.find(letter) ?? new Caller(letter);
    this.#open.set(keyOf(letter), caller);
    if (this.wasAbandoned(letter)) caller.abort();
    return caller;
  }

  find(ask: AskOf): Caller | undefined {
    return this.#open.size === 0 ? undefined : this.#open.get(keyOf(ask));
  }

  wasAbandoned(letter: QueuedMessage): boolean {
    return this.#abandoned.size > 0 && this.#abandoned.has(keyOf(letter));
  }

  /** @param unanswered the actor's letters, of which there are about `count` */
  abandon(ask: AskOf, count: number, unanswered: () => readonly QueuedMessage[]): void {
    this.#abandoned.add(keyOf(ask));
    this.find(ask)?.abort();
    if (this.#abandoned.size <= 2 * count) return;
    const keys = new Set(unanswered().map(keyOf));
    for (const key of this.#abandoned) if (!keys.has(key)) this.#abandoned.delete(key);
  }

  /** The handler of `letter` has ended. Returns what it has thrown, or the reason of its signal if that caused it. */
  end(letter: QueuedMessage, thrown?: unknown): unknown {
    const signal = this.find(letter)?.signal;
    if (signal === undefined) return thrown;
    this.#open.delete(keyOf(letter));
    return signal.aborted && isAbortion(thrown, signal.reason) ? signal.reason : thrown;
  }

  /** The actor's life has ended. */
  abortAll(reason: CodedError): void {
    const callers = [...this.#open.values()];
    this.#open.clear();
    for (const caller of callers) caller.abort(reason);
  }
}

/** Whether `thrown` is how a function reports that its signal was aborted with `reason`. */
export function isAbortion(thrown: unknown, reason: unknown): boolean {
  try {
    let error = thrown as Partial<Error & { code: unknown }> | undefined;
    for (let depth = 0; error !== undefined && depth < causesMax; depth++) {
      // The code is that of axios, whose error has no cause.
      if (error === reason || error.name === 'AbortError' || error.code === 'ERR_CANCELED') return true;
      error = error.cause as typeof error;
    }
  } catch {
    // A value that cannot be read is an ordinary failure.
  }
  return false;
}

function keyOf(letter: AskOf): unknown {
  return letter.ask === 0 ? letter : `${letter.fromNode}#${letter.ask}`;
}
