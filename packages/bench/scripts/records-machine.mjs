/** Records of 1,000 bytes in a `SnapshotMap`. */
import { defineStateMachine, SnapshotMap } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  const records = new SnapshotMap();
  return {
    /** Sets `count` records, from `first` on. Other fields of a command only fill the log. */
    apply({ first, count }) {
      for (let at = first; at < first + count; at++) {
        records.set(`record ${at}`, Buffer.alloc(1_000, `${at} `).toString('latin1'));
      }
      return records.size;
    },
    query: () => records.size,
    snapshot: () => records.snapshot(),
    restore: (saved) => records.restore(saved),
  };
});
