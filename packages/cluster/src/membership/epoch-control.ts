/** The entry point for changes of algorithm or members in the process that runs all nodes. */
import { CodedError, type NodeId } from '@quorate/core';
import { type AdminOperation, AdminOperations } from '../groups/admin-operation.ts';
import type { ChangeOptions } from '../groups/change-options.ts';
import type { EpochOrder } from '../groups/epoch-order.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import { ChangeFinisher, type FinisherView } from './change-finisher.ts';
import { type ClusterIdentity, disksOf, nodesOf } from './cluster-directory.ts';
import { HandOvers } from './hand-over.ts';
import { LocalMembers, type MembershipParts } from './local-members.ts';
import { type Change, MemberChange, type MemberChangeParts, runChange } from './member-change.ts';

export interface EpochControlParts extends Omit<MembershipParts, 'handOvers'> {
  /** The hand-over steps of the services, by name. Default: none. */
  readonly handOvers?:
    | ((operation: AdminOperation) => Promise<ReadonlyMap<string, HandOverStep>>)
    | undefined;
}

/** Runs the admin operations of a cluster. */
export class EpochControl {
  readonly #parts: MembershipParts & MemberChangeParts;

  constructor(parts: EpochControlParts) {
    const { lifecycle, record } = parts;
    this.#parts = {
      ...parts,
      handOvers: new HandOvers({ ...parts, steps: parts.handOvers ?? (async () => new Map()) }),
      operations: parts.named?.operations ?? new AdminOperations(parts.clock),
      numberedGroups: record.identity.groups,
      // Until a node has opened its new disk, its latest reports may be about the old one.
      isOpen: (node) =>
        record.identity.joining.includes(node) ? lifecycle.isOpen(node) : lifecycle.isServing(node),
      disksOf: (members) => disksOf(members, record.identity),
      ownNodes: () => this.nodes,
      steps: (operation, groups) => new LocalMembers(this.#parts, operation, groups),
    };
  }

  get identity(): ClusterIdentity {
    return this.#parts.record.identity;
  }

  /** All nodes that have to run, voters and learners. */
  get nodes(): readonly NodeId[] {
    return nodesOf(this.identity);
  }

  /** @returns the number of the new epoch */
  change(change: Change, options: ChangeOptions): Promise<number> {
    return runChange(change, options, this.#parts);
  }

  /** See `Cluster.reconfigure`. */
  reconfigure(order: EpochOrder, options: ChangeOptions): Promise<number> {
    return this.change({ type: 'reconfigure', order }, options);
  }

  /** See `Group.reconfigure`. */
  reconfigureGroup(group: number, order: EpochOrder, options: ChangeOptions): Promise<number> {
    return this.change({ type: 'reconfigure-group', group, order }, options);
  }

  /** See `Cluster.replace`. */
  replace(node: string, options: ChangeOptions): Promise<number> {
    return this.change({ type: 'replace', node }, options);
  }

  /** Makes the finisher for the changes that are interrupted. */
  finisher(view: Omit<FinisherView, 'clock' | 'members'>): ChangeFinisher {
    const { clock, client } = this.#parts;
    return new ChangeFinisher(this.#parts, {
      ...view,
      clock,
      members: () => client(0).epoch?.members ?? this.nodes,
    });
  }

  /** Like {@link replace}, unless an operation that came first has readmitted the node. */
  replaceDead(node: NodeId, options: ChangeOptions): Promise<void> {
    return this.#parts.operations.inTurn(options, async (operation) => {
      const isBack = this.#parts.lifecycle.isOpen(node) && !this.identity.joining.includes(node);
      if (isBack) return;
      await new MemberChange(this.#parts, operation).replace(node).catch((error: unknown) => {
        // The node is back, and the controller makes the copies that are still missing.
        if (!(error instanceof CodedError) || error.details['phase'] !== 'fill') throw error;
        this.#parts.handOvers.unfilled.delete(node);
        this.#parts.warn(error.message);
      });
    });
  }

  /**
   * Abandons the operation in progress and all later ones. Resolves when nothing writes to the directory any more, which
   * takes until the clients and the threads have ended.
   */
  async stop(error?: CodedError): Promise<void> {
    await this.#parts.operations.stop(error);
    await this.release(error);
  }

  /** Like {@link stop}, but the app's other operations, such as `openGroup`, continue: the nodes move to another process. */
  async release(error?: CodedError): Promise<void> {
    await this.#parts.operations.cancelTurns(error);
    this.#parts.lifecycle.close();
    await this.#parts.record.close();
  }
}
