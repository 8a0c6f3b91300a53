/**
 * The algorithm and members that a cluster may have, given the outcomes of its operator's orders: one that was done has
 * taken effect, one that was refused has changed nothing, and one with an unknown outcome may have done either.
 */
import type { NodeId } from '@quorate/core';

export interface Form {
  readonly algorithm: string;
  readonly members: readonly NodeId[];
}

/** The outcome of an order, as the operator was told. */
export type OrderEnd = 'done' | 'refused' | 'unknown';

export class OrderedForm {
  #algorithms: ReadonlySet<string>;
  #members: ReadonlySet<string>;

  constructor({ algorithm, members }: Form) {
    this.#algorithms = new Set([algorithm]);
    this.#members = new Set([members.join()]);
  }

  ended(order: Partial<Form>, end: OrderEnd): void {
    if (end === 'refused') return;
    const { algorithm, members } = order;
    const follow = (known: ReadonlySet<string>, wanted: string): ReadonlySet<string> =>
      new Set(end === 'done' ? [wanted] : [...known, wanted]);
    if (algorithm !== undefined) this.#algorithms = follow(this.#algorithms, algorithm);
    if (members !== undefined) this.#members = follow(this.#members, members.join());
  }

  /** Whether the cluster may have, or yet get, members among which there is no majority without `node`. */
  mayNeed(node: NodeId): boolean {
    return [...this.#members]
      .map((list) => list.split(','))
      .some((members) => members.length < 3 && members.includes(node));
  }

  /** To be called with no order under way. @returns how the cluster contradicts the outcomes, or undefined */
  violation({ algorithm, members }: Form): string | undefined {
    const isToldRight = this.#algorithms.has(algorithm) && this.#members.has(members.join());
    if (isToldRight) return undefined;
    const [algorithms, lists] = [this.#algorithms, this.#members].map((known) => [...known].join(' or '));
    return `the cluster is ${algorithm} on ${members.join()}, and its operator was told ${algorithms} on ${lists}`;
  }
}
