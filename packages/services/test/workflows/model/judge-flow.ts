/** The code gets from its flow what the rules promise: from steps, sleeps, waits, children and scopes, and at the end. */
import { expect } from 'vitest';
import { bodyOf, rootPath } from './interpret.ts';
import { rounds, type SleepPlan, type StepPlan } from './plan.ts';
import type { EndedRun } from './play.ts';
import { cancellationOf, never, type Scope, scopeAround, scopeAt, settledAt } from './scopes.ts';
import type { Part, Trace } from './trace.ts';

export function judgeFlow(run: EndedRun, trace: Trace): void {
  for (const part of trace.values()) {
    const { plan, path, key, beganAt } = part;
    const scope = scopeAround(run, trace, path);
    if (beganAt > scope.closedAt) {
      const isServed = key !== undefined || (plan.kind === 'scope' && trace.has(bodyOf(path)));
      expect(isServed, `a closed scope gets nothing further, such as ${path}`).toBe(false);
    } else if (plan.kind === 'step') judgeStep(run, part, plan, scope);
    else if (plan.kind === 'sleep' || plan.kind === 'sleepUntil') judgeSleep(run, part, plan, scope);
    else if (plan.kind === 'notice') judgeWait(run, trace, part, plan.name, plan.name);
    else if (plan.kind === 'round')
      judgeWait(run, trace, part, `${rounds.name} #${plan.round}`, run.receipt?.appended.get(plan.round));
    else if (plan.kind === 'child') judgeChild(run, part, scope);
    else if (plan.kind === 'scope') judgeScope(run, trace, part);
  }
  judgeOrderOfUndos(run, trace);
  judgeEnd(run, trace);
}

/** The positions of the entries of all attempts. */
function positionsOf({ history }: EndedRun, key: string | undefined): number[] {
  return history.flatMap(({ name }, at) => (name.split(',')[0] === key ? [at] : []));
}

function judgeStep(run: EndedRun, { key, path, end }: Part, plan: StepPlan, scope: Scope): void {
  const { history, sightings, tickets } = run;
  if (settledAt(history, `${key}, attempt 2`) !== never)
    expect(settledAt(history, `sleep after ${key}`), `${key} is not retried after a stop`).toBeLessThan(
      scope.stoppedAt,
    );
  for (const ticket of tickets.filter((one) => one.key === key && one.remedy !== undefined))
    expect(ticket.length, `${key} does not make its run stuck after a stop`).toBeLessThanOrEqual(
      scope.stoppedAt,
    );

  for (const at of positionsOf(run, key)) {
    const { type, value, error, dueAtMs } = history[at] ?? expect.unreachable();
    if (type === 'started') continue;
    if (dueAtMs === undefined)
      expect([end?.at, end?.value, end?.error?.message], `the code gets the end of ${key}`).toEqual([
        at,
        value,
        error?.message,
      ]);
    const sighting = sightings.find(({ token }) => token === (value ?? error?.message));
    const isAfterStop = at > scope.stoppableAt;
    if (sighting === undefined || sighting.end === 'aborted') {
      const isInterrupted = plan.name === 'stream' && isAfterStop;
      const isGivenUp = sighting === undefined && sightings.some((one) => one.end === 'killed');
      expect(isInterrupted || isGivenUp, `${key} ends by itself: ${error?.message}`).toBe(true);
      continue;
    }
    expect(sighting.order.path, 'a result belongs to its arguments').toBe(path);
    if (plan.name === 'insist' && type === 'failed' && dueAtMs === undefined)
      expect(plan.run === 'refuses' || isAfterStop, `${key} makes its run stuck, and does not fail`).toBe(
        true,
      );
  }
}

function judgeSleep({ history }: EndedRun, { key, end }: Part, plan: SleepPlan, scope: Scope): void {
  const endedAt = settledAt(history, key);
  // The function's own sleeps outlast its return, as in every release.
  const droppedAt = scope.path === rootPath ? scope.stoppedAt : scope.closedAt;
  const isDropped = endedAt === never || endedAt > droppedAt;
  expect(end?.at, `${key} ends unless its scope has closed`).toBe(isDropped ? undefined : endedAt);
  const asked = history.find(({ name }) => name === key);
  if (asked === undefined) return;
  const fromMs = plan.kind === 'sleep' ? asked.atMs : (history[0]?.atMs ?? 0);
  expect(Math.max(asked.dueAtMs ?? 0, asked.atMs), `${key} is due in time`).toBe(
    Math.max((plan.isDelay ? 0 : fromMs) + plan.ms, asked.atMs),
  );
}

/** A wait of a scope that has returned still gets its notice. */
function judgeWait(run: EndedRun, trace: Trace, part: Part, name: string, value: string | undefined): void {
  const scope = scopeAround(run, trace, part.path);
  const dueAt = Math.max(part.beganAt, settledAt(run.history, `notice ${name}`));
  const isOwed =
    part.beganAt < scope.closedAt &&
    dueAt < Math.min(scope.stoppableAt, scopeAt(run, trace, rootPath).closedAt);
  if (dueAt > scope.stoppedAt) expect(part.end, `a stopped scope does not get ${name}`).toBeUndefined();
  else if (isOwed || part.end !== undefined)
    expect(part.end, `the code gets ${name}`).toMatchObject({ at: dueAt, value });
}

function judgeChild(run: EndedRun, { key }: Part, scope: Scope): void {
  const [askedAt, endedAt] = positionsOf(run, key);
  if (askedAt === undefined) return;
  expect(endedAt, `the run waits for ${key}`).toBeDefined();
  const isCancelled = positionsOf(run, `cancel of ${key}`).length > 0;
  const isUnfinished = (endedAt ?? never) > scope.closedAt;
  // A cancellation of the run drops what no worker has begun, and the child may have ended by then.
  if (isCancelled || run.state.cancelled === 'no')
    expect(isCancelled, `${key} is cancelled if its scope closes first`).toBe(isUnfinished);
}

function judgeScope(run: EndedRun, trace: Trace, { plan, path, key, end }: Part): void {
  const scope = scopeAt(run, trace, path);
  const timeout = run.history.find(({ name }) => name === key);
  if (timeout !== undefined && plan.kind === 'scope')
    expect(timeout.dueAtMs, `${key} is due in time`).toBe(timeout.atMs + (plan.options.timeoutMs ?? 0));
  // Like a step in flight, a scope can still return to surroundings that have been stopped.
  if (end === undefined || (end.error === undefined && scopeAround(run, trace, path).stoppableAt <= end.at))
    return;

  const body = trace.get(bodyOf(path))?.end;
  if (scope.timedOutAt === scope.closedAt)
    expect(end.error?.code, `the scope ${path} throws at its timeout`).toBe('ERR_ASK_TIMEOUT');
  else {
    expect(body?.at, `the scope ${path} ends as its body did, unless it was stopped`).toBe(scope.closedAt);
    expect(end.error, `the scope ${path} ends as its body did`).toBe(body?.error);
  }
  for (const inner of trace.values()) {
    if (!inner.path.startsWith(bodyOf(path)) || !['step', 'call', 'child'].includes(inner.plan.kind))
      continue;
    const keys = [inner.key];
    // The undos of a scope that has returned stay for later, unlike those of an inner scope that was stopped.
    const isStopped = scopeAround(run, trace, inner.path).stoppedAt <= scope.closedAt;
    if (end.error !== undefined || isStopped) keys.push(`undo of ${inner.key}`);
    const later = keys.flatMap((one) => positionsOf(run, one)).filter((at) => at > end.at);
    expect(later, `the scope ${path} ends after ${keys.join(' and ')}`).toEqual([]);
  }
}

/** Within a scope, the undos follow all steps, and the latest runs first. */
function judgeOrderOfUndos(run: EndedRun, trace: Trace): void {
  const steps = [...trace.values()].filter(({ plan }) => plan.kind === 'step');
  const scopeOf = ({ path }: Part) => scopeAround(run, trace, path).path;
  for (const scope of new Set(steps.map(scopeOf))) {
    const keys = steps.filter((step) => scopeOf(step) === scope).map(({ key }) => key);
    const positions = [
      ...keys.flatMap((key) => positionsOf(run, key)).sort((one, other) => one - other),
      ...keys.toReversed().flatMap((key) => positionsOf(run, `undo of ${key}`)),
    ];
    expect(positions, `the undos of the scope ${scope} are in order`).toEqual(
      positions.toSorted((one, other) => one - other),
    );
  }
}

function judgeEnd(run: EndedRun, trace: Trace): void {
  const { status, error } = run.info;
  const body = trace.get(bodyOf(rootPath))?.end;
  const hasFailed = body?.error !== undefined && body.at < cancellationOf(run);
  if (hasFailed) expect([status, error?.message]).toEqual(['failed', body.error?.message]);
  else expect(status).toBe(run.state.cancelled === 'no' ? 'completed' : 'cancelled');
}
