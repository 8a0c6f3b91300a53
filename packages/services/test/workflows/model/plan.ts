/** Drawn programs, as data. `interpret.ts` runs them. */
import type { Random } from '@quorate/core';

/**
 * How a step or an undo behaves. Each has one retry, which `failsAWhile` outlasts. `fails` and `kills` continue until the
 * operator repairs them, `refuses` throws a `NonRetryableError`, and `hangs` ends only at its signal.
 */
export type Conduct =
  | 'works'
  | 'failsOnce'
  | 'failsAWhile'
  | 'fails'
  | 'refuses'
  | 'killsOnce'
  | 'kills'
  | 'hangs';

/** Only `look` has no undo. `insist` has `exhausted: 'stuck'`, and `stream` is interruptible. */
export type StepName = 'look' | 'book' | 'insist' | 'stream';

export interface StepPlan {
  readonly kind: 'step';
  readonly name: StepName;
  readonly ms: number;
  readonly run: Conduct;
  readonly undo: Conduct;
  /** That of the second call in a `repeat`. */
  readonly repetition?: Conduct;
}

export interface ScopePlan {
  readonly kind: 'scope';
  readonly plan: Plan;
  readonly options: { readonly final?: boolean; readonly timeoutMs?: number };
}

/** Without a version, it makes its run stuck. */
export interface ChildPlan {
  readonly kind: 'child';
  readonly plan: Plan;
  readonly version?: number;
}

/** The time of `sleepUntil` counts from the start of the run. With `isDelay` it counts from 1970, which makes the run stuck. */
export interface SleepPlan {
  readonly kind: 'sleep' | 'sleepUntil';
  readonly ms: number;
  readonly isDelay?: boolean;
}

export type Plan =
  | StepPlan
  | ScopePlan
  | ChildPlan
  | SleepPlan
  /** If the step fails, it is called once more with equal arguments. */
  | { readonly kind: 'repeat'; readonly plan: StepPlan }
  /** A branch throws a `TypeError`. The code catches that later, or never. */
  | { readonly kind: 'bug'; readonly isCaught: boolean }
  | { readonly kind: 'notice'; readonly name: string }
  | { readonly kind: 'round'; readonly round: number }
  | { readonly kind: 'call' | 'throw' }
  | { readonly kind: 'try'; readonly plan: Plan; readonly fallback?: Plan }
  | { readonly kind: 'series' | 'all' | 'race'; readonly plans: readonly Plan[] };

export const notices = ['paid', 'shipped'];
/** The notice that has rounds, and their number. */
export const rounds = { name: 'message', count: 3 };
/** The operator sends it to a run that waits for it, and so sees some runs before their end. */
export const lastNotice = 'closed';

export const plainStep: StepPlan = { kind: 'step', name: 'look', ms: 0, run: 'works', undo: 'works' };

interface Limits {
  readonly depth: number;
  readonly hasScopes: boolean;
  /** Nobody sends notices to a child. */
  readonly isChild: boolean;
}

/** Draws one of the keys, each as often as its value says. */
export function drawKey<Key extends string>(random: Random, weights: Partial<Record<Key, number>>): Key {
  const keys = Object.entries<number | undefined>(weights).flatMap(([key, weight]) =>
    Array(weight).fill(key),
  );
  return keys[random.below(keys.length)];
}

/** @param isDeadly whether a step or an undo kills every worker that runs it */
export function drawRun(random: Random, isDeadly: boolean): Plan {
  const limits = { hasScopes: random.chance(0.65), isChild: false };
  const plans = [2, 3].map((depth) => drawPlan(random, { ...limits, depth }));
  if (isDeadly) plans.splice(random.below(2), 0, drawDeadly(random, limits.hasScopes));
  if (random.chance(0.3)) plans.push({ kind: 'notice', name: lastNotice });
  return { kind: 'series', plans };
}

function drawPlan(random: Random, limits: Limits): Plan {
  const { depth, hasScopes, isChild } = limits;
  const inner = (own?: Partial<Limits>) => drawPlan(random, { ...limits, depth: depth - 1, ...own });
  const kind = drawKey<Plan['kind'] | 'guarded' | 'hanging' | 'caught'>(random, {
    ...{ step: 12, call: 2, sleep: 2, sleepUntil: 1, caught: 1, repeat: 1, bug: 1 },
    ...(!isChild && { notice: 2, round: 2 }),
    ...(depth > 0 && { child: 4, try: 4, series: 10, all: 6, race: 8 }),
    ...(depth > 0 && hasScopes && { scope: 10, guarded: 14, hanging: 1 }),
  });
  switch (kind) {
    case 'step':
      return drawStep(random);
    case 'call':
    case 'throw':
      return { kind };
    case 'sleep':
      return { kind, ms: random.below(2_000) };
    case 'sleepUntil':
      return { kind, ms: 1_000 + random.below(5_000), isDelay: random.chance(0.15) };
    case 'notice':
      return { kind, name: notices[random.below(notices.length)] ?? '' };
    case 'round':
      return { kind, round: random.below(rounds.count) };
    case 'child':
      return {
        kind,
        plan: inner({ isChild: true }),
        ...(random.chance(0.95) && { version: 1 + random.below(2) }),
      };
    case 'caught':
      return { kind: 'try', plan: drawFailing(random), fallback: drawStep(random) };
    case 'repeat': {
      const plan = {
        ...drawFailing(random),
        repetition: drawKey<Conduct>(random, { works: 3, fails: 1, refuses: 1 }),
      };
      return { kind: 'try', plan: { kind, plan } };
    }
    case 'bug':
      return { kind, isCaught: random.chance(0.75) };
    case 'try':
      return { kind, plan: inner() };
    case 'scope':
      return drawScope(random, inner({ depth: depth - random.below(2) }));
    case 'guarded': {
      const plans: Plan[] = [drawStep(random), inner()];
      if (random.chance(0.3)) plans.push({ kind: 'throw' });
      return { kind: 'try', plan: drawScope(random, { kind: 'series', plans }), fallback: drawStep(random) };
    }
    case 'hanging':
      return drawHanging(random);
    default:
      return { kind, plans: Array.from({ length: 2 + random.below(2) }, () => inner()) };
  }
}

function drawStep(random: Random): StepPlan {
  const name = drawKey<StepName>(random, { look: 2, book: 5, insist: 1, stream: 2 });
  const trouble = name === 'insist' ? 8 : 1;
  const usual = { failsOnce: 5, refuses: 2, killsOnce: 1 };
  return {
    kind: 'step',
    name,
    ms: random.below(4) ** 2 * 60,
    run: drawKey<Conduct>(random, { ...usual, works: 70, failsAWhile: trouble, fails: 2 * trouble }),
    undo: drawKey<Conduct>(random, { ...usual, works: 45, failsAWhile: 3, fails: 3 }),
  };
}

function drawFailing(random: Random): StepPlan {
  return { ...drawStep(random), name: 'book', run: random.chance(0.7) ? 'fails' : 'refuses' };
}

function drawScope(random: Random, plan: Plan): ScopePlan {
  const options = {
    ...(random.chance(0.35) && { final: true }),
    ...(random.chance(0.45) && { timeoutMs: 1 + random.below(1_500) }),
  };
  return { kind: 'scope', plan, options };
}

/** Only the timeout ends this step, also through a scope in between. */
function drawHanging(random: Random): Plan {
  const step: Plan = { ...drawStep(random), name: 'stream', run: 'hangs' };
  const plan = random.chance(0.5) ? step : drawScope(random, step);
  return { kind: 'try', plan: { kind: 'scope', plan, options: { timeoutMs: 1 + random.below(1_000) } } };
}

function drawDeadly(random: Random, hasScopes: boolean): Plan {
  const book = { ...plainStep, name: 'book' } as const;
  if (random.chance(0.2)) {
    const caught: Plan = { kind: 'try', plan: { ...(random.chance(0.5) ? book : plainStep), run: 'kills' } };
    return { kind: 'series', plans: Array(5).fill(caught) };
  }
  const plans: Plan[] = random.chance(0.6)
    ? [book, { ...drawStep(random), run: 'kills' }]
    : [book, { ...book, undo: 'kills' }, { kind: 'throw' }];
  const plan: Plan = { kind: 'series', plans };
  return hasScopes ? { kind: 'try', plan: drawScope(random, plan) } : plan;
}
