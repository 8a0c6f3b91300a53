/** Gives the nodes of this process their state machines. The nodes load them, so the app's thread does not have to. */
import type { ActorSystem, NodeId } from '@quorate/core';
import type { MachineMessage } from '../../format/node-message.ts';
import { type Asking, askNode } from './ask-node.ts';

export interface NodeModulesParts extends Asking {
  readonly system: Pick<ActorSystem, 'local' | 'isUp'>;
  readonly nodes: () => readonly NodeId[];
}

export class NodeModules {
  readonly #parts: NodeModulesParts;
  readonly #supplied: Map<string, string>;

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
    const { nodes, system } = this.#parts;
    if (this.#supplied.has(key)) return;
    this.#supplied.set(key, module);
    const message: MachineMessage = { type: 'supply-machine', key, module };
    for (const node of nodes()) {
      // A node that is down gets the module when it starts.
      const isWanted = (): boolean => nodes().includes(node) && system.isUp(node);
      askNode(this.#parts, node, message, isWanted).catch(() => undefined);
    }
  }
}
