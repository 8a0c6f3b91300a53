/** Draws the options of a pool and what an app does with it, and judges the outcome by the pool's guarantees. */
import { type CodedError, calls, type PoolCall, type Random, type ThreadPoolOptions } from '@quorate/core';
import type { openPool } from '../../../core/src/thread-pool/open-pool.ts';
import { type Deed, type Pool, Stage } from './stage.ts';

interface Call {
  readonly id: number;
  readonly deed: Deed;
  readonly ms: number;
  readonly mayLeave: boolean;
  readonly isAfterStop: boolean;
  error?: CodedError;
  endedAtMs?: number;
}

interface Renewal {
  readonly atMs: number;
  /** How many calls had been made. */
  readonly calls: number;
  readonly old: ReadonlySet<unknown>;
  readonly argument: unknown;
  isRejected: boolean;
}

export interface Verdict {
  /** The rules that were broken, each with an example. */
  readonly violations: Map<string, string>;
  /** What has happened at least once. */
  readonly cases: Set<string>;
}

/** More than a message or the end of a thread takes. */
const slackMs = 10;
const idleMs = 500;

const among = <T>(random: Random, values: readonly T[]): T => values[random.below(values.length)] as T;

function optionsOf(random: Random) {
  const threadsMax = 1 + random.below(5);
  return {
    threadsMax,
    threadsMin: Math.min(threadsMax, random.below(3)),
    idleMs,
    concurrency: among(random, [1, 1, 3]),
    stopTimeoutMs: among(random, [3_000, 600_000]),
    resume: random.chance(0.7),
    argument: 0,
    ...(random.chance(0.5) && { runMsMax: 300 }),
    ...(random.chance(0.3) && { interruptAfterMs: among(random, [0, 50]) }),
    ...(random.chance(0.5) && { recycleAfterCalls: among(random, [1, 2, 7]) }),
  } satisfies ThreadPoolOptions;
}

class Play implements Verdict {
  readonly violations = new Map<string, string>();
  readonly cases = new Set<string>();
  readonly #stage: Stage;
  readonly #random: Random;
  readonly #options: ReturnType<typeof optionsOf>;
  /** Whether calls end threads. Otherwise no call may fail because of another. */
  readonly #hasFaults: boolean;
  readonly #mayBreak: boolean;
  readonly #calls: Call[] = [];
  readonly #renewals: Renewal[] = [];
  readonly #reported: PoolCall[] = [];
  readonly #pending: Promise<unknown>[] = [];
  #stoppedAtMs = Infinity;

  constructor(seed: number) {
    this.#stage = new Stage(seed);
    this.#random = this.#stage.world.random.fork('model');
    this.#options = optionsOf(this.#random);
    this.#hasFaults = this.#random.chance(0.6);
    this.#mayBreak = this.#random.chance(0.2);
  }

  async play(open: typeof openPool | undefined): Promise<void> {
    const { world } = this.#stage;
    world.check = () => {
      const { threads } = this.#stage;
      this.#require('threadsMax', threads <= this.#options.threadsMax, `${threads} threads`);
      if (threads > 2) this.cases.add('growth');
      return undefined;
    };
    const script = this.#stage
      .open({ ...this.#options, onCall: (call) => this.#reported.push(call) }, open)
      .then((pool) => this.#script(pool));
    await world.complete('the script', script, 1_000_000).catch((error: Error) => {
      this.#require('answered', false, error.message);
    });
    for (const call of this.#calls) this.#judge(call);
    this.#judgeThreads();
  }

  async #script(pool: Pool): Promise<void> {
    const [stage, random] = [this.#stage, this.#random];
    for (let step = 0; step < 25; step++) {
      if (random.chance(0.1)) this.#renew(pool);
      if (this.#mayBreak && random.chance(0.2)) stage.factory = among(random, ['works', 'throws']);
      for (let count = among(random, [0, 1, 1, 8]); count > 0; count--) this.#call(pool);
      await stage.world.sleep(among(random, [0, 3, 30, 300, 3 * idleMs]) * random.next());
    }
    if (random.chance(0.5)) await this.#rest(pool);
    this.#stoppedAtMs = stage.nowMs;
    const stopping = pool.stop();
    this.#call(pool);
    await stopping;
    const tookMs = stage.nowMs - this.#stoppedAtMs;
    this.#require('stop', tookMs <= this.#options.stopTimeoutMs + slackMs, `it took ${tookMs} ms`);
    await Promise.all(this.#pending);
    await stage.world.sleep(20_000);
    this.#require('stop', stage.threads === 0, `${stage.threads} threads are left`);
  }

  async #rest(pool: Pool): Promise<void> {
    const stage = this.#stage;
    stage.factory = 'works';
    await Promise.all(this.#pending);
    // A handler may outlast its caller.
    while (pool.stats().running > 0) await stage.world.sleep(50);
    if (stage.threads > this.#options.threadsMin) this.cases.add('shrinking');
    await stage.world.sleep(2 * idleMs + 100 + (this.#mayBreak ? 10_000 : 0));
    const stats = { ...pool.stats(), real: stage.threads };
    const { threadsMin } = this.#options;
    const isAtRest = stats.threads === threadsMin && stats.real === threadsMin && stats.waiting === 0;
    this.#require('shrinking', isAtRest, JSON.stringify(stats));
  }

  #call(pool: Pool): void {
    const [stage, random, { runMsMax }] = [this.#stage, this.#random, this.#options];
    const faults: Deed[] = runMsMax === undefined ? ['crash', 'quit'] : ['crash', 'quit', 'loop'];
    const harmless = random.chance(0.1) ? 'throw' : 'work';
    const controller = new AbortController();
    const leaving = among(random, [{ signal: controller.signal }, { timeoutMs: 1 + random.below(200) }]);
    const mayLeave = random.chance(0.15) && (this.#hasFaults || this.#options.interruptAfterMs === undefined);
    const call: Call = {
      id: this.#calls.length,
      deed: this.#hasFaults && random.chance(0.12) ? among(random, faults) : harmless,
      ms: runMsMax === undefined && random.chance(0.02) ? 6_000 : random.below(200),
      mayLeave,
      isAfterStop: this.#stoppedAtMs < Infinity,
    };
    this.#calls.push(call);
    void stage.world.sleep(random.below(200)).then(() => controller.abort());
    const answered = calls(pool, mayLeave ? leaving : {})
      .run(call.id, call.ms, call.deed)
      .then(
        (id) => this.#require('outcome', id === call.id, `call ${call.id} got ${id}`),
        (error: CodedError) => (call.error = error),
      );
    this.#pending.push(answered.then(() => (call.endedAtMs = stage.nowMs)));
  }

  #renew(pool: Pool): void {
    const stage = this.#stage;
    const argument = this.#random.chance(0.25) ? 'bad' : this.#renewals.length + 1;
    const old = [...stage.process.nodes.values()];
    const renewal = {
      atMs: stage.nowMs,
      calls: this.#calls.length,
      old: new Set(old),
      argument,
      isRejected: false,
    };
    const count = this.#renewals.push(renewal);
    const renewed = pool.renew({ argument }).then(
      () => {
        this.cases.add('renewed');
        const isLatest = count === this.#renewals.length;
        const hasServed = stage.lives.some((life) => life.argument === argument);
        this.#require('renew', hasServed || !isLatest, `no thread had the argument ${argument}`);
        this.#require(
          'renew',
          old.every(({ clock }) => clock.isEnded),
          'an old thread is left',
        );
      },
      ({ code }: CodedError) => {
        this.cases.add('renewal rejected');
        renewal.isRejected = true;
        const mayFail = argument === 'bad' || this.#mayBreak || count < this.#renewals.length;
        const isExplained = code === 'ERR_STOPPED' ? this.#stoppedAtMs < Infinity : mayFail;
        this.#require('renew', isExplained, `it failed with ${code}`);
      },
    );
    this.#pending.push(renewed);
  }

  #judge(call: Call): void {
    const { id, deed, error, endedAtMs = Infinity } = call;
    const runs = this.#stage.runs.filter((run) => run.id === id);
    const [run] = runs;
    const shown = `call ${id} (${deed}): ${error?.code} ${error?.message}`;
    this.cases.add(`${deed}: ${error?.code ?? 'answered'}`);
    this.#require('once', runs.length <= 1, shown);
    this.#require('answered', endedAtMs < Infinity, shown);
    if (['ERR_ABORTED', 'ERR_OVERLOADED', 'ERR_DEAD_LETTER'].includes(error?.code ?? ''))
      this.#require('once', run === undefined, `it has run: ${shown}`);
    if (run !== undefined) {
      const before = this.#renewals.filter(({ calls, atMs }) => calls <= id || atMs + slackMs < run.atMs);
      this.#require('new thread', !before.some(({ old }) => old.has(run.life.thread)), shown);
      // A renewal just before the run may have come after the call had left the queue.
      const begun = this.#renewals.filter(({ atMs }) => atMs <= run.atMs).length;
      const allowed = [this.#argumentAfter(before.length)];
      for (let count = before.length + 1; count <= begun; count++) allowed.push(this.#argumentAfter(count));
      const { argument } = run.life;
      this.#require('argument', allowed.includes(argument), `${argument} instead of ${allowed}: ${shown}`);
      const limitMs = this.#options.runMsMax ?? Infinity;
      this.#require('runMsMax', endedAtMs <= run.atMs + limitMs + slackMs, shown);
    }
    if (!this.#mayEndWith(call)) this.#require(this.#hasFaults ? 'isolation' : 'no failure', false, shown);
  }

  /** The argument that applies after so many renewals. */
  #argumentAfter(count: number): unknown {
    return (this.#renewals.slice(0, count).findLast(({ isRejected }) => !isRejected) ?? this.#options)
      .argument;
  }

  #mayEndWith({ deed, ms, error, mayLeave, isAfterStop, endedAtMs = Infinity }: Call): boolean {
    const { resume, concurrency } = this.#options;
    const isShared = this.#hasFaults && concurrency > 1;
    if (isAfterStop) return error?.code === 'ERR_STOPPED';
    switch (error?.code) {
      case undefined:
        return deed === 'work' || deed === 'quit';
      case 'ERR_ACTOR_FAILED':
        // Without `resume`, a throw leaves the other calls of its thread only a limited time.
        return deed === 'throw' || (!resume && concurrency > 1 && (ms > 1_000 || isShared));
      case 'ERR_STOPPED':
        return deed === 'crash' || isShared || this.#isCutOff(endedAtMs);
      case 'ERR_ASK_TIMEOUT':
        return error.details['runMsMax'] === undefined ? mayLeave : deed === 'loop' || isShared;
      case 'ERR_DEAD_LETTER':
        return this.#mayBreak;
      case 'ERR_ABORTED':
      case 'ERR_OVERLOADED':
      case 'ERR_OUTCOME_UNKNOWN':
        return mayLeave;
      default:
        return false;
    }
  }

  /** The last two seconds of a stop are for cleanup. */
  #isCutOff(atMs: number): boolean {
    return atMs >= this.#stoppedAtMs + this.#options.stopTimeoutMs - 2_000;
  }

  #judgeThreads(): void {
    const { lives, runs } = this.#stage;
    const { recycleAfterCalls = Infinity, interruptAfterMs } = this.#options;
    for (const { thread, hasStopped } of lives) {
      const own = runs.filter(({ life }) => life.thread === thread).map(({ id }) => this.#calls[id] as Call);
      this.#require('recycleAfterCalls', own.length <= recycleAfterCalls, `${own.length} calls`);
      if (own.length === recycleAfterCalls) this.cases.add('recycling');
      const mayBeKilled = own.some(
        ({ deed, mayLeave }) =>
          deed === 'crash' || deed === 'loop' || (mayLeave && interruptAfterMs !== undefined),
      );
      this.#require('stopped', hasStopped || mayBeKilled, `in ${thread.name}`);
    }
    const count = this.#reported.length;
    const isExact = !this.#hasFaults && this.#calls.every(({ error }) => error?.code !== 'ERR_STOPPED');
    this.#require(
      'onCall',
      isExact ? count === runs.length : count >= runs.length,
      `${count} of ${runs.length}`,
    );
  }

  #require(rule: string, holds: boolean, example: string): void {
    if (!holds && !this.violations.has(rule))
      this.violations.set(rule, `${example}; ${JSON.stringify(this.#options)}`);
  }
}

/** @param open replaces the real pool */
export async function play(seed: number, open?: typeof openPool): Promise<Verdict> {
  const one = new Play(seed);
  await one.play(open);
  return one;
}
