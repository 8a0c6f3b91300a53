/** What a start needs to know of replicas whose state is in doubt: see `replica/state-repair.ts`. */

import type { Doubts, DoubtsMessage } from '@quorate/consensus/format/node-message';
import { acceptOption } from '@quorate/consensus/format/recognized-texts';
import type { NodeId } from '@quorate/core';
import { errorFromData, pause } from '@quorate/core/internal';
import { type Asking, askNode } from './ask-node.ts';

interface StartDoubtsParts extends Asking {
  readonly nodes: () => readonly NodeId[];
  readonly isOpen: (node: NodeId) => boolean;
}

const pollMs = 20;

/** Asks open nodes. One that ends meanwhile counts as having no doubts, because it has events of its own. */
export class StartDoubts {
  readonly #parts: StartDoubtsParts;

  constructor(parts: StartDoubtsParts) {
    this.#parts = parts;
  }

  /** @throws CodedError ERR_STATE_DIVERGED when the node cannot count for the majority of the start */
  async requireMatch(node: NodeId): Promise<void> {
    const mismatch = (await this.#ask(node))?.mismatch;
    if (mismatch !== undefined) throw errorFromData(mismatch);
  }

  /**
   * Waits until the open replicas have the accepted state, so that the next start needs no option.
   * @returns the warning for the app
   */
  async awaitAcceptance(timeoutMs: number): Promise<string> {
    const { stopped, nodes, isOpen } = this.#parts;
    const { clock } = this.#parts.system.local;
    const late = new AbortController();
    const timer = clock.after(timeoutMs, () => late.abort());
    const over = AbortSignal.any([stopped, late.signal]);
    for (const node of nodes().filter(isOpen))
      while (!over.aborted && (await this.#ask(node, over))?.isAnyInDoubt === true)
        await pause(clock, pollMs, over);
    timer.cancel();
    const when = over.aborted
      ? `not all replicas had the accepted state after ${timeoutMs} ms. Once they have, `
      : '';
    return `${acceptOption} is set: ${when}remove it, or a changed apply() goes unnoticed`;
  }

  async #ask(node: NodeId, stopped = this.#parts.stopped): Promise<Doubts | undefined> {
    const message: DoubtsMessage = { type: 'report-doubts' };
    const answer = askNode({ ...this.#parts, stopped }, node, message, () => this.#parts.isOpen(node));
    return (await answer.catch(() => undefined)) as Doubts | undefined;
  }
}
