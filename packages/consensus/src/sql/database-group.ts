/** The group of a database. It is called under version 1 until a call needs version 2, so a rolling update delays nothing. */
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { type Environment, environmentOf } from '../client/groups/environment.ts';
import type { Group } from '../client/groups/group.ts';
import type { GroupSource } from '../client/groups/group-source.ts';
import type { QueryOptions } from '../client/queries.ts';
import { type CallOptions, callTimeoutMsDefault, owned } from '../client/waiting-call.ts';
import { databaseMachine } from '../cluster/app/app-modules.ts';
import { isRenewal } from './transactions/tickets.ts';

type Calls = Pick<Group, 'propose' | 'query'> & Partial<Pick<Group, 'followVersion' | 'session'>>;

export const databaseService = {
  name: databaseMachine.key,
  stateMachine: databaseMachine.module.href,
  callerVersions: { initial: 1, atLevel3: 1 },
};

const askEveryMs = 100;

export class DatabaseGroup {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly environment: Environment;
  /** Whether version 2 is known to be in force. */
  isUpgraded = false;
  readonly #calls: Calls;
  readonly #cluster: Pick<GroupSource, 'members'>;
  /** Renewals have a session of their own, so that they do not queue behind writes that the leader has refused. */
  #renewals: Pick<Calls, 'propose'> | undefined;

  constructor(cluster: GroupSource, calls: Calls) {
    this.clock = cluster.clock;
    this.stopped = cluster.stopped;
    this.environment = environmentOf(cluster);
    this.#calls = calls;
    this.#cluster = cluster;
  }

  propose<Result>(command: unknown, options?: CallOptions): Promise<Result> {
    if (!isRenewal(command)) return this.#calls.propose(owned(command), options) as Promise<Result>;
    this.#renewals ??= this.#calls.session?.() ?? this.#calls;
    return this.#renewals.propose(command, options) as Promise<Result>;
  }

  query<Answer>(query: unknown, options?: QueryOptions): Promise<Answer> {
    return this.#calls.query(owned(query), options) as Promise<Answer>;
  }

  /** Asks the leader whether version 2 is in force, unless that is known. */
  async checkUpgrade(options?: CallOptions): Promise<boolean> {
    this.isUpgraded ||= (await this.#calls.followVersion?.(2, options)) === 2;
    return this.isUpgraded;
  }

  /** @throws CodedError ERR_UPGRADE_PENDING shortly before the deadline */
  async awaitUpgrade(options: CallOptions = {}): Promise<void> {
    if (this.#calls.followVersion === undefined) {
      const line =
        'the group that openGroup returned has no followVersion. Forward it in your wrapper of the cluster';
      throw new CodedError('ERR_OPTION_INVALID', line, { needed: 2 });
    }
    const deadlineMs = this.clock.nowMs() + (options.timeoutMs ?? callTimeoutMsDefault);
    const leftMs = (): number => Math.max(1, deadlineMs - this.clock.nowMs());
    while (!(await this.checkUpgrade({ ...options, timeoutMs: leftMs() }))) {
      if (leftMs() < 3 * askEveryMs) throw await this.#upgradePending(Math.ceil(leftMs() / 2));
      await pause(this.clock, askEveryMs, options.signal);
    }
  }

  async #upgradePending(timeoutMs: number): Promise<CodedError> {
    const members = await this.#cluster.members({ timeoutMs }).catch(() => []);
    const silent = members.flatMap(({ name, silentForMs }) =>
      silentForMs > 0 ? [`${name} does not answer`] : [],
    );
    const line =
      'this call needs version 2 of the database. Every member, and every process of a shared directory, has to be running this release of Quorate';
    const but = silent.length === 0 ? '' : `, but ${silent.join(', ')}`;
    return new CodedError('ERR_UPGRADE_PENDING', line + but, { needed: 2, inForce: 1 });
  }
}
