/**
 * Commits a transaction of a sharded store together with its effects on jobs, which are in the root group. That group is the
 * home of the transaction, so the command that decides it also creates or completes the jobs.
 */
import type { Random } from '@quorate/core';
import type { Call } from '../client/call.ts';
import {
  type Conditions,
  commandKind,
  type Decision,
  noConditions,
  type TransactionId,
} from '../format/message.ts';
import type { JobEffects } from '../format/queue-messages.ts';
import { rootShard, type Shards } from '../shard/shards.ts';
import { Coordinator, type ShardAccess } from './coordinator.ts';
import { fenceOf, waitForFences } from './fences.ts';
import type { Recovery } from './recovery.ts';

export const rootAccess: ShardAccess = { shard: rootShard, reads: { keys: [], ranges: [] }, writes: [] };

export class RootCoordinator extends Coordinator {
  readonly #shards: Shards;
  readonly #recovery: Recovery;
  readonly #random: Random;
  readonly #effects: JobEffects;
  /** The shard that would have been home, and that has the lock and the leases of the conditions. */
  #guardShard = 0;

  constructor(shards: Shards, recovery: Recovery, effects: JobEffects, random: Random) {
    super(shards, recovery);
    this.#shards = shards;
    this.#recovery = recovery;
    this.#random = random;
    this.#effects = effects;
  }

  override commit(...[home, others, ...rest]: Parameters<Coordinator['commit']>): Promise<void> {
    this.#guardShard = home.shard;
    const [{ lock }] = rest;
    // The random part lets the transactions of one holder commit concurrently.
    const writes =
      lock === undefined ? [] : [[`${fenceOf(...lock)}/${this.#random.below(2 ** 30)}`] as const];
    return super.commit({ ...rootAccess, writes }, [home, ...others], ...rest);
  }

  override onlyReads(): boolean {
    return false;
  }

  /** All keys are locked from before the check of the conditions until after the decision, so it is as if both were one step. */
  override async decide(id: TransactionId, conditions: Conditions, call: Call): Promise<boolean> {
    const shards = this.#shards;
    if (conditions.lock !== undefined) await waitForFences(shards, this.#recovery, conditions.lock, call);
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
