/** What all parts of the state machine share: the revision, and the context of the entry that is being applied. */
import type { WakeContext } from '@quorate/consensus';

export class MachineContext {
  /** Grows with every write, lease and grant of a lock. */
  revision = 0;
  /** Until the first entry there is no time, and no watcher to notify. */
  entry: WakeContext = { leaseTimeMs: 0, notify: () => undefined };

  nextRevision(): number {
    this.revision += 1;
    return this.revision;
  }
}
