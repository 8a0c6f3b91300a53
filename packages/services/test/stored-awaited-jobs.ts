/** What must become of the suspects and the awaited jobs that `stored-data/write-awaited-jobs.mjs` has stored. */
import type { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import { expect, vi } from 'vitest';
import clerk from './stored-data/clerk.mjs';

const clerkModule = new URL('./stored-data/clerk.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };
const soon = { timeout: patient.timeoutMs, interval: 100 };
const later = 'a later release';
const lossesMax = { '0.6.0': 11, '0.7.0': 8, '0.8.0': 8, '0.9.0': 8 };

export const releases = ['0.6.0', '0.7.0', '0.8.0', '0.9.0'] as const;
export const stateMachines = { snapshot: clerkModule, log: clerkModule };

/** It also holds after a further start, which must deliver no reply again. */
export async function expectJobsContinue(cluster: Cluster, release: keyof typeof lossesMax): Promise<void> {
  await using jobs = await Jobs.open(cluster, { ...patient, threads: false });
  for (const part of Object.keys(stateMachines)) {
    await using actors = await DurableActors.open(cluster, part, clerk, { ...patient, jobs });
    for (const losses of [1, 2, 5, 6, 7, lossesMax[release]])
      for (const id of [`${part}-lost-${losses}-a`, `${part}-lost-${losses}-b`]) {
        expect(await jobs.wait(id, patient)).toBe(later);
        // Those with six losses were running, and have lost that worker too.
        const kept = losses === 6 ? 7 : losses;
        expect(await jobs.get(id, patient)).toMatchObject({ losses: kept, attempts: kept + 1 });
      }

    if (release !== '0.6.0' && release !== '0.7.0') {
      expect(await jobs.get(`${part}-thrown`, patient)).toMatchObject({
        state: 'failed',
        error: { cause: { message: 'declined', code: 'E_DECLINED' } },
      });
      // In the log, only a replay under the rules of version 9 gives this failure its code.
      expect(await jobs.get(`${part}-deadly`, patient)).toMatchObject({
        state: 'failed',
        losses: 10,
        error: { cause: { code: 'ERR_LEASE_EXPIRED' } },
      });
    }

    const pending = () => actors.pending('ada', patient);
    await vi.waitFor(async () => expect(await pending()).toMatchObject({ jobs: [{}], messages: [] }), soon);
    const [distant] = (await pending()).jobs;
    expect(await jobs.get(distant?.id ?? '', patient)).toMatchObject({
      queue: `${part}-distant`,
      state: 'delayed',
    });
    const replies = (await actors.get('ada', patient))?.replies ?? [];
    expect(
      replies.toSorted((one, other) => Object(one).context.localeCompare(Object(other).context)),
    ).toMatchObject([
      { context: 'cancelled', ok: false, error: { code: 'ERR_ABORTED' } },
      { context: 'completed', ok: true, value: release },
      { context: 'delayed', ok: true, value: later },
      { context: 'running', ok: true, value: later },
      { context: 'unsent', ok: true, value: later },
    ]);
  }
}
