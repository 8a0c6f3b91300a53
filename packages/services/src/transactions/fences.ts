/**
 * Keeps a transaction of a sharded store from creating jobs after its lock has passed to another holder.
 *
 * The lock is in a shard, and can be lost between its check and the decision in the root group. So the transaction also locks a
 * fence there: a key that names the lock and its token. That group has no keys of the app, and a fence is never stored.
 *
 * While a shard has prepared a transaction with jobs, it flags its grants, and the new holder waits for the fences of earlier
 * ones before it uses the lock. The root group aborts an overdue transaction with a fence.
 */
import type { Call } from '../client/call.ts';
import { noConditions, type Unfinished } from '../format/message.ts';
import { rootShard, type Shards } from '../shard/shards.ts';
import { Recovery } from './recovery.ts';

type Held = readonly [name: string, token: number];

/** The fences of a lock sort by their tokens. */
export function fenceOf(name: string, token: number): string {
  return `${JSON.stringify(name)}/${String(token).padStart(16, '0')}`;
}

/** Resolves when the transactions under earlier tokens have committed or aborted. */
export async function waitForFences(
  shards: Shards,
  recovery: Recovery,
  [name, token]: Held,
  call: Call,
): Promise<void> {
  const reads = { keys: [], ranges: [['', fenceOf(name, 0), fenceOf(name, token), 0, 0, true]] } as const;
  await recovery.pastLocks(rootShard, call, () =>
    call.read((options) => shards.root.query(['validate', reads, noConditions], options)),
  );
}

/** The same after a grant. It needs the root group only if the lock's shard has unfinished transactions. */
export async function settleEarlierHolders(
  shards: Shards,
  held: Held,
  call: Call,
  closed: AbortSignal,
): Promise<void> {
  const { count } = await shards.at(shards.shardOf(held[0])).waitFor<Unfinished>(['unfinished', 0], call);
  if (count > 0) await waitForFences(shards, new Recovery(shards, closed), held, call);
}
