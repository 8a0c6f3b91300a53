/**
 * When a node saves its state. Not before the start of the cluster has succeeded: another node may yet find that `apply`
 * has changed, and then the old code has to find nothing of the new one. And once more when the cluster stops in order.
 */

import type { SavingMessage } from '@quorate/consensus/format/node-message';
import type { Replica } from '@quorate/consensus/replica/replica';
import type { Saving } from '@quorate/consensus/replica/state-checks';
import type { Clock } from '@quorate/core';
import { inTime, mapSettled } from '@quorate/core/internal';

/** So many groups are saved at once: they share the syncs of the log, and few states are in memory twice. */
const savedAtOnce = 16;
const settlePauseMs = 5;

export class NodeSaving implements Saving {
  readonly replicas = new Map<number, Pick<Replica, 'settle' | 'saveAfterStop'>>();
  readonly #clock: Clock;
  readonly isOnDisk: boolean;
  #isStarting: boolean;
  #saveUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, node: { readonly isOnDisk: boolean; readonly isStarting: boolean }) {
    this.#clock = clock;
    this.isOnDisk = node.isOnDisk;
    this.#isStarting = node.isStarting;
  }

  get allowsMarks(): boolean {
    return this.isOnDisk && !this.#isStarting;
  }

  get allowsSnapshots(): boolean {
    return !this.#isStarting;
  }

  async receive(message: SavingMessage): Promise<void> {
    this.#isStarting = false;
    if (message.type === 'cluster-started') return;
    const clock = this.#clock;
    this.#saveUntilMs = clock.nowMs() + message.saveMs;
    // A follower that stopped before the last commit would apply that entry after the restart, perhaps by other code.
    const untilMs = clock.nowMs() + message.settleMs;
    let waiting = [...this.replicas.values()];
    while (clock.nowMs() < untilMs) {
      waiting = waiting.filter((replica) => !replica.settle());
      if (waiting.length === 0) return;
      await new Promise<void>((resolve) => clock.after(settlePauseMs, resolve));
    }
  }

  /** To be called when the replicas have stopped, and the log is still open. What is not saved in time stays in the log. */
  async saveAll(): Promise<void> {
    const leftMs = (): number => this.#saveUntilMs - this.#clock.nowMs();
    if (leftMs() <= 0) return;
    const saved = mapSettled([...this.replicas.values()], savedAtOnce, async (replica) => {
      if (leftMs() > 0) await replica.saveAfterStop();
    });
    await inTime<unknown>(this.#clock, leftMs(), saved, () => undefined);
  }
}
