/** For each group the epoch up to which everything was forgotten. Epoch 0 is never forgotten. */
import { invariant } from '@quorate/core';
import type { ForgetRecord } from './record.ts';

export class EpochFloors {
  readonly #highest = new Map<number, number>();

  /** Forgets the epochs up to this one. A lower epoch than before changes nothing. */
  raise({ group, epoch }: { readonly group: number; readonly epoch: number }): void {
    invariant(Number.isSafeInteger(epoch) && epoch >= 1, 'epoch 0 is never forgotten');
    this.#highest.set(group, Math.max(epoch, this.#highest.get(group) ?? 0));
  }

  /** Every epoch of the group may be used again. */
  drop(group: number): void {
    this.#highest.delete(group);
  }

  isForgotten({ group, epoch }: { readonly group: number; readonly epoch: number }): boolean {
    return epoch > 0 && epoch <= (this.#highest.get(group) ?? 0);
  }

  /** The same as records, sorted by group. */
  records(): readonly ForgetRecord[] {
    return [...this.#highest]
      .sort(([a], [b]) => a - b)
      .map(([group, epoch]) => ({ type: 'forget', group, epoch }));
  }
}
