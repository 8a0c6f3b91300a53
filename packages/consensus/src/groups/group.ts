/**
 * A group as the app sees it: one of the replicated state machines that the nodes of a cluster carry.
 *
 * Groups share nodes, log files, links and failure detection. Each has its own leader, sessions and order of commands;
 * commands of different groups have no order.
 */

import type { NodeId } from '@quorate/core';
import { optionInvalid } from '@quorate/core';
import type { Client } from '../client/client.ts';
import type { QueryOptions } from '../client/queries.ts';
import type { Session } from '../client/session.ts';
import type { CallOptions } from '../client/waiting-call.ts';
import type {
  AnswerOf,
  AnyDefinition,
  CommandOf,
  QueryOf,
  ResultOf,
  StateMachineDefinition,
} from '../state-machine.ts';
import type { ChangeOptions } from './change-options.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { EpochOrder } from './epoch-order.ts';

export interface GroupParts {
  readonly number: number;
  readonly name: string | undefined;
  readonly client: Client;
  readonly nodes: () => readonly NodeId[];
  readonly reconfigure: (order: EpochOrder, options: ChangeOptions) => Promise<number>;
  readonly status: () => ClusterStatus;
}

/** One of the groups of a cluster, see `Cluster.group` and `Cluster.openGroup`. */
export class Group<D extends AnyDefinition = StateMachineDefinition> {
  readonly #parts: GroupParts;
  readonly #session: Session<CommandOf<D>, QueryOf<D>, ResultOf<D>, AnswerOf<D>>;

  constructor(parts: GroupParts) {
    this.#parts = parts;
    this.#session = parts.client.lastingSession() as Session<
      CommandOf<D>,
      QueryOf<D>,
      ResultOf<D>,
      AnswerOf<D>
    >;
  }

  /** The name that the group was opened by; undefined for one of the option `groups`. */
  get name(): string | undefined {
    return this.#parts.name;
  }

  /** The number of the group; 0 is the first. Named groups have numbers from 4,096 on. */
  get number(): number {
    return this.#parts.number;
  }

  /**
   * See {@link Session.propose}. The session lives as long as this object and is renewed when it has expired, so this
   * never throws `ERR_SESSION_EXPIRED`.
   */
  propose(command: CommandOf<D>, options?: CallOptions): Promise<ResultOf<D>> {
    return this.#session.propose(command, options);
  }

  /** See {@link Session.query}. */
  query(query: QueryOf<D>, options?: QueryOptions): Promise<AnswerOf<D>> {
    return this.#session.query(query, options);
  }

  /**
   * Another session, with its own exactly-once identity. A name outlives the process: opening it again ends the former
   * holder's session, and each command of that has then either taken effect or never will. `close()` a session that is
   * no longer needed, because the cluster keeps a table of them.
   *
   * @param name at most 256 characters
   * @throws CodedError `ERR_OPTION_INVALID`
   */
  session(name?: string): Session<CommandOf<D>, QueryOf<D>, ResultOf<D>, AnswerOf<D>> {
    return this.#parts.client.session(name) as Session<CommandOf<D>, QueryOf<D>, ResultOf<D>, AnswerOf<D>>;
  }

  /** The status of this group. */
  status(): ClusterStatus {
    return this.#parts.status();
  }

  /**
   * Transfers the leadership of this group to `node`; resolves when it leads. Commands that arrive meanwhile wait a
   * moment.
   *
   * @throws CodedError
   * - `ERR_OPTION_INVALID`: not a node. `ERR_ABORTED`, `ERR_STOPPED`: no leader was asked.
   * - `ERR_NO_QUORUM`: the leader stayed, or another node became leader.
   * - `ERR_OVERLOADED`: a transfer to another node was under way until the deadline.
   * - `ERR_OUTCOME_UNKNOWN`: no answer in time.
   */
  async transferLeadership(node: string, options: CallOptions = {}): Promise<void> {
    const { client, nodes } = this.#parts;
    const to = nodes().find((name) => name === node);
    if (to === undefined) throw optionInvalid('node', node, nodes().join(', '));
    await client.transfer(to, options);
  }

  /**
   * Changes the algorithm of this group alone while it serves, or moves a placed group to other `members` of the cluster.
   * Resolves with the number of the group's new epoch when that has a leader. Waits for its turn among the changes of the
   * cluster; up to 16 placed groups change side by side. The call may be repeated after any error.
   *
   * @throws CodedError as `Cluster.reconfigure`
   */
  async reconfigure(order: EpochOrder, options: ChangeOptions = {}): Promise<number> {
    return this.#parts.reconfigure(order, options);
  }
}
