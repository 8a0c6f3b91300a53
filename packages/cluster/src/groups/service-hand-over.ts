/** The step in which a service moves its data before the members change, as the service sees it. */

/** One phase of a change of members, as a service sees it. Any phase may be retried. */
export interface HandOver {
  /**
   * - `copy`: the joining nodes run, and nothing is committed yet. Copy the data to `members` and delete nothing. A
   *   rejection cancels the change. `replace` has no such phase.
   * - `leave`: the `leaving` nodes are about to be stopped or wiped. From when this phase resolves until `signal` aborts,
   *   nothing that was acknowledged may exist only on them. After a rejection they keep running.
   * - `fill`: the change is committed. Give new or empty members their share, and resolve when all data has its copies.
   *   After a rejection the call fails with `ERR_OUTCOME_UNKNOWN`, and repeating it runs this phase again.
   */
  readonly phase: 'copy' | 'leave' | 'fill';
  /** The nodes whose data will be gone. Empty in `fill`. */
  readonly leaving: readonly string[];
  /** Those of `leaving` whose data is gone already, so that there is no point in waiting for them. */
  readonly lost: readonly string[];
  /** The nodes that have to hold the data afterwards. */
  readonly members: readonly string[];
  /** Aborts when the phase is over or the change has failed. `leave` lasts until the nodes are gone. */
  readonly signal: AbortSignal;
  /** Call it as the work advances: by default a change fails after 30 s without progress. */
  onProgress(done: number, total: number): void;
  /**
   * Only in `leave`, in a networked cluster. It rejects if another process has changed the members again. A service
   * that directs writes to `members` calls it once it holds its own lock, because those nodes may be gone by then.
   */
  readonly confirm?: () => Promise<void>;
}

/** Rejects with `ERR_DATA_LOST` if a node that leaves has the last copy of something and cannot hand it over. */
export interface HandOverStep {
  (handOver: HandOver): Promise<void>;
  /**
   * Set it if the step stops waiting for a silent node on its own. A forced change then lets it finish, so that the data of
   * the other nodes is still moved. Otherwise a forced change abandons a step that makes no progress.
   */
  readonly hasOwnTimeouts?: boolean;
}
