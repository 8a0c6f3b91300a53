/** The definitions of the workflow that the model deploys. */
import { defineWorkflow, type StepContext, type WorkflowDefinition } from '@quorate/services';
import type { stock } from '../contract.ts';
import { interpret, type Means, type Observer, type Order } from './interpret.ts';
import type { Plan } from './plan.ts';

export interface Code {
  /** Version 2 reads its input in another way, and branches on `flow.version` for the runs of version 1. */
  readonly version: number;
  /** A careless change, without a new version. Neither release fits the runs of the other. */
  readonly release: 'usual' | 'other';
}

export type Attempt = (context: StepContext, order: Order, isUndo: boolean) => Promise<unknown>;

export function definitionOf(
  { version, release }: Code,
  attempt: Attempt,
  observe?: Observer,
): WorkflowDefinition<Plan, string> {
  const look = {
    run: (context: StepContext, order: Order) => attempt(context, order, false),
    retries: 1,
    backoff: { delayMs: 200, delayMsMax: 400 },
  };
  const book = { ...look, undo: (context: StepContext, order: Order) => attempt(context, order, true) };
  return defineWorkflow({
    version,
    steps: { look, book, insist: { ...book, exhausted: 'stuck' }, stream: { ...book, interruptible: true } },
    run(flow, plan: Plan) {
      const { id, nowMs: startedAtMs, steps, sleep, waitFor, waitForRound, scope } = flow;
      const means: Means = {
        step: (name, order) => steps[name](order),
        sleep,
        sleepUntil: (ms, isDelay) => flow.sleepUntil(isDelay ? ms : startedAtMs + ms),
        waitFor,
        waitForRound,
        call: (path) => flow.call<typeof stock>('stock', id).note(path),
        child: ({ plan, version }) =>
          flow.child('order', { ...plan, writtenFor: version }, { version: version as number }),
        scope,
      };
      return interpret(means, { run: id, version: Math.min(version, flow.version), release }, plan, observe);
    },
  });
}
