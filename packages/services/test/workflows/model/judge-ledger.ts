/** Each effect outside is kept or undone as the rules say, or else its run is reported as needing a person. */
import { expect } from 'vitest';
import { firstPath } from './interpret.ts';
import type { Sighting } from './outside.ts';
import type { EndedRun } from './play.ts';
import { scopeAround } from './scopes.ts';
import { releaseOf, type Trace } from './trace.ts';

export function judgeLedger(run: EndedRun, trace: Trace): void {
  judgeVersion(run);
  judgeRepetitions(run);
  judgeEffects(run, trace);
}

function judgeVersion({ info, history, receipt, isForced, sightings, tickets }: EndedRun): void {
  const rule = 'a run has the version of the code that wrote its input';
  const input = history[0]?.value as { writtenFor?: number };
  const written = receipt?.version ?? input.writtenFor;
  if (written !== undefined) expect(info.version, rule).toBe(written);
  // A customer's `force` can come during a rollback, and then lets the older code run.
  if (isForced) return;
  for (const { order } of sightings) expect(order.version, rule).toBe(info.version);
  for (const { problem } of tickets)
    expect(
      sightings.some(({ end }) => end === 'failed' || end === 'killed'),
      `only a failure needs a person: ${problem}`,
    ).toBe(true);
}

function judgeRepetitions(run: EndedRun): void {
  const { history, sightings, calls, isForced } = run;
  const entries = history.map(({ type, name }) => `${type === 'failed' ? 'completed' : type} ${name}`);
  expect(entries, 'nothing is recorded twice').toEqual([...new Set(entries)]);

  // An outage of the node loses some of what the actor has taken.
  const stored = new Set(history.map(({ value, error }) => value ?? error?.message));
  const tokensOf = (some: readonly Sighting[]) => some.map(({ token }) => token);
  for (const one of sightings) {
    const same = sightings.filter(({ key }) => key === one.key);
    const earlier = same.filter(({ attempt, isUndo }) => attempt === one.attempt && isUndo === one.isUndo);
    expect(
      tokensOf(earlier).filter((token) => one.recorded.includes(token) && stored.has(token)),
      'no recorded step runs again',
    ).toEqual([]);
    expect(tokensOf(same), 'a step has a key of its own').toEqual(
      tokensOf(sightings.filter(({ order }) => order.path === one.order.path)),
    );
    if (one.order.path === firstPath || isForced) continue;
    expect(one.order, 'a step keeps its arguments').toEqual({ ...same[0]?.order, release: releaseOf(run) });
  }

  expect(calls, 'no call counts twice').toEqual([...new Set(calls)]);
  for (const type of ['started', 'completed'])
    expect(calls, 'each call counts').toHaveLength(
      entries.filter((entry) => entry.startsWith(`${type} call `)).length,
    );
}

function judgeEffects(run: EndedRun, trace: Trace): void {
  const { info, history, sightings, tickets, receipt } = run;
  for (const { order } of sightings) expect(trace.get(order.path)?.key, 'a step was asked for').toBeDefined();
  let debts = 0;
  for (const { plan, path, key } of trace.values()) {
    if (plan.kind !== 'step' || plan.name === 'look') continue;
    const own = sightings.filter(({ order }) => order.path === path);
    const undoKey = `undo of ${key}`;
    const lastOfUndo = history.findLast(({ name }) => name.split(',')[0] === undoKey);
    const { fate } = scopeAround(run, trace, path);
    const what = `${key} at ${path}`;
    if (fate === 'kept' || (fate === 'either' && lastOfUndo === undefined)) {
      expect(
        own.filter(({ isUndo }) => isUndo),
        `${what} is kept`,
      ).toEqual([]);
    } else if (lastOfUndo?.type === 'completed') {
      expect(own.at(-1)?.isUndo, `the undo of ${what} comes last`).toBe(true);
      expect(
        own.some(({ isUndo, end }) => isUndo && end === 'succeeded'),
        `${what} is undone`,
      ).toBe(true);
    } else if (own.length > 0 || lastOfUndo !== undefined) {
      const isForced =
        receipt?.isForced || tickets.some((one) => one.key === undoKey && one.remedy === 'force');
      // An undo that works can be in flight beside another that kills its workers, and then takes the blame too.
      const isBlamed =
        tickets.some(({ key, problem }) => key === undoKey && problem.includes('its worker was lost')) &&
        sightings.some(({ isUndo, order }) => isUndo && order.plan.undo === 'kills');
      const isSkipped = isForced && (isBlamed || ['fails', 'failsAWhile', 'kills'].includes(plan.undo));
      const hasRefused = plan.undo === 'refuses' && lastOfUndo !== undefined;
      expect(hasRefused || isSkipped, `${what} is undone, unless its undo refuses or is skipped`).toBe(true);
      debts++;
    }
  }
  expect(info.undoErrors?.length ?? 0, 'undoErrors has each undo that is still owed').toBe(debts);
}
