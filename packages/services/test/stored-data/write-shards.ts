/**
 * Writes a sharded store for later versions to open, after a build: `npx tsx write-shards.ts NAME`, as `write.ts` does.
 * Its shards have moved, and hold transactions whose coordinator ended before and after the decision.
 *
 * `shards-transactions` was written by the first version with shards.
 */
import { join } from 'node:path';
import { Kv } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { commandKind } from '../../src/format/message.ts';
import { Hold, intercepted, keyIn } from '../intercept.ts';

const [name] = process.argv.slice(2);
if (name === undefined) throw new Error('Usage: npx tsx write-shards.ts NAME');

async function leaveTransactions(cluster: Cluster, part: string): Promise<void> {
  for (const [state, lost] of [
    ['open', commandKind.decide],
    ['committed', commandKind.finish],
  ] as const) {
    const hold = new Hold();
    await using kv = await Kv.open(intercepted(cluster, ([kind]) => kind === lost && hold.pass()));
    kv.transact((t) => [0, 1].map((shard) => t.put(keyIn(kv, shard, `${part}/${state}`), { shard }))).catch(
      () => undefined,
    );
    await hold.reached;
  }
}

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: join(import.meta.dirname, name, algorithm) };
  await using cluster = await Cluster.start({
    algorithm,
    nodes: 2,
    storage,
    snapshotEveryBytes: 16_384,
    segmentBytes: 4_096,
  });
  // It does not sweep, or it would end the transactions.
  const kv = await Kv.open(
    intercepted(cluster, ([kind]) => kind === 'unfinished' && new Hold().pass()),
    { shards: 2, replicas: 2 },
  );
  await leaveTransactions(cluster, 'early');
  for (const shard of [0, 1]) await kv.put(keyIn(kv, shard, 'filler'), 'x'.repeat(16_000));
  await cluster.reconfigure({ members: ['a', 'b', 'c'] });
  await kv.rebalance();
  await leaveTransactions(cluster, 'late');
}
