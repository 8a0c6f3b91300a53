/**
 * What a proposer expects its entries in flight to do, so that the next entry need not wait for them. Safety does not
 * depend on it: a change that rests on a wrong expectation names a tag that its actor does not have.
 */

import type { Actor } from '../actor.ts';
import type { Load } from '../message.ts';
import { type Effects, holdingTag } from '../replicated/effects.ts';
import type { Writes } from '../writes.ts';

/** The result of a chain of entries, each of which builds on the one before. */
interface Expected {
  readonly actor: Actor | undefined;
  /** Newest first. Invariant: each write to a collection that has led to `actor` is here, or has been applied. */
  writes: readonly Writes[];
  /** The tag that the actor had before the chain. */
  readonly rootTag: number;
  /** That of the first entry that has built on `rootTag`, even if it has been applied since. */
  readonly branchTag: number;
  readonly firstTag: number;
  readonly lastTag: number;
}

/** What an entry adds to the queues. */
export interface Output {
  readonly tag: number;
  jobs: number;
  /** Whether it is a wake that has taken messages from the inbox. */
  takesMessages: boolean;
  /** By the name of the receiving definition. */
  readonly messages: Map<string, Load>;
  /** The idempotency keys that it adds, by `nameOfKey`, each with the size of its result. */
  keys: Map<string, number> | undefined;
}

export class InFlight {
  /** In the order of their tags. */
  readonly outputs: Output[] = [];
  readonly #actors = new Map<string, Expected>();

  get(id: string): Expected | undefined {
    return this.#actors.get(id);
  }

  expect(
    id: string,
    actor: Actor | undefined,
    tag: number,
    { rootTag, branchTag, writes }: Pick<Expected, 'rootTag' | 'branchTag' | 'writes'>,
  ): void {
    this.#actors.set(id, {
      actor,
      writes,
      rootTag,
      branchTag,
      firstTag: this.#actors.get(id)?.firstTag ?? tag,
      lastTag: tag,
    });
  }

  noteOwn([, tag, changes]: Effects, stored: readonly boolean[]): void {
    // This also forgets earlier entries that were lost, or were duplicates.
    while (this.outputs[0] !== undefined && this.outputs[0].tag <= tag) this.outputs.shift();
    if (this.outputs.length === 0) return this.#actors.clear();
    changes.forEach(({ 0: id, 1: baseTag }, at) => {
      // A hold is never stored, and is no part of a chain.
      if (baseTag === holdingTag) return;
      const chain = this.#actors.get(id);
      if (chain && tag >= (stored[at] ? chain.lastTag : chain.firstTag)) this.#actors.delete(id);
      else if (chain?.writes.length && stored[at]) chain.writes = chain.writes.filter((one) => one.tag > tag);
    });
  }

  noteForeign([, , changes]: Effects, stored: readonly boolean[]): void {
    if (this.#actors.size === 0) return;
    changes.forEach(({ 0: id, 2: state }, at) => {
      if (stored[at] && state !== 'same') this.#actors.delete(id);
    });
  }
}
