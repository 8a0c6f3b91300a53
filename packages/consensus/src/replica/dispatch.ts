/** Passes each decoded message to the part of the replica that handles it: one switch for peers, and one for clients. */
import { type ActorRef, assertNever, type NodeId } from '@quorate/core';
import type { ClientRequest, PeerMessage } from '../format/message.ts';
import { noQueries } from '../format/message-codec.ts';
import { noMachineMessage } from '../state/no-machine.ts';
import { mayListen } from './apply-queue.ts';
import { type Asker, answer, refuse, reject } from './clients.ts';
import { admitsChange, mayAdminister } from './guests.ts';
import type { PartsReplica, ReplicaOptions, ReplicaParts } from './parts.ts';

type PeerOptions = Pick<ReplicaOptions, 'group' | 'tuning'>;
type PeerHandlers = Pick<
  ReplicaParts,
  'applyQueue' | 'checks' | 'epochs' | 'exchange' | 'proposals' | 'reads' | 'repair' | 'upgrade'
>;
type PeerReplica = Pick<PartsReplica, 'send' | 'fail'>;

/** Handles the messages from other replicas. */
export class PeerDispatch {
  readonly #options: PeerOptions;
  readonly #parts: PeerHandlers;
  readonly #replica: PeerReplica;

  constructor(options: PeerOptions, parts: PeerHandlers, replica: PeerReplica) {
    this.#options = options;
    this.#parts = parts;
    this.#replica = replica;
  }

  receive(message: PeerMessage, from: NodeId): void {
    const { group } = this.#options;
    if ('group' in message && message.group !== group) return;
    const parts = this.#parts;
    switch (message.type) {
      case 'protocol':
        if (!this.#mayListen) return;
        return parts.epochs.receive(from, message.epoch, message.wire);
      case 'learning':
        if (!this.#mayListen) return;
        return parts.epochs.receiveLearning(from, message.epoch, message.wire);
      case 'epoch-passed':
      case 'invite':
        return parts.epochs.epochPassed(from, message.epoch);
      case 'left-behind':
        return parts.epochs.leftBehind(from, message.epoch);
      case 'ask-state':
        return parts.repair.asked(from, message);
      case 'read-index':
        return parts.reads.readForPeer(from, message);
      case 'read-index-reply':
        return parts.reads.peerHasRead(message);
      case 'state-hash':
        return this.#compare(from, message);
      case 'ask-versions':
        return this.#replica.send(from, { type: 'versions', group, ...parts.upgrade.supported });
      case 'versions':
        return parts.upgrade.heard(from, message);
      case 'snapshot-offer':
        return parts.exchange.offered(from, message);
      case 'snapshot-chunk':
        return parts.exchange.chunk(from, message);
      case 'snapshot-progress':
        return parts.exchange.progress(from, message);
      case 'placed':
        return parts.proposals.proposePlaced(message.placed);
      default:
        return assertNever(message, 'peer message');
    }
  }

  /** While the state is in doubt nothing is applied, and only the protocol can resolve the doubt. */
  get #mayListen(): boolean {
    const { repair, applyQueue } = this.#parts;
    return repair.isInDoubt || mayListen(applyQueue.waitingBytes, this.#options.tuning.uncommittedBytesMax);
  }

  /** Another replica has reported its state hash. */
  #compare(from: NodeId, report: PeerMessage & { type: 'state-hash' }): void {
    try {
      this.#parts.checks.heard(from, report);
      this.#parts.repair.heardOfSoundState(from);
    } catch (error) {
      // The error means that this replica's state is wrong, not that the message is invalid.
      this.#replica.fail(error);
    }
  }
}

type ClientOptions = Pick<ReplicaOptions, 'node' | 'state' | 'memberStatuses' | 'isPlaced' | 'tuning'>;
type ClientHandlers = Pick<
  ReplicaParts,
  'epochs' | 'proposals' | 'reads' | 'reconfiguration' | 'transfer' | 'upgrade' | 'waitingReads' | 'watchers'
>;

/** Handles the requests of clients. */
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
        return this.#transferTo({ client, request: message.request }, message.to);
      case 'reconfigure':
        return this.#reconfigure({ client, request: message.request }, message);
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
    // A read without queries only confirms the leader, which needs no state machine.
    if (this.#options.state.hasMachine || Buffer.compare(message.queries, noQueries) === 0)
      this.#parts.reads.read(asker, message);
    else reject(asker, 'ERR_MODULE_INVALID', noMachineMessage);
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
      const { hasMachine, version } = this.#options.state;
      answer(asker, { type: 'version', request: asker.request, version: hasMachine ? version : undefined });
    });
  }

  #listMembers(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    const { node, memberStatuses } = this.#options;
    const members = memberStatuses?.();
    if (members === undefined) refuse(asker, 'ERR_NOT_LEADER', `${node} reaches no majority`, undefined);
    else answer(asker, { type: 'members', request: asker.request, members });
  }

  #reconfigure(asker: Asker, { change, withinMs }: ClientRequest & { type: 'reconfigure' }): void {
    const { reconfiguration, upgrade } = this.#parts;
    const { isPlaced, tuning } = this.#options;
    if (!admitsChange(asker, change, isPlaced === true || tuning.isNetworked === true)) return;
    if (this.#takesOrders(asker)) reconfiguration.begin(asker, upgrade.carriedOver(change), withinMs);
  }

  #transferTo(asker: Asker, to: NodeId): void {
    if (!mayAdminister(asker, 'a transfer of leadership')) return;
    if (this.#takesOrders(asker)) this.#parts.transfer.begin(asker, to, this.#parts.epochs.run);
  }

  /** Whether this replica leads and so may carry out an operator's request. If not, the client is redirected. */
  #takesOrders(asker: Asker): boolean {
    const { run, isMoving } = this.#parts.epochs;
    if (!isMoving && run.status().role === 'leader') return true;
    refuse(asker, 'ERR_NOT_LEADER', `${this.#options.node} does not lead`, run.knownLeader);
    return false;
  }
}
