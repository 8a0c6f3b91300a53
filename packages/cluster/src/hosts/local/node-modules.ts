/** Gives the nodes of this process their state machines. The nodes load them, so the app's thread does not have to. */

import type { MachineMessage } from '@quorate/consensus/format/node-message';
import type { ActorSystem, NodeId } from '@quorate/core';
import type { GuestsMessage, GuestVersions } from '../../format/guest-versions.ts';
import { type Asking, askNode } from './ask-node.ts';

export interface NodeModulesParts extends Asking {
  readonly system: Pick<ActorSystem, 'local' | 'isUp'>;
  readonly nodes: () => readonly NodeId[];
}

export class NodeModules {
  readonly #parts: NodeModulesParts;
  readonly #supplied: Map<string, string>;
  #guests: GuestsMessage | undefined;

  constructor(modules: ReadonlyMap<string, string>, parts: NodeModulesParts) {
    this.#parts = parts;
    this.#supplied = new Map(modules);
  }

  /** The URLs by key, for a node that starts. */
  get supplied(): ReadonlyMap<string, string> {
    return this.#supplied;
  }

  /** All nodes are asked, and the first answer counts: any of them may be down or paused. */
  async versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]> {
    let isAnswered = false;
    const isWanted = (): boolean => !isAnswered && !signal.aborted;
    const message: MachineMessage = { type: 'try-machine', module };
    const asked = this.#parts.nodes().map((node) => askNode(this.#parts, node, message, isWanted));
    try {
      return (await Promise.race(asked)) as number[];
    } finally {
      isAnswered = true;
    }
  }

  supply(key: string, module: string): void {
    if (this.#supplied.has(key)) return;
    this.#supplied.set(key, module);
    this.#tell({ type: 'supply-machine', key, module });
  }

  noteGuests(guests: GuestVersions): void {
    if (JSON.stringify(guests) === JSON.stringify(this.#guests?.guests)) return;
    this.#guests = { type: 'guest-versions', number: (this.#guests?.number ?? 0) + 1, guests };
    this.#tell(this.#guests);
  }

  opened(node: NodeId): void {
    if (this.#guests !== undefined) this.#tell(this.#guests, [node]);
  }

  #tell(message: MachineMessage | GuestsMessage, told = this.#parts.nodes()): void {
    const { nodes, system } = this.#parts;
    for (const node of told) {
      // A node that is down is told when it starts.
      const isWanted = (): boolean => nodes().includes(node) && system.isUp(node);
      askNode(this.#parts, node, message, isWanted).catch(() => undefined);
    }
  }
}
