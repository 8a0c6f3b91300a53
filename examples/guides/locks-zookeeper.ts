/** ZooKeeper's lock on `Kv`: a key for each waiter, in the order of their revisions; each watches the next lower one. */
import { randomUUID } from 'node:crypto';
import type { Entry, Kv, Lease } from 'quorate/services';

export async function zookeeperLock(kv: Kv, name: string, lease: Lease) {
  const { signal } = lease;
  const key = `${name}/${randomUUID()}`;
  const token = await kv.put(key, null, { lease });
  for (;;) {
    let lower: Entry | undefined;
    for await (const entry of kv.list(`${name}/`, { signal })) {
      if (entry.revision < token && entry.revision > (lower?.revision ?? 0)) lower = entry;
    }
    lease.signal.throwIfAborted(); // our own key may have been deleted too
    if (lower === undefined) return { token, release: () => kv.delete(key) };
    // Start the watch before the read, so that a deletion in between is not missed.
    await using deletion = kv.watch(lower.key, { signal });
    if ((await kv.get(lower.key)) !== undefined) await deletion.next();
  }
}
