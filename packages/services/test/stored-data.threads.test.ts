// @module-tag slow
/** What the services have stored opens whole: see `stored-data/write.ts`. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { Kv, Locks, Names } from '@quorate/services';
import { test } from 'vitest';

test.concurrent.for(['raft', 'multi-paxos'])(
  'keys, locks and names under %s',
  async (algorithm, { expect, onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-stored-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(import.meta.dirname, 'stored-data/keys-locks-names', algorithm), directory, {
      recursive: true,
    });
    await using cluster = await Cluster.start({ storage: { directory } });
    await using kv = await Kv.open(cluster, { timeoutMs: 30_000 });
    await using locks = await Locks.open(cluster);
    await using names = await Names.open(cluster);
    for (const part of ['early', 'late']) {
      expect((await kv.get(`${part}/object`))?.value).toEqual({ bytes: Uint8Array.of(7) });
      const [holder] = (await locks.holders(part).next()).value;
      expect(holder).toMatchObject({ mode: 'exclusive', value: 'holder' });
      expect(await kv.put('guarded', 1, { lock: { name: part, token: holder.token } })).toBeGreaterThan(
        holder.token,
      );
      const file = await names.read<string>(`/${part}/sequencer`);
      expect([file?.info.ephemeral, await names.check(file?.contents as string)]).toEqual([true, true]);
      const changes: string[] = [];
      for await (const { type, key } of kv.watch(`${part}/`, { from: '0' }))
        if (changes.push(`${type} ${key.split('/')[1]}`) === 5) break;
      // The last is new: the lease has expired since the start.
      expect(changes).toEqual(['put deleted', 'delete deleted', 'put object', 'put leased', 'delete leased']);
    }
    expect(await locks.tryAcquire('released')).toBeDefined();
  },
);
