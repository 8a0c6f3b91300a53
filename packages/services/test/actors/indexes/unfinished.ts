/** What must become of the indexes that `../stored-data/write-unfinished-indexes.mjs` has stored. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect, vi } from 'vitest';
import { idsOf, patient, type Tickets, ticketsModule } from './desk.ts';
import { definitionAt } from './tickets.mjs';

export const releases = ['0.9.0'];
export const stateMachines = { stale: ticketsModule('indexed'), scanning: ticketsModule('ada') };

export const storedBy = (release: string, name: string): string =>
  join(import.meta.dirname, `../stored-data/unfinished-indexes-${release}`, name);

/** @param writing names the file with the cursor, which works only if the index itself has been kept */
export async function expectIndexesFinish(
  cluster: Cluster,
  release: string,
  writing: 'directory' | 'rows',
): Promise<void> {
  const open = (name: keyof typeof stateMachines) =>
    DurableActors.open(cluster, name, definitionAt(stateMachines[name]), patient) as Promise<never>;
  const inBoth = (fate: string): string[] => [`log-${fate}`, `snapshot-${fate}`];

  await using stale: Tickets = await open('stale');
  const after = readFileSync(storedBy(release, `${writing}-cursor.txt`), 'utf8');
  const current = [...inBoth('kept'), ...inBoth('added')];
  expect(idsOf(await stale.query('byOwner', { after }, patient))).toEqual([...current, ...inBoth('changed')]);
  expect(idsOf(await stale.query('byTag', { prefix: ['x'] }, patient))).toEqual(current);
  expect(idsOf(await stale.query('byTag', { prefix: ['y'] }, patient))).toEqual(inBoth('changed'));

  await vi.waitFor(
    async () =>
      expect(await cluster.prometheus(patient)).toContain('backfill_actors{definition="scanning"} 512'),
    { timeout: patient.timeoutMs, interval: 200 },
  );
  await using scanning: Tickets = await open('scanning');
  const page = await scanning.query('byLead', { prefix: ['ada'], limit: 1_000 }, patient);
  expect(idsOf(page)).toEqual(Array.from({ length: 600 }, (_, rank) => `t${rank}`).sort());
}
