/**
 * The coordinator of two-phase commit [Gray78], which is the client. All that it decides stands in the log of the
 * transaction's home shard [PaxosCommit], so it may die at any step: `recovery.ts` ends what it leaves.
 *
 * A prepare is refused where it meets a lock, and never waits for it. So there is no deadlock.
 */
import { CodedError, hasCode } from '@quorate/core';
import { type Call, endlessMs } from '../client/call.ts';
import { type Conditions, commandKind, type Decision, type TransactionId } from '../message.ts';
import type { Shards } from '../shard/shards.ts';
import type { Access } from './key-locks.ts';
import { overdueAfterMs } from './participant.ts';
import { isLocked, type LockedError, type Recovery } from './recovery.ts';

/** What a transaction has read and wants to write in one shard. */
export interface ShardAccess extends Access {
  readonly shard: number;
}

/** Of one commit. */
export class Coordinator {
  readonly #shards: Shards;
  readonly #recovery: Recovery;
  /** The first lock that a prepare has met. */
  #met: readonly [shard: number, lock: LockedError] | undefined;

  constructor(shards: Shards, recovery: Recovery) {
    this.#shards = shards;
    this.#recovery = recovery;
  }

  /**
   * @param conditions checked at home, together with the decision
   * @throws CodedError after any but ERR_OUTCOME_UNKNOWN nothing is written
   */
  async commit(
    home: ShardAccess,
    others: readonly ShardAccess[],
    conditions: Conditions,
    call: Call,
  ): Promise<void> {
    const shards = others.map(({ shard }) => shard);
    const id = await this.prepareAll(home, others, call);
    let commits: boolean;
    try {
      [commits] = await this.decide(id, conditions, call);
    } catch (error) {
      void this.#recovery.end(id, shards);
      const onlyReads = [home, ...others].every(({ writes }) => writes.length === 0);
      throw onlyReads && hasCode(error, 'ERR_OUTCOME_UNKNOWN')
        ? aborted('the check of its reads was not answered')
        : error;
    }
    const finished = this.#recovery.finishAll(id, commits, shards);
    if (!commits) throw aborted(`it took more than ${overdueAfterMs} ms to commit, and was aborted`);
    // It is committed whatever happens now. The wait keeps its changes out of a watch that begins next.
    await call.atMost(overdueAfterMs, finished);
  }

  /** The first phase: home, and then all others side by side. If it fails, each shard is unlocked when it has answered. */
  async prepareAll(home: ShardAccess, others: readonly ShardAccess[], call: Call): Promise<TransactionId> {
    const shards = others.map(({ shard }) => shard);
    const recorded = this.prepare(home, [home.shard, 0], shards, call);
    let votes: readonly Promise<TransactionId>[] = [];
    try {
      const id = await call.unlessAborted(() => recorded);
      votes = others.map((other) => this.prepare(other, id, [], call));
      await call.unlessAborted(() => Promise.all(votes));
      return id;
    } catch (error) {
      // Only the coordinator can commit, so it need not wait for home to know the outcome.
      recorded.then((id) => this.#recovery.end(id, []), ignore);
      for (const [at, vote] of votes.entries())
        vote.then((id) => this.#recovery.finishAll(id, false, [shards[at] as number]), ignore);
      // It has given up its own locks, so it may wait now.
      if (this.#met !== undefined) await this.#recovery.waitForLock(...this.#met, call);
      throw hasCode(error, 'ERR_OUTCOME_UNKNOWN') ? aborted('the vote of a shard was lost') : error;
    }
  }

  /** It outlasts the call, so that the coordinator learns which locks it has to release. */
  async prepare(
    { shard, reads, writes }: ShardAccess,
    id: TransactionId,
    others: readonly number[],
    call: Call,
  ): Promise<TransactionId> {
    call.throwIfAborted();
    const timeoutMs = Math.min(Math.max(0, call.leftMs) + overdueAfterMs, endlessMs);
    try {
      return await this.#shards
        .at(shard)
        .propose([commandKind.prepare, id, others, reads, writes], { timeoutMs });
    } catch (error) {
      if (isLocked(error)) this.#met ??= [shard, error];
      throw error;
    } finally {
      this.#recovery.sweepSoon(shard);
    }
  }

  /**
   * Asked once only. Another may finish a committed transaction and have its record forgotten, and a second question
   * would then be told that it was aborted.
   */
  decide(id: TransactionId, conditions: Conditions, call: Call): Promise<Decision> {
    return this.#shards.at(id[0]).propose([commandKind.decide, id, true, conditions], call.remaining());
  }
}

function aborted(why: string): CodedError {
  return new CodedError('ERR_CONFLICT', why, {});
}

/** A shard that has refused holds nothing, and one that has not answered is swept. */
function ignore(): void {}
