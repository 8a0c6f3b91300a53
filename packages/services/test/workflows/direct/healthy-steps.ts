/** Long steps in direct turns, beside a rival that takes over any run whose lease ends. */
import { expect } from 'vitest';
import type { App, Apps } from './apps.ts';
import { shortRun } from './held-sagas.ts';

const ids = Array.from({ length: 20 }, (_, at) => `long ${at}`);

/** The job of a lease that has ended would wait behind those of the burst, so the steps alone might not show it. */
export async function expectLeasesOutlastBurst(worker: App, starter: App, ttlMs: number): Promise<void> {
  await starter.ask('burst', 1.5 * ttlMs);
  expect(await worker.ask('areDirect', ids), 'the leases were renewed in time').not.toContain(false);
}

/** The steps fill the slots of the worker, so that it spends its time on the trouble. */
export async function expectNoRepetition(
  apps: Apps,
  { worker, rival, ttlMs }: { readonly worker: App; readonly rival: App; readonly ttlMs: number },
  trouble: () => Promise<unknown>,
): Promise<void> {
  await worker.ask('work', { ttlMs, concurrency: ids.length });
  await rival.ask('work', { eager: false, concurrency: 4 });
  await worker.ask('startLong', ids);
  await apps.until('the steps have begun', () => apps.lines('attempt').length === ids.length);
  expect(await worker.ask('areDirect', ids), 'the worker has got its direct turns in time').not.toContain(
    false,
  );
  await trouble();
  await worker.ask('finishSteps');
  expect(await worker.ask('ends', ids)).toEqual(ids.map(() => 'completed'));
  expect(
    ids.map((id) => apps.trailOf(id)),
    'the leases were renewed in time',
  ).toEqual(ids.map(() => shortRun));
}
