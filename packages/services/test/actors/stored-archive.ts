/** What `stored-data/write-archive.mjs` has stored. */
import type { Cluster } from '@quorate/cluster';
import { type CollectionType, DurableActors } from '@quorate/services';
import { expect } from 'vitest';

export const stateMachines = { archive: new URL('./archive.mjs', import.meta.url) };
export const patient = { timeoutMs: 60_000 };

type Methods = { note(actor: unknown, note: unknown): number; remove(actor: unknown): void };
type Archives = DurableActors<{ last: number }, Methods, { notes: CollectionType<number> }>;

export async function openArchives(cluster: Cluster): Promise<Archives> {
  return DurableActors.open(cluster, 'archive', (await import(stateMachines.archive.href)).default, patient);
}

/** @param added the notes that the actor `log` has got since */
export async function expectWhole(cluster: Cluster, ...added: string[]): Promise<void> {
  await using archives = await openArchives(cluster);
  const group = await cluster.openGroup('archive', { ...patient, stateMachine: 'archive' });
  const written = [new Map([[1n, new Date(2)]]), 'x'.repeat(5_000)];
  for (const [id, notes] of Object.entries({ snapshot: written, log: [...written, ...added] })) {
    const found = [];
    for await (const entry of archives.entries(id, 'notes', patient)) found.push(entry);
    expect(found).toEqual(notes.map((note, at) => [at + 1, note]));
    expect(await archives.get(id, patient)).toEqual({ last: notes.length });
    expect(await group.query(['inspect', id], patient)).toMatchObject({
      timers: [{ name: 'ring', atMs: Date.UTC(2120, 0) }],
    });
  }
  expect(await group.query(['counts'], patient)).toMatchObject({ actors: 2, actorsWithTimers: 2 });
  const error = expect.stringContaining('no method "missing"');
  expect(await group.query(['messages', 0], patient)).toMatchObject(
    ['snapshot', 'log'].map((fromId) => ({ fromId, toId: 'stuck', error })),
  );
}

/** Its key makes it wait for the upgrade. */
export async function noteOnce(cluster: Cluster): Promise<number> {
  await using archives = await openArchives(cluster);
  return await archives.at('log', { ...patient, idempotencyKey: 'later' }).note('later');
}

/** Opens the data, adds a note, and opens it again. */
export async function expectWholeAfterWrite(start: () => Promise<Cluster>): Promise<void> {
  {
    await using cluster = await start();
    await expectWhole(cluster);
    expect(await noteOnce(cluster)).toBe(3);
  }
  await using cluster = await start();
  expect(await noteOnce(cluster)).toBe(3);
  await expectWhole(cluster, 'later');
}
