/** Puts the runs of a sweep and its repeats in order, with the measurements of the limit that they need. */

import type { Variant } from '../../measurement/result.ts';
import { type LimitOptions, requireMeasurable } from '../limit/measure-limit.ts';
import { planRuns, type RunOptions, type RunPlan } from './plan.ts';
import type { Step } from './time-left.ts';

/** A row of the limit needs no longer than this, however long the runs are: nothing disturbs it. */
const limitRowMsMax = 3_000;

/** The options that shape the limit, beside `--clients`. */
const ofLimit = ['nodes', 'storage', 'payload', 'duration', 'warm-up'];

export interface LimitStep extends Step {
  readonly kind: 'limit';
  readonly options: LimitOptions;
  readonly variant: Variant;
}

export interface RunStep extends Step {
  readonly kind: 'run';
  readonly plan: RunPlan;
  /** The runs of one combination of swept values, in one repeat, are shown as shares of each other. */
  readonly combination: RunOptions;
  /** The earlier step that measures its limit. */
  readonly limit: LimitStep | undefined;
}

export type Series = readonly (LimitStep | RunStep)[];

/**
 * Everything once, and then everything again: a machine that gets slower then slows all rows alike.
 * @param combinations the options for each combination of swept values
 * @throws CodedError `ERR_OPTION_INVALID` where a limit cannot be measured
 */
export function planSeries(combinations: readonly RunOptions[], repeats: number): Series {
  return Array.from({ length: repeats }, (_, at) => (repeats === 1 ? undefined : at + 1)).flatMap((repeat) =>
    planRepeat(combinations.map((options) => ({ ...options, repeat }))),
  );
}

function planRepeat(combinations: readonly RunOptions[]): Series {
  const steps: (LimitStep | RunStep)[] = [];
  const limits = new Map<string, LimitStep>();
  for (const [at, combination] of combinations.entries()) {
    for (const [place, plan] of planRuns(combination).entries()) {
      const needed = combination.limit ? limitFor(plan) : undefined;
      if (needed !== undefined && !limits.has(needed.name)) {
        requireMeasurable(needed.options);
        limits.set(needed.name, needed);
        steps.push(needed);
      }
      const limit = needed && limits.get(needed.name);
      const loadMs = plan.warmUpMs + plan.durationMs;
      steps.push({ kind: 'run', name: `${at} ${place}`, loadMs, plan, combination, limit });
    }
  }
  return steps;
}

function limitFor(plan: RunPlan): LimitStep {
  const { nodes, storage, payloadBytes, clients, warmUpMs, durationMs, swept, repeat } = plan;
  const rowMs = Math.min(limitRowMsMax, durationMs);
  const shaping = Object.entries(swept ?? {}).filter(([name]) => ofLimit.includes(name));
  return {
    kind: 'limit',
    name: JSON.stringify([clients, shaping]),
    loadMs: 2 * (warmUpMs + rowMs),
    options: { nodes, storage, payloadBytes, clients: [clients], warmUpMs, durationMs: rowMs },
    variant: { swept: shaping.length === 0 ? undefined : Object.fromEntries(shaping), repeat },
  };
}
