/** The rows of a timeline for what the history records only in part, or on two pages. */
import type { WorkflowEvent } from '@quorate/services';
import type { ShownRun } from '@quorate/services/internal';
import { expect, test } from 'vitest';
import { readHistoryPage } from '../../src/console/server/history-page.ts';
import { timelineOf } from '../../src/console/server/timeline.ts';

/** The run has started at 0, and is shown at 900 ms. */
async function rowsOf(state: Partial<ShownRun>, later: WorkflowEvent[], from = 0): Promise<string[]> {
  const events: WorkflowEvent[] = [{ type: 'started', name: 'run', atMs: 0 }, ...later];
  const run = {
    status: 'running',
    startedAtMs: 0,
    waitingFor: [],
    entries: events.length,
    ...state,
  } as ShownRun;
  const history = async (_: ShownRun, at: number, count: number) => events.slice(at, at + count);
  const { rows } = timelineOf(run, await readHistoryPage({ history }, run, from), 900);
  return rows.map(({ cells: [name, outcome, , duration] }) => `${name}: ${outcome} ${duration}`.trim());
}

const retried: WorkflowEvent[] = [
  { type: 'failed', name: 'step pay #1', atMs: 100, tookMs: 50, dueAtMs: 200 },
  { type: 'completed', name: 'sleep after step pay #1', atMs: 200 },
];

test('the attempt at which a run is stuck follows the earlier ones', async () => {
  const problem = 'step pay #1, attempt 2 keeps failing: declined';
  expect(await rowsOf({ status: 'stuck', problem }, retried)).toEqual([
    'run: started',
    'step pay #1: failed 50 ms',
    'sleep after step pay #1: completed 100 ms',
    'step pay #1, attempt 2: stuck 700 ms',
  ]);
});

test('a step in progress has a row', async () => {
  expect(await rowsOf({}, retried)).toContain('step pay #1, attempt 2: running 700 ms');
  expect(await rowsOf({}, [])).toContain('next step: running 900 ms');
  expect(await rowsOf({}, [{ type: 'started', name: 'step pay #1', atMs: 100 }])).toEqual([
    'run: started',
    'step pay #1: running 800 ms',
  ]);
});

test('a wait for a notice has a duration, unless the notice came while the run was busy', async () => {
  const notice: WorkflowEvent = { type: 'notified', name: 'notice go', atMs: 300 };
  const step: WorkflowEvent = { type: 'completed', name: 'step pay #1', atMs: 400, tookMs: 350 };
  expect(await rowsOf({ status: 'waiting', waitingFor: ['notice go'] }, [])).toContain(
    'notice go: waiting 900 ms',
  );
  expect(await rowsOf({}, [notice])).toContain('notice go: notified 300 ms');
  expect(await rowsOf({}, [notice, step])).toContain('notice go: notified');
});

test('a call has its duration on the page of its start and on that of its end', async () => {
  const name = 'call till.pay #1';
  const steps = Array.from(
    { length: 460 },
    (_, at): WorkflowEvent => ({ type: 'completed', name: `step add #${at}`, atMs: 200, tookMs: 1 }),
  );
  const events: WorkflowEvent[] = [
    { type: 'started', name, atMs: 100 },
    ...steps,
    { type: 'completed', name, atMs: 500 },
  ];
  for (const from of [0, 450]) expect(await rowsOf({}, events, from)).toContain(`${name}: completed 400 ms`);
});
