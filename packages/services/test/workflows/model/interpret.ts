/** The workflow's function, which interprets a plan. */
import {
  type ChildPlan,
  type Plan,
  plainStep,
  rounds,
  type ScopePlan,
  type StepName,
  type StepPlan,
} from './plan.ts';

/** The argument of a step. */
export interface Order {
  readonly run: string;
  readonly path: string;
  readonly plan: StepPlan;
  /** The version for which the code has read the input. */
  readonly version: number;
  readonly release: string;
  /** What the run has seen so far, so that any other order of results gives other arguments. */
  readonly trail: string;
}

/** What a plan needs of a flow. */
export interface Means {
  step(name: StepName, order: Order): Promise<unknown>;
  sleep(ms: number): Promise<unknown>;
  sleepUntil(ms: number, isDelay: boolean): Promise<unknown>;
  waitFor(name: string): Promise<unknown>;
  waitForRound(name: string, round: number): Promise<unknown>;
  call(path: string): Promise<unknown>;
  /** Gets each branch that will throw. Outside of a workflow, one that nothing handles would end the process. */
  excuse?(branch: Promise<unknown>): void;
  child(plan: ChildPlan): Promise<unknown>;
  scope(body: () => Promise<unknown>, options: ScopePlan['options']): Promise<unknown>;
}

/** It is called around each part of a plan. The path of a part begins with those of the parts that contain it. */
export type Observer = (plan: Plan, path: string, begin: () => Promise<unknown>) => Promise<unknown>;

export interface Terms {
  readonly run: string;
  readonly version: number;
  /** It is an argument of each step, so the recorded result of the first one ties a run to a release. */
  readonly release: string;
}

export const firstPath = '/first';
/** The path of the function itself, which is the outermost scope. */
export const rootPath = '';
export const bodyOf = (scopePath: string): string => `${scopePath}/`;
/** The arguments of a repetition have the path of the first call. */
export const repetitionOf = (path: string): string => `${path}r`;

async function throwInBranch(means: Means, isCaught: boolean): Promise<void> {
  const branch = (async () => {
    await undefined;
    throw new TypeError('a bug');
  })();
  means.excuse?.(branch);
  for (let count = 0; count < 5; count++) await undefined;
  if (isCaught) await branch.catch(() => undefined);
}

/** @returns all results in the order in which the code has seen them */
export async function interpret(
  means: Means,
  { run, version, release }: Terms,
  whole: Plan,
  observe: Observer = (_plan, _path, begin) => begin(),
): Promise<string> {
  let trail = '';
  const begin = (plan: Plan, path: string): Promise<unknown> => {
    switch (plan.kind) {
      case 'step':
        return means.step(plan.name, { run, path, plan, version, release, trail });
      case 'repeat': {
        const order = { run, path: `${path}s`, plan: plan.plan, version, release, trail };
        const call = (own: string) => observe(plan.plan, own, () => means.step(plan.plan.name, order));
        return call(order.path).catch(() => call(repetitionOf(order.path)));
      }
      case 'bug':
        return throwInBranch(means, plan.isCaught);
      case 'sleep':
        return means.sleep(plan.ms);
      case 'sleepUntil':
        return means.sleepUntil(plan.ms, plan.isDelay === true);
      case 'notice':
        return means.waitFor(plan.name);
      case 'round':
        return means.waitForRound(rounds.name, plan.round);
      case 'call':
        return means.call(path);
      case 'child':
        return means.child(plan);
      case 'throw':
        return Promise.reject(new Error(`thrown at ${path}`));
      case 'scope':
        return means.scope(() => follow(plan.plan, bodyOf(path)), plan.options);
      case 'try':
        return follow(plan.plan, `${path}t`).catch(async (error: Error) => {
          if (plan.fallback !== undefined) await follow(plan.fallback, `${path}f`);
          return error.message;
        });
      case 'series':
        return inSeries(plan.plans, path);
      case 'all':
        return Promise.all(plan.plans.map((one, at) => follow(one, path + at))).then(() => undefined);
      case 'race':
        return Promise.race(plan.plans.map((one, at) => follow(one, path + at)));
    }
  };
  const inSeries = async (plans: readonly Plan[], path: string): Promise<void> => {
    if (path === bodyOf(rootPath)) await follow(plainStep, firstPath);
    for (const [at, one] of plans.entries()) await follow(one, path + at);
  };
  const follow = async (plan: Plan, path: string): Promise<void> => {
    const value = await observe(plan, path, () => begin(plan, path));
    // The whole result of a child would make the trail grow quickly.
    trail += `${path}(${String(value ?? '').slice(-40)}) `;
  };
  await follow({ kind: 'series', plans: [whole] }, bodyOf(rootPath));
  return trail;
}
