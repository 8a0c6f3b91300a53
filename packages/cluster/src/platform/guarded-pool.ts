/**
 * A piscina pool whose calls fail if their thread cannot start. Piscina itself keeps such a call in its queue, and later
 * starts threads up to `maxThreads` for it.
 */
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import type { MessagePort, Worker } from 'node:worker_threads';
import { descriptorShortage } from '@quorate/core/internal';
import type { Piscina } from 'piscina';
import { threadFlagsOf } from './thread-flags.ts';

type Options = NonNullable<ConstructorParameters<typeof Piscina>[0]>;
type Withdraw = (cause: unknown) => void;
/** The type of `Piscina` itself would make apps need `resolveJsonModule`. */
type Create = (options: object, Pool: new (options: object) => EventEmitter) => EventEmitter;

let piscina: typeof Piscina | undefined;

/** It is loaded on demand, because most threads never need a pool. */
function loadPiscina(): typeof Piscina {
  const code = piscina === undefined ? descriptorShortage(1) : undefined;
  // Node would remember that it has found no `package.json`.
  if (code !== undefined) throw Object.assign(new Error(`${code}: piscina cannot be loaded`), { code });
  piscina ??= createRequire(import.meta.url)('piscina') as typeof Piscina;
  return piscina;
}

export class GuardedPool<Order extends object, Answer> {
  readonly #create: (options: Options) => Piscina<Order, Answer>;
  /** Whether the last thread stays until `close`, however long it is idle. */
  readonly #keepsLastThread: boolean;
  /** Each function withdraws one call that has no thread yet. */
  readonly #queued = new Set<Withdraw>();
  #pool: Piscina<Order, Answer> | undefined;
  #retired: Piscina<Order, Answer>[] = [];

  /** @param create adds the file and the limits, and returns a new `Pool`, which is a `Piscina`. */
  constructor(create: Create, { keepsLastThread = false } = {}) {
    this.#keepsLastThread = keepsLastThread;
    this.#create = (options) => create(options, loadPiscina()) as Piscina<Order, Answer>;
  }

  get threads(): Worker[] {
    return [this.#pool, ...this.#retired].flatMap((pool) => pool?.threads ?? []);
  }

  /** @param signal its event `abort` withdraws the call, or terminates its thread */
  async run(order: Order, ports: MessagePort[], signal: EventEmitter): Promise<Answer> {
    this.#pool ??= this.#open();
    const pool = this.#pool;
    let cause: unknown;
    const withdraw: Withdraw = (error) => {
      cause = error;
      signal.emit('abort');
    };
    this.#queued.add(withdraw);
    let answer: Promise<Answer> | undefined;
    try {
      // Piscina's type for the list resolves to the options of postMessage, but it takes an array.
      const options = { signal, transferList: ports as never };
      answer = pool.run({ ...order, [loadPiscina().queueOptionsSymbol]: withdraw }, options);
      return await answer;
    } catch (error) {
      if (answer === undefined) this.#retire(pool, signal, error);
      throw cause ?? error;
    } finally {
      this.#queued.delete(withdraw);
    }
  }

  async close(): Promise<void> {
    const pool = this.#pool;
    this.#pool = undefined;
    const retired = this.#retired.splice(0).flatMap(({ threads }) => threads);
    await Promise.all([pool?.destroy(), ...retired.map((thread) => thread.terminate())]);
  }

  #open(): Piscina<Order, Answer> {
    const pool: Piscina<Order, Answer> = this.#create({
      minThreads: 0,
      idleTimeout: 5_000,
      ...threadFlagsOf(process),
      // Otherwise an idle thread blocks. It would not collect its memory, and what a task has left would run during the next.
      atomics: 'disabled',
      recordTiming: false,
      loadBalancer: (task, threads) => {
        const free = threads.find(({ currentUsage }) => currentUsage === 0);
        if (free === undefined || pool !== this.#pool) return null;
        this.#queued.delete(Reflect.get(task, loadPiscina().queueOptionsSymbol));
        return free;
      },
    });
    // With a fixed minimum, piscina would also start threads that no call waits for, where nothing handles a failure.
    if (this.#keepsLastThread)
      Object.defineProperty(pool.options, 'minThreads', {
        get: () => (pool === this.#pool ? Math.min(1, pool.threads.length) : 0),
      });
    return pool.on('error', (error: unknown) => {
      // `queueSize` counts the calls for which no thread is starting.
      for (const withdraw of this.#queued) if (pool === this.#pool && pool.queueSize > 0) withdraw(error);
    });
  }

  /**
   * If the start of a thread throws, piscina has queued the call but not returned its promise, so nobody could handle a
   * rejection. That call must never be aborted or run. The pool only finishes its running calls, and a new one takes over.
   */
  #retire(pool: Piscina<Order, Answer>, signal: EventEmitter, error: unknown): void {
    signal.removeAllListeners('abort');
    Object.assign(pool.options, { maxThreads: 0, idleTimeout: 0 });
    this.#pool = undefined;
    this.#retired = [...this.#retired, pool].filter(({ threads }) => threads.length > 0);
    for (const withdraw of this.#queued) withdraw(error);
  }
}
