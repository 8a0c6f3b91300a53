/** Passes each request of a client to the part of the replica that handles it, whatever orders the log. */

import { type ActorRef, assertNever, type NodeId } from '@quorate/core';
import { isLeaseCertain } from '../../format/clock-bound.ts';
import { typesQuestion } from '../../format/earlier-releases.ts';
import { callerVersionOf } from '../../format/effects-version.ts';
import { keepsTypes } from '../../format/level.ts';
import type { ClientRequest, MemberStatus } from '../../format/message.ts';
import { noQueries } from '../../format/message-codec.ts';
import type { ReplicaTuning } from '../../format/tuning.ts';
import { noMachineMessage } from '../state/no-machine.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { type Asker, answer, refuse, reject, type StatusWatchers } from './clients.ts';
import type { CurrentOrder } from './order.ts';
import { servesFetch } from './pages/fetches.ts';
import type { Proposals } from './proposals.ts';
import type { Reads } from './reads.ts';
import type { Upgrade } from './upgrade.ts';
import type { WaitingReads } from './waiting-reads.ts';

export type ChangeRequest = ClientRequest & { readonly type: 'transfer' | 'reconfigure' };

interface ClientOptions {
  readonly node: NodeId;
  readonly state: ReplicatedState;
  /** Absent on etcd, where there is no lease. */
  readonly tuning?: ReplicaTuning;
  readonly memberStatuses?: (() => readonly MemberStatus[] | undefined) | undefined;
}

interface ClientHandlers {
  readonly epochs: CurrentOrder;
  readonly proposals: Pick<Proposals, 'receive'>;
  readonly upgrade: Pick<Upgrade, 'levelObstacle'>;
  readonly reads: Reads;
  readonly waitingReads: WaitingReads;
  readonly watchers: StatusWatchers;
  change(asker: Asker, message: ChangeRequest): void;
}

export class ClientDispatch {
  readonly #options: ClientOptions;
  readonly #parts: ClientHandlers;

  constructor(options: ClientOptions, parts: ClientHandlers) {
    this.#options = options;
    this.#parts = parts;
  }

  receive(message: ClientRequest, client: ActorRef): void {
    const parts = this.#parts;
    switch (message.type) {
      case 'propose':
        return parts.proposals.receive(
          { client, request: message.request },
          message.payload,
          message.version,
        );
      case 'read':
        return this.#read({ client, request: message.request }, message);
      case 'cancel-read':
        return parts.waitingReads.cancel({ client, request: message.read });
      case 'transfer':
      case 'reconfigure':
        return parts.change({ client, request: message.request }, message);
      case 'list-groups':
        return this.#listGroups({ client, request: message.request });
      case 'list-members':
        return this.#listMembers({ client, request: message.request });
      case 'read-version':
        return this.#readVersion({ client, request: message.request });
      case 'watch-status':
        return parts.watchers.watch(client);
      default:
        return assertNever(message, 'client request');
    }
  }

  /** Calls `judge` once the state is known to be current, if this replica still leads then. Otherwise redirects the client. */
  whenCertain(asker: Asker, judge: () => void): void {
    this.#parts.reads.judgeWhenCertain(asker, () => {
      if (this.#takesOrders(asker)) judge();
    });
  }

  #read(asker: Asker, message: ClientRequest & { type: 'read' }): void {
    if (Buffer.compare(message.queries, typesQuestion) === 0) return this.#tellOfTypes(asker);
    if (message.waits === true && servesFetch(this.#options.state.side, asker, message.queries)) return;
    // A read without queries only confirms the leader, which needs no state machine.
    if (this.#options.state.hasMachine || Buffer.compare(message.queries, noQueries) === 0)
      this.#parts.reads.read(asker, message, isLeaseCertain(this.#options.tuning));
    else reject(asker, 'ERR_MODULE_INVALID', noMachineMessage);
  }

  #tellOfTypes(asker: Asker): void {
    const { epochs, upgrade } = this.#parts;
    const { state } = this.#options;
    const tell = (): void => {
      if (keepsTypes(epochs.level))
        return answer(asker, {
          type: 'answers',
          request: asker.request,
          index: state.appliedIndex,
          answers: state.query([]),
        });
      const obstacle = upgrade.levelObstacle;
      if (obstacle !== undefined) reject(asker, 'ERR_UPGRADE_PENDING', obstacle);
      else refuse(asker, 'ERR_UPGRADE_PENDING', 'the level of the group is about to be raised', undefined);
    };
    // A level never falls, so only a no depends on the state being current.
    if (keepsTypes(epochs.level)) tell();
    else if (this.#takesOrders(asker)) this.whenCertain(asker, tell);
  }

  #listGroups(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    this.whenCertain(asker, () => {
      const groups = [...this.#options.state.catalog.entries()];
      answer(asker, { type: 'groups', request: asker.request, groups });
    });
  }

  #readVersion(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    this.whenCertain(asker, () => {
      const { isMachineInForce, version, effects } = this.#options.state;
      // Callers of durable actors stay at one version, and the couriers of 0.3.0 deliver to no other.
      const ofCallers = effects === undefined ? version : callerVersionOf(version);
      answer(asker, {
        type: 'version',
        request: asker.request,
        version: isMachineInForce ? ofCallers : undefined,
      });
    });
  }

  #listMembers(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    const { node, memberStatuses } = this.#options;
    const members = memberStatuses?.();
    if (members === undefined) refuse(asker, 'ERR_NOT_LEADER', `${node} reaches no majority`, undefined);
    else answer(asker, { type: 'members', request: asker.request, members });
  }

  #takesOrders(asker: Asker): boolean {
    return takesOrders(this.#options.node, this.#parts.epochs, asker);
  }
}

/** Whether this replica leads and so may carry out an operator's request. If not, the client is redirected. */
export function takesOrders(node: NodeId, { run, isMoving }: CurrentOrder, asker: Asker): boolean {
  if (!isMoving && run.status().role === 'leader') return true;
  refuse(asker, 'ERR_NOT_LEADER', `${node} does not lead`, run.knownLeader);
  return false;
}
