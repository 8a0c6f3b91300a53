/** The names of the named groups, from the snapshot and the log of group 0, without running any state machine. */

import { GroupCatalog } from '@quorate/consensus/format/group-catalog';
import { decodePayload, type Payload } from '@quorate/consensus/format/payload';
import { SnapshotChunks } from '@quorate/consensus/state/snapshot-chunks';
import { decodeValue } from '@quorate/core';
import type { LogInspection, SnapshotFile } from '@quorate/storage/internal';

/** Where the header of a snapshot has the catalog: see `ReplicatedState.snapshot`. */
const catalogField = 13;

/** @param snapshot the newest of group 0. @returns by number, removed groups too */
export async function groupNames(
  log: LogInspection,
  snapshot: SnapshotFile | undefined,
): Promise<Map<number, string>> {
  const catalog = new GroupCatalog();
  if (snapshot !== undefined) catalog.restore((await headerOf(snapshot))[catalogField]);
  const names = new Map([...catalog.entries()].map(({ number, name }) => [number, name]));
  for (const { epoch, entries } of await log.entriesOf(0)) {
    if (epoch < (snapshot?.epoch ?? 0)) continue;
    for (const entry of entries) {
      const payload = payloadOf(entry.payload);
      if (payload?.type === 'stop') break;
      if (payload?.type === 'remove-group') catalog.remove(payload);
      if (payload?.type !== 'create-group' || payload.epoch === undefined) continue;
      const group = catalog.create(payload.wanted, payload.epoch, payload.members);
      if (group !== undefined) names.set(group.number, group.name);
    }
  }
  return names;
}

async function headerOf(snapshot: SnapshotFile): Promise<readonly unknown[]> {
  const chunks = snapshot.read();
  try {
    const reader = new SnapshotChunks(chunks);
    const header = decodeValue(await reader.take(new DataView((await reader.take(4)).buffer).getUint32(0)));
    return Array.isArray(header) ? header : [];
  } finally {
    await chunks.return(undefined);
  }
}

/** Replicas ignore what they cannot decode, such as a no-op. */
function payloadOf(bytes: Uint8Array): Payload | undefined {
  try {
    return decodePayload(bytes);
  } catch {
    return undefined;
  }
}
