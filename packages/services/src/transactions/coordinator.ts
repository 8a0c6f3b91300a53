/**
 * The coordinator of two-phase commit [Gray78], which is the client. Every decision is stored in the log of the
 * transaction's home shard [PaxosCommit], so it may die at any step: `recovery.ts` ends what it leaves.
 *
 * A prepare that runs into a lock is rejected instead of waiting, so there are no deadlocks.
 */
import { CodedError, hasCode } from '@quorate/core';
import type { Call } from '../client/call.ts';
import type { Receiver } from '../client/outcome.ts';
import { type Claimant, type Conditions, commandKind, type TransactionId } from '../format/message.ts';
import type { Shards } from '../shard/shards.ts';
import type { Access } from '../state/key-locks.ts';
import { overdueAfterMs } from '../state/participant.ts';
import { isLocked, type LockedError, type Recovery } from './recovery.ts';

/** What a transaction has read and wants to write in one shard. */
export interface ShardAccess extends Access {
  readonly shard: number;
  /** Set if the transaction has claimed its keys. */
  readonly claimant?: Claimant;
}

/** Of one commit. */
export class Coordinator {
  readonly #shards: Shards;
  readonly #recovery: Recovery;
  /** The shards that have prepared, each with the id. */
  readonly #prepared: (readonly [shard: number, id: TransactionId])[] = [];
  #hasGivenUp = false;
  /** The first lock that a prepare has met. */
  #met: readonly [shard: number, lock: LockedError] | undefined;

  constructor(shards: Shards, recovery: Recovery) {
    this.#shards = shards;
    this.#recovery = recovery;
  }

  /**
   * @param conditions checked at home, together with the decision
   * @param beforeDecision is called when all shards have prepared, and aborts the transaction if it throws
   * @throws CodedError after any but ERR_OUTCOME_UNKNOWN nothing is written
   */
  async commit(
    home: ShardAccess,
    others: readonly ShardAccess[],
    conditions: Conditions,
    call: Call,
    beforeDecision?: () => void,
  ): Promise<void> {
    const shards = others.map(({ shard }) => shard);
    const id = await this.prepareAll(home, others, call);
    let commits: boolean;
    try {
      beforeDecision?.();
      commits = await this.decide(id, conditions, call);
    } catch (error) {
      void this.#recovery.end(id, shards);
      throw this.onlyReads([home, ...others]) && hasCode(error, 'ERR_OUTCOME_UNKNOWN')
        ? aborted("the validation of the transaction's reads got no response")
        : error;
    }
    const finished = this.#recovery.finishAll(id, commits, shards);
    if (!commits)
      throw aborted(`the transaction took more than ${overdueAfterMs} ms to commit, and was aborted`);
    // It is committed whatever happens now. The wait keeps its changes out of a watch that begins next.
    await call.atMost(overdueAfterMs, finished);
  }

  onlyReads(accessed: readonly ShardAccess[]): boolean {
    return accessed.every(({ writes }) => writes.length === 0);
  }

  /**
   * The first phase: prepares the home shard, and then all others concurrently. If it fails, each shard is
   * unlocked when it has answered.
   */
  async prepareAll(home: ShardAccess, others: readonly ShardAccess[], call: Call): Promise<TransactionId> {
    try {
      const id = await this.prepare(
        [home],
        [home.shard, 0],
        others.map(({ shard }) => shard),
        call,
      );
      return await this.prepare(others, id, [], call);
    } catch (error) {
      this.#hasGivenUp = true;
      for (const [shard, id] of this.#prepared) this.#unlock(shard, id);
      // The transaction has released its own locks, so it may wait now.
      if (this.#met !== undefined) await this.#recovery.waitForLock(...this.#met, call);
      throw hasCode(error, 'ERR_OUTCOME_UNKNOWN') ? aborted('the vote of a shard was lost') : error;
    }
  }

  /**
   * Resolves when all these shards have prepared. The commands outlast the call, so that the coordinator learns which locks
   * it has to release. A shard that has rejected it holds nothing, and one that has not answered is swept.
   */
  prepare(
    accessed: readonly ShardAccess[],
    given: TransactionId,
    others: readonly number[],
    call: Call,
  ): Promise<TransactionId> {
    const step = call.beginStep<TransactionId>();
    let missing = accessed.length;
    for (const { shard, reads, writes, claimant } of accessed) {
      const vote: Receiver<number> = {
        resolve: (number) => {
          const id = [given[0], number] as const;
          this.#recovery.sweepSoon(shard);
          if (this.#hasGivenUp) this.#unlock(shard, id);
          else this.#prepared.push([shard, id]);
          if (--missing === 0) step.resolve(id);
        },
        reject: (error) => {
          this.#recovery.sweepSoon(shard);
          if (isLocked(error)) this.#met ??= [shard, error];
          step.reject(error);
        },
      };
      const command = [commandKind.prepare, given, others, reads, writes] as const;
      this.#shards.at(shard).submit(command, vote, call.deadlineMs + overdueAfterMs, undefined, claimant);
    }
    return step.promise;
  }

  /**
   * Asked once only. Another may finish a committed transaction and have its record forgotten, and a second question
   * would then be told that it was aborted.
   * @returns whether it is committed
   */
  decide(id: TransactionId, conditions: Conditions, call: Call): Promise<boolean> {
    return this.#shards.at(id[0]).proposeIn(call, [commandKind.decide, id, true, conditions]);
  }

  /** Only the coordinator can commit, so it need not wait for home to know the outcome. */
  #unlock(shard: number, id: TransactionId): void {
    if (shard === id[0]) void this.#recovery.end(id, []);
    else void this.#recovery.finishAll(id, false, [shard]);
  }
}

function aborted(why: string): CodedError {
  return new CodedError('ERR_CONFLICT', why, {});
}
