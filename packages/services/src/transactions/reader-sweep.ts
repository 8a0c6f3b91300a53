/** A client that may only read cannot end an abandoned transaction whose locks it meets, so the controller does that. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { repeat } from '../client/repeat.ts';
import { openRoot } from '../shard/layout.ts';
import { Shards } from '../shard/shards.ts';
import { overdueAfterMs } from '../state/participant.ts';
import { Recovery } from './recovery.ts';

/** Sweeps all shards until the signal aborts, if the members have named clients. It never rejects. */
export async function sweepForReaders(cluster: GroupSource, signal: AbortSignal): Promise<void> {
  const { clock } = cluster;
  const { hasNamedClients, warn } = environmentOf(cluster);
  if (hasNamedClients !== true) return;
  // The pause comes first, because a client may still be creating the other shards.
  await pause(clock, overdueAfterMs, signal);
  await repeat({ clock, signal, warn, retryAfterMs: overdueAfterMs, retriesNotFound: true }, async () => {
    using call = new Call(clock, { signal });
    const shards = await Shards.open(cluster, await openRoot(cluster, call), {}, call);
    void new Recovery(shards, signal).keepSweeping(shards.under(''));
    return 'done';
  });
}
