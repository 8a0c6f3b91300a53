/** A run is stuck at each mistake that the rules name, unless it is forced, and at nothing that is right. */
import { expect } from 'vitest';
import { repetitionOf, rootPath } from './interpret.ts';
import type { EndedRun } from './play.ts';
import { scopeAt } from './scopes.ts';
import type { Part, Trace } from './trace.ts';

export function judgeObjections(run: EndedRun, trace: Trace): void {
  const { info, history, objections, isForced } = run;
  const parts = [...trace.values()];
  const requests = parts.filter(
    ({ plan }) =>
      (plan.kind === 'child' && plan.version === undefined) || ('isDelay' in plan && plan.isDelay),
  );
  const bugs = parts.filter(({ plan }) => plan.kind === 'bug' && !plan.isCaught);
  const doubtsBefore = (length: number) => parts.filter((part) => isInDoubt(run, trace, part, length));

  for (const { problem, length, isOfEnd } of objections) {
    const named = isOfEnd ? doubtsBefore(length) : requests;
    const isRight = problem.startsWith('a branch')
      ? bugs.length > 0
      : named.some(({ key }) => problem.startsWith(`${key} `));
    expect(isRight, `only a mistake makes a run stuck: ${problem}`).toBe(true);
  }
  if (isForced) return;
  for (const { key } of requests)
    expect(
      history.filter(({ name }) => name === key),
      `${key} makes its run stuck`,
    ).toEqual([]);
  if (info.status !== 'completed' || objections.length > 0) return;
  expect(
    doubtsBefore(history.length).map(({ key }) => key),
    'a failed step that may have taken effect is undone, repeated or reported',
  ).toEqual([]);
  const { closedAt } = scopeAt(run, trace, rootPath);
  expect(
    bugs.filter(({ beganAt }) => beganAt < closedAt),
    'a bug in a branch is caught or reported',
  ).toEqual([]);
}

/** @param length that of the history so far */
function isInDoubt(run: EndedRun, trace: Trace, { plan, path, key, end }: Part, length: number): boolean {
  if (plan.kind !== 'step' || plan.name === 'look' || end?.error === undefined || end.at >= length)
    return false;
  const isRefused = run.sightings.some(({ token, isRefused }) => isRefused && token === end.error?.message);
  const isUndone = run.history.slice(0, length).some(({ name }) => name === `undo of ${key}`);
  const repeated = trace.get(repetitionOf(path))?.end;
  const isRepeated = repeated !== undefined && repeated.error === undefined && repeated.at < length;
  return !isRefused && !isUndone && !isRepeated;
}
