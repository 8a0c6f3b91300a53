/** Calls the `stopped` handlers of an actor's lives in order, each after those of its children. */
import type { Clock } from '../async/clock.ts';
import { inTime } from '../async/deadline.ts';
import { errorToData } from '../errors/coded-error.ts';
import type { Log } from '../log.ts';
import { inNeutralScope } from './async-scope.ts';
import type { Behavior } from './behavior.ts';

interface CleanupHost {
  readonly clock: Clock;
  readonly log: Log;
  readonly isStandalone: boolean;
  readonly stopTimeoutMs: number;
}

export class Cleanup {
  /** Resolves when all steps that were added so far have ended. Never rejects. */
  settled: Promise<void> = Promise.resolve();
  readonly #name: string;
  readonly #host: CleanupHost;
  #pendingCount = 0;

  constructor(name: string, host: CleanupHost) {
    this.#name = name;
    this.#host = host;
  }

  get isPending(): boolean {
    return this.#pendingCount > 0;
  }

  /** The later steps wait for `done`, which must not reject. */
  waitFor(done: Promise<void>): void {
    this.#then(() => done);
  }

  /** The later steps wait for the cleanup of a child that has ended. */
  include(child: Cleanup): void {
    if (child.isPending) this.waitFor(child.settled);
  }

  /** Adds the `stopped` handler of a life that has ended. */
  add(behavior: Behavior<unknown, unknown> | undefined): void {
    if (behavior?.stopped !== undefined) this.#then(() => this.#callStopped(behavior));
  }

  /**
   * Like {@link add}, for a life that has ended while its factory was running. The later steps wait for the factory
   * for at most `withinMs`. They do not in a cluster, which stops its own work first.
   */
  addWhenMade(made: Promise<Behavior<unknown, unknown> | undefined>, withinMs: number): void {
    const addLater = (): undefined => void made.then((behavior) => this.add(behavior));
    if (!this.#host.isStandalone) addLater();
    else {
      const timely = inTime(this.#host.clock, withinMs, made, addLater);
      this.#then(() => timely.then((behavior) => behavior?.stopped && this.#callStopped(behavior)));
    }
  }

  #then(step: () => Promise<void>): void {
    this.#pendingCount++;
    this.settled = this.settled.then(step).then(() => void this.#pendingCount--);
  }

  async #callStopped(behavior: Behavior<unknown, unknown>): Promise<void> {
    const { clock, log, isStandalone, stopTimeoutMs } = this.#host;
    const line = `actor ${this.#name}: stopped() has not settled within ${stopTimeoutMs} ms; the actor cannot start again until it does`;
    // A cluster watches its own disks, which may be slow for longer.
    const warning = isStandalone ? clock.after(stopTimeoutMs, () => log.error(line)) : undefined;
    try {
      await inNeutralScope(() => behavior.stopped?.());
    } catch (error) {
      log.error(`actor ${this.#name}: stopped() failed`, { error: errorToData(error) });
    } finally {
      warning?.cancel();
    }
  }
}
