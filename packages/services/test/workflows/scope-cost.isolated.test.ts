// @module-tag slow
// @module-tag rotating
/** The cost of a run's scopes grows no faster than their number. A history is made up here, so no cluster hides that. */
import { defineWorkflow, type Flow } from '@quorate/services';
import { expect, test } from 'vitest';
import { Execution } from '../../src/workflows/execution.ts';
import { codeOf } from '../../src/workflows/workflow-code.ts';
import { range } from '../contract/steps.ts';

const steps = { book: { run: () => undefined, undo: () => undefined } };
type Booking = Flow<typeof steps>;
type Part = (flow: Booking) => Promise<unknown>;

/** Each returns with a wait, an undo and a timeout left over, or else is undone. */
const part = ({ scope, steps, waitFor }: Booking, at: number) =>
  scope(
    async () => {
      await Promise.race([steps.book(), waitFor('stop')]);
      if (at % 4 === 0) throw new Error('sold out');
    },
    { timeoutMs: 60_000 },
  ).catch(() => undefined);

const shapes: Record<string, (count: number) => Part> = {
  'in a row': (count) => async (flow) => {
    for (const at of range(count)) await part(flow, at);
  },
  'side by side': (count) => (flow) => Promise.all(range(count).map((at) => part(flow, at))),
};

/** A turn ends after every entry, which is the worst case for the work that each report takes. */
async function cpuMsOf(run: Part): Promise<number> {
  const terms = { runId: 'run', version: 1, isForced: false, cancelled: 'no' } as const;
  const code = codeOf('order', defineWorkflow({ steps, run }));
  const execution = new Execution(code, 'a', terms, () => new Promise(setImmediate));
  const before = process.cpuUsage();
  await execution.take({ kind: 'started', atMs: 0 });
  while (execution.operations.hasFresh)
    for (const { key, print, work, isAsked } of execution.operations.takeFresh()) {
      const due = work.kind === 'sleep' && { dueAtMs: 60_000 };
      await execution.take(
        isAsked
          ? { kind: 'settled', key, ok: true, atMs: 0 }
          : { kind: 'asked', key, print, atMs: 0, ...due },
      );
      execution.takeNeedlessAlarms();
      void execution.waitingFor;
    }
  expect([execution.problem, execution.end?.status]).toEqual([undefined, 'completed']);
  return process.cpuUsage(before).user / 1_000;
}

test.each(Object.entries(shapes))('10,000 scopes %s cost each about what 1,000 do', async (_, shape) => {
  await cpuMsOf(shape(300));
  const ratioMax = 25;
  let ratio = Number.POSITIVE_INFINITY;
  // Other load can double a CPU time once, whereas a quadratic cost would exceed the limit in every round.
  for (let round = 0; round < 3 && ratio >= ratioMax; round++) {
    const fewMs = await cpuMsOf(shape(1_000));
    ratio = (await cpuMsOf(shape(10_000))) / fewMs;
  }
  expect(ratio).toBeLessThan(ratioMax);
});
