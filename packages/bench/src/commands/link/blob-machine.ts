/** A state of any size for a member to catch up with: numbered blobs, which a snapshot saves incrementally. */
import { defineStateMachine, SnapshotMap } from '@quorate/consensus';

export type PutBlob = readonly [key: number, blob: Uint8Array];

export default defineStateMachine<PutBlob, null, null, number>({ version: 1 }, () => {
  const blobs = new SnapshotMap<number, Uint8Array>();
  return {
    apply([key, blob]) {
      blobs.set(key, blob);
      return null;
    },
    query: () => blobs.size,
    snapshot: () => blobs.snapshot(),
    restore: (saved) => blobs.restore(saved),
  };
});
