/** Validates reads whose keys may have expired since, and finds out which of them have. */
import type { Call } from '../client/call.ts';
import { type Conditions, noConditions, type ReadSet, type TransactionId } from '../format/message.ts';
import type { Shards } from '../shard/shards.ts';
import { Coordinator, type ShardAccess } from './coordinator.ts';
import type { Recovery } from './recovery.ts';

/** The wall time of each shard. It is undefined before version 4, where an expiry is a conflict. */
export type ShardTimes = ReadonlyMap<number, number | undefined>;

export function namesExpiry({ reads }: ShardAccess): boolean {
  return (
    reads.keys.some((key) => key[2] !== undefined) || reads.ranges.some((range) => range[6] !== undefined)
  );
}

export class ExpiringReads extends Coordinator {
  readonly #shards: Shards;
  readonly #recovery: Recovery;
  readonly #accessed: readonly ShardAccess[];
  readonly #times = new Map<number, number | undefined>();

  constructor(shards: Shards, recovery: Recovery, accessed: readonly ShardAccess[]) {
    super(shards, recovery);
    this.#shards = shards;
    this.#recovery = recovery;
    this.#accessed = accessed;
  }

  /** Without the keys that have expired by the returned times, the reads are those of one moment. */
  async validate(call: Call): Promise<ShardTimes> {
    const [home, ...others] = this.#accessed as readonly [ShardAccess, ...ShardAccess[]];
    if (others.length > 0) await this.commit(home, others, noConditions, call);
    else await this.#recovery.pastLocks(home.shard, call, () => this.#askTime(home.shard, home.reads, call));
    return this.#times;
  }

  /** The times are read while all keys are locked, so no key can have been given a later expiry. */
  override async decide(id: TransactionId, conditions: Conditions, call: Call): Promise<boolean> {
    await Promise.all(
      this.#accessed.map(({ shard }) => this.#askTime(shard, { keys: [], ranges: [] }, call)),
    );
    return await super.decide(id, conditions, call);
  }

  async #askTime(shard: number, reads: ReadSet, call: Call): Promise<void> {
    const nowMs = await call.read((options) =>
      this.#shards.at(shard).query<number | undefined>(['validate', reads, noConditions, true], options),
    );
    this.#times.set(shard, nowMs);
  }
}
