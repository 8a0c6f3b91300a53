// @module-tag slow
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { readStoredCluster } from '@quorate/cluster/maintenance/inspection/stored-cluster';
import { DurableActors, Kv } from '@quorate/services';
import { StoredServices } from '@quorate/services/internal';
import { expect, onTestFinished, test } from 'vitest';

const patient = { timeoutMs: 60_000 };
const notebook = new URL('../actors/notebook.mjs', import.meta.url);

test('after a small write, a stop saves large actors again but not a large store, and loses nothing', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-stop-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const start = () => Cluster.start({ nodes: 1, storage: { directory }, stateMachines: { notebook } });
  async function snapshotsAfter(keys: string[], text: string): Promise<string[]> {
    await using cluster = await start();
    const kv = await Kv.open(cluster, patient);
    const actors = await DurableActors.open(
      cluster,
      'notebook',
      (await import(notebook.href)).default,
      patient,
    );
    for (const key of keys) await kv.put(key, { text }, patient);
    for (const id of keys)
      await (actors.at(id, patient) as unknown as { write(text: string): unknown }).write(text);
    await cluster.stop();
    return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.qsnap'),
    );
  }
  const before = await snapshotsAfter(['a', 'b'], 'x'.repeat(600_000));
  const after = await snapshotsAfter(['c'], 'short');
  const isNewAndLarge = (name: string) =>
    !before.includes(name) && statSync(join(directory, name)).size > 2 ** 20;
  const rewritten = after.filter(isNewAndLarge).map((name) => statSync(join(directory, name)).size);
  // The store is twice as large as the actors, because its history also has the values.
  expect(rewritten.map((bytes) => Math.round(bytes / 600_000))).toEqual([2]);

  const stored = new StoredServices(await readStoredCluster(directory));
  onTestFinished(() => stored.stop());
  expect((await (await Kv.open(stored)).get('c'))?.value).toEqual({ text: 'short' });
  await using cluster = await start();
  expect((await (await Kv.open(cluster, patient)).get('c', patient))?.value).toEqual({ text: 'short' });
});
