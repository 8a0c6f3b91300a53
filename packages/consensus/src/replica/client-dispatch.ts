/** Passes each request of a client to the part of the replica that handles it, whatever orders the log. */

import { type ActorRef, assertNever, type NodeId } from '@quorate/core';
import { isLeaseCertain } from '../format/clock-bound.ts';
import { callerVersionOf } from '../format/effects-version.ts';
import type { ClientRequest, MemberStatus } from '../format/message.ts';
import { noQueries } from '../format/message-codec.ts';
import type { ReplicaTuning } from '../format/tuning.ts';
import { noMachineMessage } from '../state/no-machine.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { answer, askToRetry, type Requester, reject, type StatusWatchers } from './clients.ts';
import type { CurrentOrder } from './order.ts';
import { servesFetch } from './pages/fetches.ts';
import type { Proposals } from './proposals.ts';
import type { Reads } from './reads.ts';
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
  readonly reads: Reads;
  readonly waitingReads: WaitingReads;
  readonly watchers: StatusWatchers;
  change(requester: Requester, message: ChangeRequest): void;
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
  whenCertain(requester: Requester, judge: () => void): void {
    this.#parts.reads.judgeWhenCertain(requester, () => {
      if (this.#takesOrders(requester)) judge();
    });
  }

  #read(requester: Requester, message: ClientRequest & { type: 'read' }): void {
    if (message.waits === true && servesFetch(this.#options.state.side, requester, message.queries)) return;
    // A read without queries only confirms the leader, which needs no state machine.
    if (this.#options.state.hasMachine || Buffer.compare(message.queries, noQueries) === 0)
      this.#parts.reads.read(requester, message, isLeaseCertain(this.#options.tuning));
    else reject(requester, 'ERR_MODULE_INVALID', noMachineMessage);
  }

  #listGroups(requester: Requester): void {
    if (!this.#takesOrders(requester)) return;
    this.whenCertain(requester, () => {
      const groups = [...this.#options.state.catalog.entries()];
      answer(requester, { type: 'groups', request: requester.request, groups });
    });
  }

  #readVersion(requester: Requester): void {
    if (!this.#takesOrders(requester)) return;
    this.whenCertain(requester, () => {
      const { isMachineInForce, version, effects } = this.#options.state;
      // Callers of durable actors stay at one version.
      const ofCallers = effects === undefined ? version : callerVersionOf(version);
      answer(requester, {
        type: 'version',
        request: requester.request,
        version: isMachineInForce ? ofCallers : undefined,
      });
    });
  }

  #listMembers(requester: Requester): void {
    if (!this.#takesOrders(requester)) return;
    const { node, memberStatuses } = this.#options;
    const members = memberStatuses?.();
    if (members === undefined)
      askToRetry(requester, 'ERR_NOT_LEADER', `${node} reaches no majority`, undefined);
    else answer(requester, { type: 'members', request: requester.request, members });
  }

  #takesOrders(requester: Requester): boolean {
    return takesOrders(this.#options.node, this.#parts.epochs, requester);
  }
}

/** Whether this replica leads and so may carry out an operator's request. If not, the client is redirected. */
export function takesOrders(node: NodeId, { run, isMoving }: CurrentOrder, requester: Requester): boolean {
  if (!isMoving && run.status().role === 'leader') return true;
  askToRetry(requester, 'ERR_NOT_LEADER', `${node} does not lead`, run.knownLeader);
  return false;
}
