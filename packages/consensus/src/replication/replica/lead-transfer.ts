/**
 * Requests of clients to transfer leadership, and their answers. [RaftThesis §3.10]
 *
 * There is one transfer at a time. Requests for the same target wait together; one for another target is rejected for now.
 */
import type { NodeId } from '@quorate/core';
import { type Asker, answer, isFrom, refuse, reject } from './clients.ts';
import type { EpochRun } from './epoch-run.ts';

export class LeadTransfer {
  readonly #self: NodeId;
  #pending: { readonly askers: readonly Asker[]; readonly to: NodeId } | undefined;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** This replica leads `run`. Every request is answered. */
  begin(asker: Asker, to: NodeId, run: EpochRun): void {
    if (!run.isMember(to)) {
      const members = run.epoch.members.join(', ');
      return reject(asker, 'ERR_OPTION_INVALID', `${to} is no member; members are ${members}`);
    }
    if (to === this.#self) return answer(asker, { type: 'transferred', request: asker.request });
    const pending = this.#pending;
    if (pending !== undefined && pending.to !== to)
      return refuse(asker, 'ERR_OVERLOADED', `the lead is on its way to ${pending.to}`, undefined);
    this.#pending = { askers: [...(pending?.askers ?? []), asker], to };
    if (pending === undefined) run.input({ type: 'transfer', to });
  }

  /** The transfer continues, because the protocol has already begun it. */
  guestLeft(guest: NodeId): void {
    const pending = this.#pending;
    this.#pending = pending && {
      ...pending,
      askers: pending.askers.filter((asker) => !isFrom(guest, asker)),
    };
  }

  /** `leader` leads now; undefined: no leader is known, and this replica has nothing to do with it any more. */
  ended(leader: NodeId | undefined): void {
    const pending = this.#pending;
    this.#pending = undefined;
    for (const asker of pending?.askers ?? []) {
      if (pending?.to === leader) answer(asker, { type: 'transferred', request: asker.request });
      else refuse(asker, 'ERR_NOT_LEADER', 'the lead went another way', leader);
    }
  }

  /** The transfer has failed, and this replica still leads. */
  failed(to: NodeId): void {
    const pending = this.#pending;
    this.#pending = undefined;
    for (const asker of pending?.askers ?? [])
      reject(asker, 'ERR_NO_QUORUM', `the lead could not be handed over to ${to}`);
  }
}
