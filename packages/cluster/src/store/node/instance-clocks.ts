/**
 * Compares the wall clocks of the instances on a store, through their presence keys, which all of them watch.
 *
 * Each instance publishes its time once a minute, and when its clock is set. Only one that lacks a majority asks the others
 * for theirs. Every listed instance counts towards that majority, because a slow one cannot be told from one that has crashed.
 * If only their answers are missing, the clock of the database can confirm the own one in their place.
 */

import {
  ClockComparison,
  jumpMsMax,
  type WallReading,
  type WallSource,
} from '@quorate/consensus/replica/wall-time/clock-comparison';
import { describeSkew, wallSkewMsMax } from '@quorate/consensus/state/wall-time';
import type { Clock } from '@quorate/core';
import type { Keys } from '@quorate/storage/stores/keys';
import { presenceMs, type Store, type Stored } from '@quorate/storage/stores/store';
import { decodePresence, type Presence, type ShownClock } from '../format/values.ts';
import type { Instances } from './instances.ts';

export interface InstanceClocksParts {
  readonly store: Pick<Store, 'transact' | 'watch'>;
  /** Undefined on etcd, which does not tell its time. */
  readonly storeWallMs?: (() => Promise<number>) | undefined;
  readonly instances: Pick<Instances, 'list' | 'showClock'>;
  readonly keys: Keys;
  readonly writer: string;
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly warn: (message: string) => void;
}

interface Peer {
  readonly name: string;
  readonly shown: ShownClock | undefined;
  readonly seenAtMs: number;
}

const publishEveryMs = 60_000;
/** The watch does not report instances that have ended. */
const listEveryMs = 10_000;
/** While the clocks do not agree, or after a failure. */
const compareAgainMs = 1_000;
/** An instance that has left a question unanswered for this long is named in errors. */
const silentAfterMs = 500;
/** Older questions and answers are left out of the key, which keeps it small. */
const keepMs = 2_000;
const answersMax = 128;
/** The latest time that a listed instance has published is no older, by a correct clock. */
const shownAgeMsMax = publishEveryMs + presenceMs + 2 * listEveryMs;
const database = 'database';

const describePeer = (aheadMs: number): string =>
  `sees another instance whose clock is ${describeSkew(aheadMs)} its own: synchronize the clocks`;

export class InstanceClocks implements WallSource {
  readonly #parts: InstanceClocksParts;
  readonly #comparison: ClockComparison;
  /** It is kept apart, because the database can confirm a clock but has no vote against one. */
  readonly #witness: ClockComparison;
  readonly #peers = new Map<string, Peer>();
  /** By instance, its latest question and the own wall time at which that was noticed. */
  readonly #answers = new Map<string, ShownClock['answers'][number]>();
  /** The instances that have published an unexpected time, which is either wrong or was delayed. */
  readonly #suspects = new Set<string>();
  /** By instance, the time of the first question since it last published anything. */
  readonly #unansweredSinceMs = new Map<string, number>();
  #firstListedAtMs: number | undefined;
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #shownAtMs = Number.NEGATIVE_INFINITY;
  /** The wall clock minus the monotonic clock, when the time was last published. */
  #shownOffsetMs = 0;
  /** Whether the clocks have agreed since the latest question. */
  #hasAgreed = false;
  #isComparing = false;
  #cancelWatch: (() => void) | undefined;

  constructor(parts: InstanceClocksParts) {
    this.#parts = parts;
    this.#comparison = new ClockComparison(parts.clock, parts.warn);
    this.#witness = new ClockComparison(parts.clock, parts.warn);
  }

  read(isUsed: boolean): WallReading {
    const reading = this.#reading();
    this.#comparison.review(reading);
    const isAgreed = reading.verdict === 'agreed';
    if (this.#hasAgreed && !isAgreed) this.#ask();
    this.#hasAgreed = isAgreed;
    if (isUsed || reading.verdict === 'pending')
      void this.#compareEvery(isAgreed ? listEveryMs : compareAgainMs);
    return reading;
  }

  /** Keeps watching the other instances, and publishes the own time when that is due. */
  tick(): void {
    const { clock } = this.#parts;
    const isReady = this.#cancelWatch !== undefined && this.#firstListedAtMs !== undefined;
    void this.#compareEvery(isReady ? publishEveryMs : compareAgainMs);
    const wasSet = Math.abs(clock.wallMs() - clock.nowMs() - this.#shownOffsetMs) > jumpMsMax;
    if (isReady && (wasSet || clock.nowMs() - this.#shownAtMs >= publishEveryMs)) this.#show();
  }

  /** The silent instances that keep the clocks from a majority, as the rest of a sentence that begins with the node's name. */
  get wait(): string | undefined {
    const nowMs = this.#parts.clock.nowMs();
    // While something waits, the instances are listed every second. An older list may name some that have expired.
    if (nowMs - this.#comparedAtMs > 2 * compareAgainMs) return undefined;
    const silent = this.#silent();
    if (silent.length === 0 || this.#reading().verdict === 'agreed') return undefined;
    const names = silent.map(({ name }) => name).join(', ');
    // An instance that has ended did so before the question, and the next list after its key has expired lacks it.
    const leftMs = Math.max(...silent.map(({ sinceMs }) => sinceMs)) + presenceMs + compareAgainMs - nowMs;
    const end =
      leftMs > 0
        ? `If they have ended without stop(), the wait is over in at most ${Math.ceil(leftMs / 1_000)} s`
        : 'The store still lists them, so end those that hang';
    return `is waiting for the time of instances that do not answer (${names}). ${end}`;
  }

  lacksOnlyAnswers(): boolean {
    const differs = (writer: string): boolean =>
      Math.abs(this.#comparison.aheadMsOf(writer) ?? 0) > wallSkewMsMax;
    // The last time of a silent instance proves a difference only if the own clock has not reached it yet.
    const isBehind = this.#readingOfInstances().ms - this.#parts.clock.wallMs() > wallSkewMsMax;
    return this.#silent().length > 0 && !isBehind && ![...this.#peers.keys()].some(differs);
  }

  /** For the health. */
  problems(): string[] {
    if (this.#firstListedAtMs === undefined) return [];
    const reading = this.read(true);
    const { ms, verdict } = reading;
    if (verdict === 'disputed') return [this.#describeDispute()];
    const errorMs = this.#parts.clock.wallMs() - ms;
    if (verdict === 'pending') return [];
    if (Math.abs(errorMs) <= wallSkewMsMax) return this.#problemsOfPeers(reading);
    return [
      `has a clock that is ${describeSkew(errorMs)} those of the other instances: synchronize the clocks`,
    ];
  }

  stop(): void {
    this.#cancelWatch?.();
  }

  #silent(): { readonly writer: string; readonly name: string; readonly sinceMs: number }[] {
    const nowMs = this.#parts.clock.nowMs();
    return [...this.#peers].flatMap(([writer, { name }]) => {
      const sinceMs = this.#unansweredSinceMs.get(writer) ?? nowMs;
      return nowMs - sinceMs < silentAfterMs ? [] : [{ writer, name, sinceMs }];
    });
  }

  /** Silent instances can cost a correct clock its majority, and then the operator has to fix another clock. */
  #describeDispute(): string {
    const measured = [...this.#peers.keys()].flatMap((writer) => this.#comparison.aheadMsOf(writer) ?? []);
    const differing = measured.filter((aheadMs) => Math.abs(aheadMs) > wallSkewMsMax);
    const [aheadMs] = differing;
    if (aheadMs === undefined || 2 * differing.length > measured.length)
      return 'has a clock that agrees with no majority of the instances: synchronize the clocks';
    return `${describePeer(aheadMs)}. No majority agrees, because an instance that does not answer counts until its lease expires`;
  }

  /** A suspect counts as a problem until it has answered a question, which this asks. */
  #problemsOfPeers(reading: WallReading): string[] {
    for (const writer of this.#peers.keys()) {
      const errorMs = this.#comparison.errorOf(writer, reading);
      if (errorMs !== 0) return [describePeer(errorMs)];
    }
    if (this.#suspects.size === 0) return [];
    if (this.#mayAsk()) this.#ask();
    return ['has received an unexpected time from another instance, and is comparing their clocks'];
  }

  /** Every instance writes an answer, so questions are rarer the more instances there are. */
  #mayAsk(): boolean {
    return this.#parts.clock.nowMs() - this.#askedAtMs >= compareAgainMs * this.#peers.size;
  }

  #reading(): WallReading {
    const reading = this.#readingOfInstances();
    if (reading.verdict === 'agreed' || !this.#isConfirmedByDatabase()) return reading;
    return { ms: Math.floor(this.#parts.clock.wallMs()), verdict: 'agreed' };
  }

  /**
   * The database may share this machine's clock, and after its restart the other instances are silent for a moment. So what
   * they have last published must fit that clock too.
   */
  #isConfirmedByDatabase(): boolean {
    const aheadMs = this.#witness.aheadMsOf(database);
    if (aheadMs === undefined || Math.abs(aheadMs) > wallSkewMsMax || !this.lacksOnlyAnswers()) return false;
    const silent = new Set(this.#silent().map(({ writer }) => writer));
    const wallMs = this.#parts.clock.wallMs();
    return [...this.#peers].every(
      ([writer, { shown }]) =>
        this.#comparison.aheadMsOf(writer) !== undefined ||
        (silent.has(writer) && wallMs - (shown?.answers.at(-1)?.[2] ?? wallMs) <= shownAgeMsMax),
    );
  }

  #readingOfInstances(): WallReading {
    const { clock } = this.#parts;
    if (this.#firstListedAtMs === undefined)
      return { ms: Math.floor(clock.wallMs()), verdict: 'pending', mayBeOutvoted: true };
    return this.#comparison.read([...this.#peers.keys()]);
  }

  async #compareEvery(everyMs: number): Promise<void> {
    const { clock } = this.#parts;
    if (this.#isComparing || clock.nowMs() - this.#comparedAtMs < everyMs) return;
    this.#isComparing = true;
    // After a failure the earlier comparison stands, and a later call tries again.
    await this.#compare().catch(() => undefined);
    this.#comparedAtMs = clock.nowMs();
    this.#isComparing = false;
  }

  async #compare(): Promise<void> {
    const { clock, instances, storeWallMs } = this.#parts;
    if (this.#cancelWatch === undefined) await this.#watch();
    const sinceMs = clock.nowMs();
    const living = await instances.list();
    // What the watch has reported in the meantime may be newer than the list.
    const isStale = (writer: string): boolean => (this.#peers.get(writer)?.seenAtMs ?? -Infinity) < sinceMs;
    for (const one of living) if (isStale(one.writer)) this.#see(one.writer, one, false);
    for (const writer of [...this.#peers.keys()].filter(isStale)) {
      this.#peers.delete(writer);
      this.#suspects.delete(writer);
      this.#unansweredSinceMs.delete(writer);
      this.#comparison.forget(writer);
    }
    this.#firstListedAtMs ??= clock.nowMs();
    if (this.#readingOfInstances().verdict === 'agreed') return;
    if (this.#mayAsk()) this.#ask();
    const askedAtMs = clock.nowMs();
    if (storeWallMs !== undefined) this.#witness.answered(database, askedAtMs, await storeWallMs());
  }

  async #watch(): Promise<void> {
    const { store, keys, stopped } = this.#parts;
    const { revision } = await store.transact([], [{ get: keys.id }]);
    stopped.throwIfAborted();
    this.#cancelWatch = store.watch(
      keys.instances,
      revision + 1,
      (puts) => {
        for (const put of puts) this.#watched(put);
      },
      () => {
        this.#cancelWatch = undefined;
      },
    );
  }

  #watched(put: Stored): void {
    try {
      this.#see(put.key.slice(this.#parts.keys.instances.length), decodePresence(put), true);
    } catch {
      // The next listing of the instances reports the damaged key.
    }
  }

  /** @param isFresh whether the key has just been written */
  #see(writer: string, { name, clock: shown }: Presence, isFresh: boolean): void {
    const { clock, writer: self } = this.#parts;
    if (writer === self) return;
    const former = this.#peers.get(writer)?.shown;
    if (!this.#peers.has(writer))
      for (const peer of [...this.#peers.keys(), writer]) this.#comparison.doubt(peer);
    this.#peers.set(writer, { name, shown, seenAtMs: clock.nowMs() });
    if (shown === undefined) return;
    const wallMs = shown.answers.at(-1)?.[2];
    if (wallMs !== undefined && wallMs !== former?.answers.at(-1)?.[2]) {
      this.#unansweredSinceMs.delete(writer);
      if (isFresh) this.#comparison.announced(writer, wallMs);
      else this.#comparison.passed(writer, wallMs);
      if (isFresh) this.#noteTime(writer, wallMs);
    }
    const [answer, formerAnswer] = [shown, former].map((one) => one?.answers.find(([to]) => to === self));
    if (answer !== undefined && answer[1] !== formerAnswer?.[1])
      this.#comparison.answered(writer, answer[1], answer[2]);
    if (shown.askedAtMs === undefined || shown.askedAtMs === former?.askedAtMs) return;
    this.#answers.set(writer, [writer, shown.askedAtMs, clock.wallMs()]);
    this.#show();
  }

  #noteTime(writer: string, wallMs: number): void {
    if (Math.abs(wallMs - this.#parts.clock.wallMs()) > wallSkewMsMax) this.#suspects.add(writer);
    else this.#suspects.delete(writer);
  }

  #ask(): void {
    for (const writer of this.#peers.keys()) this.#comparison.takeTurn(writer, 0);
    this.#askedAtMs = this.#parts.clock.nowMs();
    for (const writer of this.#peers.keys())
      if (!this.#unansweredSinceMs.has(writer)) this.#unansweredSinceMs.set(writer, this.#askedAtMs);
    this.#show();
  }

  /** The last answer in a key is the latest time of its writer, so an instance publishes its time as an answer to itself. */
  #show(): void {
    const { clock, instances, writer: self, stopped } = this.#parts;
    if (stopped.aborted) return;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    this.#shownAtMs = nowMs;
    this.#shownOffsetMs = wallMs - nowMs;
    for (const [writer, , atMs] of this.#answers.values())
      if (Math.abs(wallMs - atMs) > keepMs || this.#answers.size > answersMax) this.#answers.delete(writer);
    void instances.showClock({
      askedAtMs: nowMs - this.#askedAtMs <= keepMs ? this.#askedAtMs : undefined,
      answers: [...this.#answers.values(), [self, 0, wallMs]],
    });
  }
}
