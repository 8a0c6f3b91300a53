/**
 * What the code of a run has asked for and seen, and at which entry of the history. It comes from one more replay, and
 * holds no expectation: the judges compare it with the rules, and with what has really happened outside.
 */
import { setImmediate } from 'node:timers';
import type { Clock } from '@quorate/core';
import { expect } from 'vitest';
import { newExecution } from '../../../src/workflows/run-reader.ts';
import { codeOf } from '../../../src/workflows/workflow-code.ts';
import { type Code, definitionOf } from './code.ts';
import { bodyOf, type Observer } from './interpret.ts';
import type { Plan } from './plan.ts';
import type { EndedRun } from './play.ts';

/** A part of the plan that the code has reached. Its times are positions in the history. */
export interface Part {
  readonly plan: Plan;
  readonly path: string;
  readonly beganAt: number;
  /** That of its step, sleep, call or child, or of the timeout of its scope. It has none if the flow has ignored it. */
  key?: string | undefined;
  end?: {
    readonly at: number;
    /** The number of parts that have ended before it. */
    readonly rank: number;
    readonly value?: unknown;
    readonly error?: Error & { code?: string };
  };
}

/** The parts by their paths, in the order in which they began. */
export type Trace = ReadonlyMap<string, Part>;

/** The release that has run the first step. */
export function releaseOf({ history, sightings }: EndedRun): Code['release'] {
  const first = sightings.find(({ token }) => history.some(({ value }) => value === token));
  return first?.order.release === 'other' ? 'other' : 'usual';
}

export async function traceOf(run: EndedRun): Promise<Trace> {
  const trace = new Map<string, Part>();
  const known = new Set<string>();
  let at = 0;
  let ended = 0;
  const takeNewKey = (): string | undefined => {
    const keys = Array.from(execution.operations, ({ key }) => key).filter((key) => !known.has(key));
    for (const key of keys) known.add(key);
    return keys[0];
  };
  const observe: Observer = (plan, path, begin) => {
    const part: Part = { plan, path, beganAt: at };
    trace.set(path, part);
    const scope = path === bodyOf(path.slice(0, -1)) ? trace.get(path.slice(0, -1)) : undefined;
    const timeoutKey = takeNewKey();
    if (scope !== undefined) scope.key = timeoutKey;
    const promise = begin();
    if (plan.kind !== 'scope') part.key = takeNewKey();
    // The code gets the promise itself, so that it continues after as many microtasks as on a worker.
    promise.then(
      (value) => (part.end = { at, rank: ended++, value }),
      (error: Error) => (part.end = { at, rank: ended++, error }),
    );
    return promise;
  };

  const definition = definitionOf(
    { version: 2, release: releaseOf(run) },
    () => expect.unreachable(),
    observe,
  );
  const clock = { defer: (then: () => void) => void setImmediate(then) } as Clock;
  const execution = newExecution(codeOf('order', definition), run.info.id, run.state, clock);
  for (const entry of run.entries) {
    await execution.take(entry);
    at++;
  }
  expect(execution.problem, 'the code never fails to fit its own history').toBeUndefined();
  expect(execution.end?.status, 'a replay ends like the run').toBe(run.info.status);
  return trace;
}
