/** Tells the nodes that the start of the cluster has succeeded, and that it is about to stop: see `node-saving.ts`. */

import { nodeActorName } from '@quorate/consensus/format/names';
import type { SavingMessage } from '@quorate/consensus/format/node-message';
import type { ActorSystem, NodeId } from '@quorate/core';
import type { CheckedOptions } from '../../options/options.ts';
import { askNode } from './ask-node.ts';

type StopOptions = Pick<CheckedOptions, 'storage' | 'stopTimeoutMs' | 'tuning'>;

export interface SavingControlParts {
  readonly system: Pick<ActorSystem, 'local'>;
  readonly isServing: (node: NodeId) => boolean;
  readonly nodes: () => readonly NodeId[];
  readonly retryAfterMs: number;
  readonly stopped: AbortSignal;
  readonly options: StopOptions;
}

/** The part of `stopTimeoutMs` in which followers may apply the last entries. */
export function settleMsOf({ storage, stopTimeoutMs, tuning }: StopOptions): number {
  return storage === 'memory' ? 0 : Math.floor(Math.min(tuning.electionTimeoutMs[1], stopTimeoutMs / 10));
}

export class SavingControl {
  readonly #parts: SavingControlParts;
  #isStarting = true;

  constructor(parts: SavingControlParts) {
    this.#parts = parts;
  }

  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** A node that is still opening is asked until it answers. One that restarts is told by its argument. */
  started(): void {
    const { nodes, isServing } = this.#parts;
    this.#isStarting = false;
    const message: SavingMessage = { type: 'cluster-started' };
    for (const node of nodes())
      askNode(this.#parts, node, message, () => isServing(node)).catch(() => undefined);
  }

  /** A node that does not get the message stops without a snapshot, which loses nothing. */
  async prepareStop(): Promise<void> {
    const { system, nodes, isServing, options } = this.#parts;
    const settleMs = settleMsOf(options);
    if (settleMs === 0) return;
    const message: SavingMessage = { type: 'cluster-stops', settleMs, saveMs: options.stopTimeoutMs / 2 };
    await Promise.allSettled(
      nodes()
        .filter(isServing)
        .map((node) => system.local.ref(`${node}/${nodeActorName}`).ask(message, { timeoutMs: settleMs })),
    );
  }
}
