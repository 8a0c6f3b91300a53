/** The group of a database. It is called under version 1 until a call needs version 2, because tools read old data without raising it. */

import { databaseMachine } from '@quorate/cluster/app/app-modules';
import { type Environment, environmentOf } from '@quorate/cluster/groups/environment';
import type { Group } from '@quorate/cluster/groups/group';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { QueryOptions } from '@quorate/consensus/client/queries';
import { type CallOptions, callTimeoutMsDefault, owned } from '@quorate/consensus/client/waiting-call';
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { isRenewal } from './transactions/tickets.ts';

type Calls = Pick<Group, 'propose' | 'query' | 'followVersion'> & Partial<Pick<Group, 'session'>>;

export const databaseService = {
  name: databaseMachine.key,
  stateMachine: databaseMachine.module.href,
  callerVersion: 1,
};

const askEveryMs = 100;

export class DatabaseGroup {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly environment: Environment;
  /** Whether version 2 is known to be in force. */
  isUpgraded = false;
  readonly #calls: Calls;
  /** Renewals have a session of their own, so that they do not queue behind writes that the leader has refused. */
  #renewals: Pick<Calls, 'propose'> | undefined;

  constructor(cluster: GroupSource, calls: Calls) {
    this.clock = cluster.clock;
    this.stopped = cluster.stopped;
    this.environment = environmentOf(cluster);
    this.#calls = calls;
  }

  propose<Result>(command: unknown, options?: CallOptions): Promise<Result> {
    if (!isRenewal(command)) return this.#calls.propose(owned(command), options) as Promise<Result>;
    this.#renewals ??= this.#calls.session?.() ?? this.#calls;
    return this.#renewals.propose(command, options) as Promise<Result>;
  }

  query<Answer>(query: unknown, options?: QueryOptions): Promise<Answer> {
    const answer = this.#calls.query(owned(query), options) as Promise<Answer>;
    // Unlike a watch, a statement or a piece of a long read has to get its answer before a shutdown.
    if (options?.wait) this.environment.countInFlight?.(answer);
    return answer;
  }

  /** A new group rises by itself within moments. @throws CodedError ERR_UPGRADE_PENDING shortly before the deadline */
  async awaitUpgrade(options: CallOptions = {}): Promise<void> {
    const deadlineMs = this.clock.nowMs() + (options.timeoutMs ?? callTimeoutMsDefault);
    const leftMs = (): number => Math.max(1, deadlineMs - this.clock.nowMs());
    while ((await this.#calls.followVersion(2, { ...options, timeoutMs: leftMs() })) < 2) {
      if (leftMs() < 3 * askEveryMs) throw upgradePending();
      await pause(this.clock, askEveryMs, options.signal);
    }
    this.isUpgraded = true;
  }
}

function upgradePending(): CodedError {
  const line = 'this call needs version 2 of the database, to which its group has not been upgraded yet';
  return new CodedError('ERR_UPGRADE_PENDING', line, { needed: 2, inForce: 1 });
}
