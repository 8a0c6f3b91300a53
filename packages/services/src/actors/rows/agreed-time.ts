/**
 * The time of the actors under a prefix. As in the log, it comes from the clocks of the instances, and is never before that
 * of a commit that has been read, unless most clocks were set back. The clock of the database has no say.
 */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import { WallTime } from '../../state/wall-time.ts';

export interface Moment extends Pick<WallTime, 'nowMs' | 'startMs'> {
  readonly isAgreed: boolean;
}

export class AgreedTime {
  readonly #host: Pick<RowHost, 'stamp'> & { readonly rows: Pick<RowHost['rows'], 'committedTimes'> };
  readonly #wall = new WallTime();
  /** Times of commits from before the clocks were set back. They stay void when the clocks come near them again. */
  #void: readonly number[] = [];

  constructor(host: Pick<RowHost, 'stamp'> & { readonly rows: Pick<RowHost['rows'], 'committedTimes'> }) {
    this.#host = host;
  }

  /** To be called after the rows were read for which it counts. */
  now(): Moment {
    const wall = this.#wall;
    const stamp = this.#host.stamp();
    const times = this.#host.rows.committedTimes;
    const committed = new WallTime();
    this.#void = times.filter((ms) => {
      committed.nowMs = ms;
      return this.#void.includes(ms) || (stamp.isAgreed && committed.isSetBackBy(stamp.ms));
    });
    wall.advance(stamp, true);
    for (const ms of times) if (ms > wall.nowMs && !this.#void.includes(ms)) wall.nowMs = ms;
    return { nowMs: wall.nowMs, startMs: wall.startMs, isAgreed: stamp.isAgreed };
  }
}
