/** Makes a call under each disturbance, and compares its outcome with the state, before and after a restart. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { CallOptions } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { isInCi } from '../../../core/test/ci-sample.ts';
import { type App, type Setting, startApp, ttlMs, type Value } from './app.ts';

export interface Context extends App {
  /** Names whatever this trial creates. */
  readonly id: string;
  readonly value: Value;
  /** The options of the trial, together with the row's own. They may be changed after the call. */
  options<const Own extends object>(own?: Own): Own & CallOptions;
  /** Marks an argument that may be changed after the call. */
  changing<T extends object>(argument: T): T;
  /** Makes a call within a callback, after which the arguments may be changed again. */
  andChange<T>(call: () => T): T;
  /** Makes a change that the call waits for, with the rights that this needs. */
  meanwhile(change: (context: Context) => Promise<unknown>): Promise<unknown>;
}

export interface Row<Given = unknown> {
  given?(context: Context): Promise<Given>;
  /** Without `effect`, it has to resolve with `true` or with the value. */
  call(context: Context, given: Given): Promise<unknown>;
  /** Finds `true` or the value if the call took effect, and something falsy if it did not. */
  effect?(context: Context, given: Given): Promise<unknown>;
  /**
   * - `lease`: the effect has to end with the lease of the stopped process.
   * - `memory`: a restart loses the state.
   */
  readonly lasts?: 'lease' | 'memory';
  /** The right that a named client needs. Without one here, `rights.test.ts` expects a reader to be denied. */
  readonly right?: 'read';
  /** It has to take effect whatever its options are. */
  readonly isCleanup?: true;
  /** Apps pass it as a callback, so it has to ignore an unknown option. */
  readonly isCallback?: true;
  /** Its trials would disturb each other, so they take turns. */
  readonly isExclusive?: true;
  /** It has neither `signal` nor `timeoutMs`. */
  readonly hasNoLimits?: true;
  /** Why the manual allows an effect after any error. */
  readonly mayRemain?: string;
}

type Disturbance =
  | { readonly kind: 'nothing' | 'changed arguments' | 'an unknown option' | 'an aborted signal' | 'no time' }
  /** `at` is the share of the call's usual duration that passes first. */
  | { readonly kind: 'an abort' | 'a stop'; readonly at: number };

const shares = (count: number): number[] => Array.from({ length: count }, (_, at) => at / (count - 1));
/** At how many moments a call is aborted, and stopped. */
const moments = isInCi ? 5 : 12;
/** In place of a share: the call begins when the cluster has stopped. */
const afterStop = -1;
const settleMs = 2_000;
let lastId = 0;

class Trial {
  readonly id = `id${++lastId}x`;
  readonly name: string;
  readonly row: Row;
  readonly disturbance: Disturbance;
  tookMs = 0;
  readonly #abort = new AbortController();
  #arguments: object[] = [];
  #given: unknown;
  #outcome: { readonly result: unknown } | { readonly code: unknown; readonly error: unknown } | undefined;

  constructor(name: string, row: Row, disturbance: Disturbance) {
    this.name = name;
    this.row = row;
    this.disturbance = disturbance;
  }

  async prepare(app: App): Promise<void> {
    this.#given = await this.row.given?.(this.#context(app));
  }

  async run(app: App, usualMs: number): Promise<void> {
    const { disturbance } = this;
    const { time } = app.world;
    const beganMs = time.nowMs;
    if (disturbance.kind === 'an aborted signal') this.#abort.abort();
    if (disturbance.kind === 'an abort') time.after(disturbance.at * usualMs, () => this.#abort.abort());
    this.#arguments = [];
    try {
      this.#outcome = { result: await this.#call(this.#context(app)) };
    } catch (error) {
      this.#outcome = { code: (error as { code?: unknown }).code, error };
    }
    this.tookMs = time.nowMs - beganMs;
  }

  /** Calls from a function that is named after this trial, so that a stack shows whose it is. */
  #call(context: Context): Promise<unknown> {
    const caller = async () => await context.andChange(() => this.row.call(context, this.#given));
    return Object.defineProperty(caller, 'name', { value: `callerOf${this.id}` })();
  }

  /** Returns the rule that the call has broken, if any. */
  async judge(app: App, isRestarted: boolean): Promise<string | undefined> {
    const problem = this.#judgeOutcome() ?? (await this.#judgeEffect(app, isRestarted));
    const { kind, at = '' } = { at: undefined, ...this.disturbance };
    const outcome =
      this.#outcome && ('error' in this.#outcome ? `${this.#code}: ${this.#outcome.error}` : 'success');
    return problem && `${this.name} with ${kind} ${at}: ${problem} (${outcome})`;
  }

  get #code(): unknown {
    return this.#outcome !== undefined && 'code' in this.#outcome
      ? (this.#outcome.code ?? 'no code')
      : undefined;
  }

  #judgeOutcome(): string | undefined {
    const { row, disturbance } = this;
    const outcome = this.#outcome;
    if (outcome === undefined) return 'it never settled';
    if ('error' in outcome && disturbance.kind === 'an unknown option' && row.isCallback)
      return 'it failed as a callback';
    if ('error' in outcome)
      return allowedCodes[disturbance.kind].includes(String(outcome.code))
        ? this.#judgeStack(outcome.error)
        : 'it failed';
    if (disturbance.kind === 'an unknown option' && !row.isCallback) return 'the option was ignored';
    if (disturbance.kind === 'an aborted signal' && !row.isCleanup) return 'the signal was ignored';
    return row.effect === undefined && !this.#isIntact(outcome.result)
      ? `it gave ${inspect(outcome.result)}`
      : undefined;
  }

  #judgeStack(error: unknown): string | undefined {
    return (error as Error).stack?.includes(`callerOf${this.id}`) ? undefined : 'its stack lacks the caller';
  }

  async #judgeEffect(app: App, isRestarted: boolean): Promise<string | undefined> {
    const { row } = this;
    const code = this.#code;
    if (row.effect === undefined || (isRestarted && row.lasts === 'memory')) return undefined;
    const found = await row.effect(this.#context(app), this.#given).catch(String);
    if (found && !this.#isIntact(found)) return `the state has ${inspect(found)}`;
    if (isRestarted && row.lasts === 'lease')
      return Boolean(found) === Boolean(row.isCleanup) ? undefined : 'it outlasted its lease';
    if (row.isCleanup) return found ? undefined : 'the cleanup did not happen';
    if (code === undefined) return found ? undefined : 'it had no effect';
    const mayRemain = row.mayRemain !== undefined && this.disturbance.kind !== 'an aborted signal';
    const isOpen = code === 'ERR_OUTCOME_UNKNOWN' || (mayRemain && code !== 'ERR_OPTION_INVALID');
    return found && !isOpen ? 'it took effect' : undefined;
  }

  #isIntact(found: unknown): boolean {
    return found === true || isDeepStrictEqual(found, valueFor(this.id));
  }

  #context(app: App): Context {
    const { kind } = this.disturbance;
    const changing = <T extends object>(argument: T): T => {
      this.#arguments.push(argument);
      return argument;
    };
    const limits = { signal: this.#abort.signal, timeoutMs: kind === 'no time' ? 0 : 60_000 };
    const added = {
      ...(!this.row.hasNoLimits && limits),
      ...(kind === 'an unknown option' && { [`unknown${this.id}`]: 1 }),
    };
    const options = <Own extends object>(own?: Own) => changing({ ...own, ...added } as Own & CallOptions);
    const andChange = <T>(call: () => T): T => {
      const running = call();
      if (kind === 'changed arguments') this.#arguments.splice(0).forEach(spoil);
      return running;
    };
    const context: Context = {
      ...app,
      id: this.id,
      value: changing(valueFor(this.id)),
      options,
      changing,
      andChange,
      meanwhile: (change) => change(context),
    };
    return context;
  }
}

const allowedCodes: Record<Disturbance['kind'], readonly string[]> = {
  nothing: [],
  'changed arguments': [],
  'an unknown option': ['ERR_OPTION_INVALID'],
  'an aborted signal': ['ERR_ABORTED'],
  'no time': ['ERR_OUTCOME_UNKNOWN'],
  'an abort': ['ERR_ABORTED', 'ERR_OUTCOME_UNKNOWN'],
  'a stop': ['ERR_STOPPED', 'ERR_OUTCOME_UNKNOWN'],
};

export function valueFor(id: string): Value {
  return { id, items: [1, 2] };
}

function spoil(argument: object): void {
  if (argument instanceof Uint8Array) return void argument.fill(32);
  for (const [name, inner] of Object.entries(argument)) {
    if (Array.isArray(inner)) spoil(inner);
    Reflect.set(argument, name, 'changed');
  }
}

function disturbancesOf({ hasNoLimits, isCleanup, isExclusive }: Row): Disturbance[] {
  const always: Disturbance[] = [{ kind: 'changed arguments' }, { kind: 'an unknown option' }];
  if (hasNoLimits) return always;
  const aborts = shares(isExclusive ? 5 : moments).map((at) => ({ kind: 'an abort', at }) as const);
  return [
    ...always,
    { kind: 'an aborted signal' },
    ...(isCleanup ? [{ kind: 'no time' } as const] : []),
    ...aborts,
  ];
}

/** One cluster, on which rows are tried. */
class Site {
  readonly problems: string[] = [];
  readonly #world: World;
  readonly #setting: Setting;
  readonly #usualMs = new Map<Row, number>();
  #app!: App;

  constructor(world: World, setting: Setting) {
    this.#world = world;
    this.#setting = setting;
  }

  async try(rows: readonly (readonly [string, Row])[]): Promise<void> {
    const trialsOf = (isExclusive: boolean, disturbances: (row: Row) => Disturbance[]): Trial[] =>
      rows
        .filter(([, row]) => Boolean(row.isExclusive) === isExclusive)
        .flatMap(([name, row]) => disturbances(row).map((one) => new Trial(name, row, one)));
    const stops = (points: number[]) => () => points.map((at) => ({ kind: 'a stop', at }) as const);
    await this.#start();

    const plain = trialsOf(false, () => [{ kind: 'nothing' }]);
    const disturbed = trialsOf(false, disturbancesOf);
    const stopped = trialsOf(false, stops([afterStop, ...shares(moments)]));
    await this.#runTogether(plain);
    await this.#runTogether(disturbed);
    await this.#stopDuring(stopped);
    await this.#judge([...plain, ...disturbed], true);

    for (const trial of trialsOf(true, (row) => [{ kind: 'nothing' }, ...disturbancesOf(row)]))
      await this.#runTogether([trial]);
    for (const trial of trialsOf(true, stops(shares(4)))) await this.#stopDuring([trial]);
  }

  async #start(): Promise<void> {
    this.#app = await startApp(this.#world, this.#setting);
  }

  async #runTogether(trials: readonly Trial[]): Promise<void> {
    await Promise.all(trials.map((trial) => trial.prepare(this.#app)));
    await Promise.all(trials.map((trial) => trial.run(this.#app, this.#usualMs.get(trial.row) ?? 0)));
    for (const { row, tookMs, disturbance } of trials)
      if (disturbance.kind === 'nothing') this.#usualMs.set(row, tookMs);
    await this.#world.sleep(settleMs);
    await this.#judge(trials, false);
  }

  /** The calls begin at different times, so that one stop meets each of them at another point. */
  async #stopDuring(trials: readonly Trial[]): Promise<void> {
    if (trials.length === 0) return;
    const app = this.#app;
    const leadMsOf = ({ row, disturbance }: Trial): number =>
      ('at' in disturbance ? disturbance.at : 0) * (this.#usualMs.get(row) ?? 0);
    await Promise.all(trials.map((trial) => trial.prepare(app)));
    const late = trials.filter(({ disturbance }) => 'at' in disturbance && disturbance.at === afterStop);
    const stopInMs = Math.max(0, ...trials.map(leadMsOf));
    for (const trial of trials.filter((one) => !late.includes(one)))
      this.#world.time.after(stopInMs - leadMsOf(trial), () => void trial.run(app, 0));
    await this.#world.sleep(stopInMs);
    await app.cluster.stop();
    for (const trial of late) void trial.run(app, 0);
    await this.#world.sleep(settleMs);
    this.#world.end();
    await this.#start();
    await this.#world.sleep(trials.some(({ row }) => row.lasts === 'lease') ? 2 * ttlMs : settleMs);
    await this.#judge(trials, true);
  }

  async #judge(trials: readonly Trial[], isRestarted: boolean): Promise<void> {
    const problems = await Promise.all(trials.map((one) => one.judge(this.#app, isRestarted)));
    this.problems.push(...problems.filter((problem) => problem !== undefined));
  }
}

/** Returns the rules that the calls have broken. */
export async function problemsOf(
  rows: readonly (readonly [string, Row])[],
  setting: Setting,
): Promise<string[]> {
  const world = new World({ seed: 1 });
  const site = new Site(world, setting);
  try {
    await world.complete('the trials', site.try(rows), 3_600_000);
  } finally {
    world.end();
  }
  return [...new Set(site.problems)];
}
