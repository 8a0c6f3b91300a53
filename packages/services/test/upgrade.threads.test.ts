// @module-tag slow
/** The state machine of the services goes to its next version as that of an app does. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Kv, Locks, servicesGroupName } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { callVersions, newestVersionIn } from '../src/format/versions.ts';

const patient = { timeoutMs: 30_000 };
const next = newestVersionIn(callVersions) + 1;

test('stored keys, locks, history and leases outlast the upgrade, and the version before is refused afterwards', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(join(import.meta.dirname, 'stored-data', 'keys-locks-names', 'raft'), directory, {
    recursive: true,
  });
  const stateMachines = { [servicesGroupName]: new URL('./next-version.mjs', import.meta.url) };
  {
    await using cluster = await Cluster.start({ storage: { directory }, stateMachines });
    await using kv = await Kv.open(cluster, patient);
    await using locks = await Locks.open(cluster, patient);
    expect((await kv.get('late/object', patient))?.value).toEqual({ bytes: Uint8Array.of(7) });
    const [holder] = (await locks.holders('late').next()).value;
    expect(await kv.put('guarded', 1, { lock: { name: 'late', token: holder.token } })).toBeGreaterThan(
      holder.token,
    );
    const changes: string[] = [];
    for await (const { type, key } of kv.watch('late/', { from: '0' }))
      if (changes.push(`${type} ${key}`) === 5) break;
    // The lease was taken under version 1.
    expect(changes.slice(-2)).toEqual(['put late/leased', 'delete late/leased']);
    const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName, version: 1 });
    await expect.poll(() => group.followVersion(next, patient), { timeout: 30_000 }).toBe(next);
  }
  await using before = await Cluster.start({ storage: { directory } });
  await expect(Kv.open(before, patient)).rejects.toMatchObject({
    code: 'ERR_FOREIGN_DATA',
    message: expect.stringContaining(`written by version ${next}`),
  });
});
