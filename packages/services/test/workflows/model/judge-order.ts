/**
 * Compares a run with an execution of its plan on plain promises, which shares no code with the product. Plain promises
 * have no scopes, so this judges only the runs that have reached none.
 */
import { setImmediate as drain } from 'node:timers/promises';
import type { WorkflowEvent } from '@quorate/services';
import { expect } from 'vitest';
import { firstPath, interpret, type Means, type Order } from './interpret.ts';
import type { Plan } from './plan.ts';
import type { EndedRun } from './play.ts';
import { releaseOf, type Trace } from './trace.ts';

export async function judgeOrder(run: EndedRun, trace: Trace): Promise<void> {
  if ([...trace.values()].some(({ plan }) => plan.kind === 'scope')) return;
  const { info, state } = run;
  const expected = await executeWithoutCrashes(run);
  const isOverruled = expected?.[0] === 'completed' && state.cancelled !== 'no';
  const end = info.status === 'cancelled' ? [] : [info.result ?? info.error?.message];
  expect([info.status, ...end], 'it ends as without crashes').toEqual(isOverruled ? ['cancelled'] : expected);
}

/** The history says only when things end. What begins, and with which arguments, is up to the plan. */
async function executeWithoutCrashes(run: EndedRun): Promise<string[] | undefined> {
  const { info, history, sightings } = run;
  const counts = new Map<string, number>();
  const open = new Map<string, (event: WorkflowEvent) => void>();
  const begin = (label: string, order?: Order) =>
    new Promise((resolve, reject) => {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      open.set(`${label} #${counts.get(label)}`, ({ type, value, error }) => {
        const seen = sightings.find(({ token }) => token === (value ?? error?.message))?.order;
        if (order !== undefined && seen !== undefined && order.path !== firstPath)
          expect([seen.path.replace(/sr$/, 's'), seen.trail], 'a result belongs to its arguments').toEqual([
            order.path,
            order.trail,
          ]);
        if (type === 'completed') resolve(value);
        else reject(error);
      });
    });
  const arrived = new Map<string, unknown>();
  const waiters: (() => void)[] = [];
  // A notice that has arrived takes as many microtasks as in a flow, because that can decide a race.
  const waitFor = (name: string) =>
    new Promise((resolve) => {
      const look = () => arrived.has(`notice ${name}`) && resolve(arrived.get(`notice ${name}`));
      waiters.push(look);
      look();
    }).then((value) => value);
  const means: Means = {
    step: (name, order) => begin(`step ${name}`, order),
    sleep: () => begin('sleep'),
    sleepUntil: () => begin('sleep'),
    waitFor,
    waitForRound: (name, round) => waitFor(`${name} #${round}`),
    call: () => begin('call stock.note'),
    excuse: (branch) => void branch.catch(() => undefined),
    child: () => begin('child order'),
    scope: () => new Promise(() => undefined),
  };

  let end: string[] | undefined;
  const terms = { run: info.id, version: info.version, release: releaseOf(run) };
  void interpret(means, terms, history[0]?.value as Plan).then(
    (result) => (end = ['completed', result]),
    (error: Error) => (end = ['failed', error.message]),
  );
  for (const event of history) {
    await drain();
    if (end !== undefined) return end;
    if (event.type === 'cancelling') return ['cancelled'];
    const isRetry = event.dueAtMs !== undefined || event.name.startsWith('sleep after');
    if (event.type === 'notified') {
      arrived.set(event.name, event.value);
      for (const look of waiters) look();
    } else if (event.type !== 'started' && !isRetry) {
      const settle = open.get(event.name.replace(/, attempt.*/, ''));
      expect(settle, `the plan has begun ${event.name}`).toBeDefined();
      settle?.(event);
    }
  }
  return end;
}
