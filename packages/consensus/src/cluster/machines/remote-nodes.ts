/** The nodes of a cluster with addresses, for a change of members. Their operators start, stop and wipe them, not the change. */
import { CodedError, type NodeId } from '@quorate/core';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { Failure, Nodes } from '../../membership/nodes.ts';
import type { HostView } from '../host.ts';

export class RemoteNodes implements Nodes {
  readonly #view: HostView['nodes'];

  constructor(view: HostView['nodes']) {
    this.#view = view;
  }

  get nodes(): readonly NodeId[] {
    return this.#view.nodes;
  }

  isUp(node: NodeId): boolean {
    return this.#view.isOpen(node);
  }

  isOpen(node: NodeId): boolean {
    return this.#view.isOpen(node);
  }

  isServing(node: NodeId): boolean {
    return this.#view.isOpen(node);
  }

  failureOf(node: NodeId): Failure | undefined {
    return this.#view.failureOf(node);
  }

  outageOf(node: NodeId): string | undefined {
    return this.#view.outageOf(node);
  }

  /** An unreachable machine may come back with its data. */
  async hasLostData(): Promise<boolean> {
    return false;
  }

  async restart(node: NodeId): Promise<void> {
    this.#requireRunning([node], 'start its process');
  }

  async admit(joiners: readonly NodeId[]): Promise<void> {
    this.#requireRunning(
      joiners,
      'first start each new member, with the current members and itself in nodes',
    );
  }

  /** A node that does not become a member keeps learning until its process is stopped. */
  async dismiss(): Promise<void> {}

  /** As {@link dismiss}. */
  async remove(): Promise<void> {}

  async startBlank(node: NodeId): Promise<void> {
    throw new CodedError(
      'ERR_NO_QUORUM',
      `${node} has failed, and cannot be wiped from here: ${wipeAdvice}`,
      { node },
    );
  }

  /** The operator has wiped the member already, so a replacement only gives the vote to the disk that it has now. */
  async resumeBlank(node: NodeId, _operation: AdminOperation, hasFailed: () => boolean): Promise<boolean> {
    this.#requireRunning([node], wipeAdvice);
    return hasFailed() ? this.startBlank(node).then(() => false) : true;
  }

  close(): void {}

  #requireRunning(nodes: readonly NodeId[], advice: string): void {
    const absent = nodes.filter((node) => !this.isOpen(node));
    if (absent.length === 0) return;
    const outages = absent.map((node) => `${node} ${this.outageOf(node) ?? 'is starting'}`).join('; ');
    throw new CodedError('ERR_NO_QUORUM', `${outages}. Nothing was changed: ${advice}`, {
      nodes: absent.join(', '),
    });
  }
}

const wipeAdvice = 'start its process on an empty directory, then call replace() again';
