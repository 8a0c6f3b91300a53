/**
 * Requests of clients to transfer leadership, and their answers. [RaftThesis §3.10]
 *
 * There is one transfer at a time. Requests for the same target wait together; one for another target is rejected for now.
 */
import type { NodeId } from '@quorate/core';
import { answer, askToRetry, isFrom, type Requester, reject } from './clients.ts';
import type { EpochRun } from './epoch-run.ts';

export class LeadTransfer {
  readonly #self: NodeId;
  readonly #onChosen: ((leader: NodeId) => void) | undefined;
  readonly #extensions: (() => number | undefined) | undefined;
  #pending:
    | { readonly requesters: readonly Requester[]; readonly to: NodeId; readonly extensions: number }
    | undefined;

  /**
   * @param onChosen is called when a request has succeeded
   * @param extensions how often a transfer is begun again if the protocol gives up
   */
  constructor(self: NodeId, onChosen?: (leader: NodeId) => void, extensions?: () => number | undefined) {
    this.#self = self;
    this.#onChosen = onChosen;
    this.#extensions = extensions;
  }

  /** This replica leads `run`. Every request is answered. */
  begin(requester: Requester, to: NodeId, run: EpochRun): void {
    if (!run.isMember(to)) {
      const members = run.epoch.members.join(', ');
      return reject(requester, 'ERR_OPTION_INVALID', `${to} is no member; members are ${members}`);
    }
    if (to === this.#self) {
      this.#onChosen?.(to);
      return answer(requester, { type: 'transferred', request: requester.request });
    }
    const pending = this.#pending;
    if (pending !== undefined && pending.to !== to)
      return askToRetry(requester, 'ERR_OVERLOADED', `the lead is on its way to ${pending.to}`, undefined);
    if (pending === undefined) this.#start([requester], to, run);
    else this.#pending = { ...pending, requesters: [...pending.requesters, requester] };
  }

  /** @internal Begins a transfer that no client has asked for, unless another is in progress. This replica leads `run`. */
  handOver(to: NodeId, run: EpochRun): void {
    if (this.#pending === undefined) this.#start([], to, run);
  }

  #start(requesters: readonly Requester[], to: NodeId, run: EpochRun): void {
    this.#pending = { requesters, to, extensions: this.#extensions?.() ?? 0 };
    run.input({ type: 'transfer', to });
  }

  /**
   * @internal The protocol has given up. Proposals stay held during an extension, so the successor keeps its progress.
   * @returns whether the transfer continues
   */
  extend(to: NodeId, run: EpochRun): boolean {
    const pending = this.#pending;
    if (pending?.to !== to || !pending.extensions) return false;
    this.#pending = { ...pending, extensions: pending.extensions - 1 };
    run.input({ type: 'transfer', to });
    return true;
  }

  /** The transfer continues, because the protocol has already begun it. */
  guestLeft(guest: NodeId): void {
    const pending = this.#pending;
    this.#pending = pending && {
      ...pending,
      requesters: pending.requesters.filter((requester) => !isFrom(guest, requester)),
    };
  }

  /** `leader` leads now; undefined: no leader is known, and this replica has nothing to do with it any more. */
  ended(leader: NodeId | undefined): void {
    const pending = this.#pending;
    this.#pending = undefined;
    if (leader !== undefined && pending?.to === leader && pending.requesters.length > 0)
      this.#onChosen?.(leader);
    for (const requester of pending?.requesters ?? []) {
      if (pending?.to === leader) answer(requester, { type: 'transferred', request: requester.request });
      else askToRetry(requester, 'ERR_NOT_LEADER', 'the lead went another way', leader);
    }
  }

  /** The transfer has failed, and this replica still leads. */
  failed(to: NodeId): void {
    const pending = this.#pending;
    this.#pending = undefined;
    for (const requester of pending?.requesters ?? [])
      reject(requester, 'ERR_NO_QUORUM', `the lead could not be handed over to ${to}`);
  }
}
