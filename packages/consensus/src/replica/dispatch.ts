/** Passes the messages of peers, and the requests that change leader or epoch, to the parts of the replica that handle them. */
import { assertNever, type NodeId } from '@quorate/core';
import { isPaced } from '@quorate/core/internal';
import type { PeerMessage } from '../format/message.ts';
import { mayListen } from './apply-queue.ts';
import { type ChangeRequest, takesOrders } from './client-dispatch.ts';
import type { Requester } from './clients.ts';
import { admitsChange, mayAdminister } from './guests.ts';
import type { PartsReplica, ReplicaOptions, ReplicaParts } from './parts.ts';

type PeerOptions = Pick<ReplicaOptions, 'group' | 'tuning' | 'peer'>;
type PeerHandlers = Pick<
  ReplicaParts,
  'applyQueue' | 'checks' | 'clocks' | 'epochs' | 'exchange' | 'proposals' | 'reads' | 'repair' | 'upgrade'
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
      case 'ask-clock':
        return parts.clocks.asked(from, message);
      case 'clock':
        return parts.clocks.answered(from, message);
      case 'ask-versions':
        return this.#replica.send(from, { type: 'versions', group, ...parts.upgrade.supported });
      case 'versions':
        return parts.upgrade.heard(from, message);
      case 'snapshot-offer':
        return parts.exchange.offered(from, message);
      case 'snapshot-chunk':
        return parts.exchange.chunk(from, message);
      case 'snapshot-progress':
        return parts.exchange.progress(from, message, isPaced(this.#options.peer(from)));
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

/** Begins an operator's change of the leader or the epoch. */
export function beginChange(
  { node, isPlaced, tuning }: Pick<ReplicaOptions, 'node' | 'isPlaced' | 'tuning'>,
  parts: Pick<ReplicaParts, 'epochs' | 'reconfiguration' | 'transfer' | 'upgrade'>,
  requester: Requester,
  message: ChangeRequest,
): void {
  const { epochs, reconfiguration, transfer, upgrade } = parts;
  const isAdmitted =
    message.type === 'transfer'
      ? mayAdminister(requester, 'a transfer of leadership')
      : admitsChange(requester, message.change, isPlaced === true || tuning.isNetworked === true);
  if (!isAdmitted || !takesOrders(node, epochs, requester)) return;
  if (message.type === 'transfer') transfer.begin(requester, message.to, epochs.run);
  else reconfiguration.begin(requester, upgrade.carriedOver(message.change), message.withinMs);
}
