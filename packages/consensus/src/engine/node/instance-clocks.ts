/**
 * Compares the wall clocks of the instances on etcd. An instance asks by changing its presence key, and the others, which
 * watch those keys, answer in theirs. Nothing is written while no instance uses the time.
 */
import type { Clock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { ClockComparison, type WallReading } from '../../replica/wall-time/clock-comparison.ts';
import type { WallSource } from '../../replica/wall-time/wall-clock.ts';
import type { Keys } from '../format/keys.ts';
import { decodePresence, type ShownClock } from '../format/values.ts';
import type { Store, Stored } from '../store.ts';
import type { Instances } from './instances.ts';

export interface InstanceClocksParts {
  readonly store: Pick<Store, 'transact' | 'watch'>;
  readonly instances: Pick<Instances, 'list' | 'showClock'>;
  readonly keys: Keys;
  readonly writer: string;
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly warn: (message: string) => void;
}

const compareEveryMs = 10_000;
/** While the clocks do not agree, or after a failure. */
const compareAgainMs = 1_000;
/** An instance that has not answered by then has no vote: its key outlives a crash by several seconds. */
const answerWithinMs = 1_000;
const lookEveryMs = 25;
/** The answers to instances that have ended are dropped beyond this number. */
const answersMax = 128;

export class InstanceClocks implements WallSource {
  readonly #parts: InstanceClocksParts;
  readonly #comparison: ClockComparison;
  /** The other instances that answered in the last comparison; undefined before the first. */
  #peers: readonly string[] | undefined;
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  #isComparing = false;
  #askedAtMs: number | undefined;
  /** By instance, its latest question and the own wall time at which that was noticed. */
  readonly #answers = new Map<string, ShownClock['answers'][number]>();
  #isWatching = false;
  #cancelWatch: (() => void) | undefined;

  constructor(parts: InstanceClocksParts) {
    this.#parts = parts;
    this.#comparison = new ClockComparison(parts.clock, parts.warn);
  }

  read(isUsed: boolean): WallReading {
    const { clock } = this.#parts;
    const reading: WallReading =
      this.#peers === undefined
        ? { ms: Math.floor(clock.wallMs()), verdict: 'pending' }
        : this.#comparison.read(this.#peers);
    this.#comparison.review(reading);
    const everyMs = reading.verdict === 'agreed' ? compareEveryMs : compareAgainMs;
    if ((isUsed || reading.verdict === 'pending') && clock.nowMs() - this.#comparedAtMs >= everyMs)
      void this.#compare();
    return reading;
  }

  /** Begins to answer the other instances, or does so again after the watch has ended. */
  keepAnswering(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    this.#watch().catch(() => {
      this.#isWatching = false;
    });
  }

  stop(): void {
    this.#cancelWatch?.();
  }

  async #watch(): Promise<void> {
    const { store, instances, keys, stopped } = this.#parts;
    const { revision } = await store.transact([], [{ get: keys.id }]);
    if (stopped.aborted) return;
    this.#cancelWatch = store.watch(
      keys.instances,
      revision + 1,
      (puts) => this.#answer(puts.flatMap((put) => this.#questionIn(put))),
      () => {
        this.#isWatching = false;
      },
    );
    const living = await instances.list().catch(() => []);
    this.#answer(living.map(({ writer, clock }) => [writer, clock?.askedAtMs]));
  }

  #questionIn(put: Stored): (readonly [writer: string, askedAtMs: number | undefined])[] {
    try {
      return [[put.key.slice(this.#parts.keys.instances.length), decodePresence(put).clock?.askedAtMs]];
    } catch {
      // The next listing of the instances reports the damaged key.
      return [];
    }
  }

  #answer(questions: readonly (readonly [writer: string, askedAtMs: number | undefined])[]): void {
    const { clock, writer: self } = this.#parts;
    const wallMs = clock.wallMs();
    let hasNews = false;
    for (const [writer, askedAtMs] of questions) {
      if (writer === self || askedAtMs === undefined || this.#answers.get(writer)?.[1] === askedAtMs)
        continue;
      this.#answers.delete(writer);
      this.#answers.set(writer, [writer, askedAtMs, wallMs]);
      hasNews = true;
    }
    for (const writer of this.#answers.keys())
      if (this.#answers.size > answersMax) this.#answers.delete(writer);
    if (hasNews) void this.#show();
  }

  #show(): Promise<void> {
    return this.#parts.instances.showClock({
      askedAtMs: this.#askedAtMs,
      answers: [...this.#answers.values()],
    });
  }

  async #compare(): Promise<void> {
    if (this.#isComparing) return;
    this.#isComparing = true;
    // After a failure the earlier comparison stands, and the next reading tries again.
    this.#peers = await this.#ask().catch(() => this.#peers);
    this.#comparedAtMs = this.#parts.clock.nowMs();
    this.#isComparing = false;
    this.read(false);
  }

  /** @returns the instances that have answered */
  async #ask(): Promise<string[]> {
    const { clock, instances, writer: self, stopped } = this.#parts;
    const others = async () => (await instances.list()).filter(({ writer }) => writer !== self);
    if ((await others()).length === 0) return [];
    const askedAtMs = clock.nowMs();
    this.#askedAtMs = askedAtMs;
    await this.#show();
    const answered = new Set<string>();
    for (;;) {
      await pause(clock, lookEveryMs, stopped);
      stopped.throwIfAborted();
      const living = await others();
      for (const { writer, clock: shown } of living) {
        const answer = shown?.answers.find(([to, atMs]) => to === self && atMs === askedAtMs);
        if (answer === undefined || answered.has(writer)) continue;
        if (this.#comparison.answered(writer, askedAtMs, answer[2])) answered.add(writer);
      }
      const isLate = clock.nowMs() - askedAtMs > answerWithinMs;
      if (isLate || living.every(({ writer }) => answered.has(writer))) return [...answered];
    }
  }
}
