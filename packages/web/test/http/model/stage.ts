/** What all parts of one seed share. */
import type { Random } from '@quorate/core';
import type { WorkloadCluster } from '@quorate/simulation';
import type { connect } from '@quorate/web/browser';
import type { expose } from '@quorate/web/http';

/** The code under test, which may have a planted bug. */
export interface Layer {
  readonly expose: typeof expose;
  readonly connect: typeof connect;
}

export const users = ['ada', 'bob'] as const;

export class Stage {
  readonly cluster: WorkloadCluster;
  readonly layer: Layer;
  readonly random: Random;
  /** The user of each session that has not ended. */
  readonly sessions = new Map<string, string>();
  readonly violations: string[] = [];
  /** A cursor within the last user's range of the index, which all users send. */
  cursor = '';
  /** While it is set, users act and faults strike. */
  isBusy = true;

  constructor(cluster: WorkloadCluster, layer: Layer) {
    this.cluster = cluster;
    this.layer = layer;
    this.random = cluster.random;
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs();
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)] as Item;
  }

  strikes(probability: number): boolean {
    return this.isBusy && this.random.chance(probability);
  }

  /** The time of one step of a request, which is short unless a fault strikes. */
  delayMs(): number {
    return 1 + this.random.below(this.strikes(0.05) ? 3_000 : 20);
  }

  /** Repeats an action after random pauses, as long as the stage is busy. */
  async repeat(pauseMsMax: number, act: () => unknown): Promise<void> {
    for (;;) {
      await this.cluster.sleep(this.random.below(pauseMsMax));
      if (!this.isBusy) return;
      await act();
    }
  }

  require(isSo: boolean, rule: string, evidence: unknown): void {
    if (!isSo) this.violations.push(`${rule}, at ${Math.round(this.nowMs)} ms: ${JSON.stringify(evidence)}`);
  }
}
