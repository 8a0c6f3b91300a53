/**
 * Commits a transaction of a sharded store together with its effects on jobs, which are in the root group. That group is the
 * home of the transaction, so the command that decides it also creates or completes the jobs.
 */
import type { Call } from '../client/call.ts';
import { type Conditions, commandKind, type Decision, noConditions, type TransactionId } from '../message.ts';
import type { JobEffects } from '../queue-messages.ts';
import { rootShard, type Shards } from '../shard/shards.ts';
import { Coordinator, type ShardAccess } from './coordinator.ts';
import type { Recovery } from './recovery.ts';

export const rootAccess: ShardAccess = { shard: rootShard, reads: { keys: [], ranges: [] }, writes: [] };

export class RootCoordinator extends Coordinator {
  readonly #shards: Shards;
  readonly #effects: JobEffects;
  /** The shard that would have been home, and that has the lock and the leases of the conditions. */
  #guardShard = 0;

  constructor(shards: Shards, recovery: Recovery, effects: JobEffects) {
    super(shards, recovery);
    this.#shards = shards;
    this.#effects = effects;
  }

  override commit(...[home, others, ...rest]: Parameters<Coordinator['commit']>): Promise<void> {
    this.#guardShard = home.shard;
    return super.commit(rootAccess, [home, ...others], ...rest);
  }

  override onlyReads(): boolean {
    return false;
  }

  /** All keys are locked from before the check of the conditions until after the decision, so it is as if both were one step. */
  override async decide(id: TransactionId, conditions: Conditions, call: Call): Promise<boolean> {
    const shards = this.#shards;
    if (Object.values(conditions).some((condition) => condition !== undefined))
      await call.read((options) =>
        shards.at(this.#guardShard).query(['validate', rootAccess.reads, conditions], options),
      );
    const decision = [commandKind.decide, id, true, noConditions] as const;
    const [commits] = await shards.root.propose<Decision>(
      [commandKind.commitWithJobs, this.#effects, decision],
      call.remaining(),
    );
    return commits;
  }
}
