/** The systems that the steps call. They behave as the plan says, and note every attempt. */
import type { Clock } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import { NonRetryableError, type StepContext } from '@quorate/services';
import { wrap } from './actor-methods.ts';
import { type Order, repetitionOf } from './interpret.ts';

/** An attempt of a step, or of its undo. */
export interface Sighting {
  /** It is unique, and is the attempt's result or the message of its error. */
  readonly token: string;
  readonly isUndo: boolean;
  readonly key: string;
  readonly attempt: number;
  readonly order: Order;
  /** The tokens that the run's actor had taken when it began. */
  readonly recorded: readonly unknown[];
  /** It has none if its worker has died meanwhile. */
  end?: 'succeeded' | 'failed' | 'aborted' | 'killed';
  isRefused?: boolean;
}

export class Outside implements Disposable {
  readonly sightings: Sighting[] = [];
  /** The ids of the runs whose steps and undos all work from now on. */
  readonly repaired = new Set<string>();
  readonly #recorded = new Map<string, readonly unknown[]>();
  readonly #watch = wrap('record', (record) => (run, lease, event) => {
    const appended = record(run, lease, event);
    const token = event.ok ? event.value : event.error.message;
    if (appended !== null) this.#recorded.set(run.id, [...(this.#recorded.get(run.id) ?? []), token]);
    return appended;
  });

  sightingsOf(run: string): Sighting[] {
    return this.sightings.filter(({ order }) => order.run === run);
  }

  async attempt(
    worker: { readonly clock: Clock; kill(): void },
    { key, attempt, signal }: StepContext,
    given: Order,
    isUndo: boolean,
  ): Promise<string> {
    const first = this.sightings.find(({ order }) => order.run === given.run && order.path === given.path);
    const repetition = first !== undefined && first.key !== key ? given.plan.repetition : undefined;
    const order = repetition === undefined ? given : { ...given, path: repetitionOf(given.path) };
    const earlier = this.sightings.filter((one) => one.key === key && one.isUndo === isUndo).length;
    const token = `t${this.sightings.length}`;
    const recorded = this.#recorded.get(order.run) ?? [];
    const sighting: Sighting = { token, isUndo, key, attempt, order, recorded };
    this.sightings.push(sighting);
    const planned = isUndo ? order.plan.undo : (repetition ?? order.plan.run);
    const conduct = this.repaired.has(order.run) && planned !== 'hangs' ? 'works' : planned;

    await new Promise((resolve) => {
      whenAborted(signal, () => resolve(undefined));
      if (conduct !== 'hangs') worker.clock.after(order.plan.ms, () => resolve(undefined));
    });
    if (signal.aborted) {
      sighting.end = 'aborted';
      throw new Error(token);
    }
    if (conduct === 'kills' || (conduct === 'killsOnce' && earlier === 0)) {
      sighting.end = 'killed';
      return new Promise(() => worker.kill());
    }
    const fails =
      conduct === 'fails' ||
      conduct === 'refuses' ||
      (conduct === 'failsOnce' && attempt === 1) ||
      (conduct === 'failsAWhile' && earlier < 4);
    sighting.end = fails ? 'failed' : 'succeeded';
    sighting.isRefused = conduct === 'refuses';
    if (fails) throw sighting.isRefused ? new NonRetryableError(token) : new Error(token);
    return token;
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }
}
