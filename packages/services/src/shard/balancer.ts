/** Chooses a node for each request. */
import { randomInt } from 'node:crypto';
import { type Random, seededRandom } from '@quorate/core';
import { checkNames } from '@quorate/core/internal';
import { checkName, checkWhole, invalid } from '../format/limits.ts';
import { HashRing } from './hash-ring.ts';
import { checkNodes } from './node-list.ts';

const policies = ['hash', 'round-robin', 'random', 'least-loaded'] as const;

/** Options for a {@link Balancer}. */
export interface BalancerOptions {
  /**
   * How to pick a node:
   *
   * - `'hash'`: the node that owns the key on a {@link HashRing}.
   * - `'round-robin'`: each node in turn.
   * - `'random'`: a random node.
   * - `'least-loaded'`: the less loaded of two random nodes, known as the power of two choices [TwoChoices].
   */
  readonly policy: (typeof policies)[number];
  /**
   * Makes the random choices reproducible. By default each balancer gets its own seed, so that several
   * balancers do not all pick the same nodes.
   */
  readonly seed?: number;
}

/**
 * A client-side load balancer that picks a node for each request. A node's load is the number of times that
 * this balancer has picked it without a matching call of {@link done}.
 *
 * @example
 * ```ts
 * const balancer = new Balancer(['10.0.0.1', '10.0.0.2'], { policy: 'least-loaded' });
 * const node = balancer.pick();
 * try {
 *   await fetch(`http://${node}/orders`);
 * } finally {
 *   balancer.done(node);
 * }
 * ```
 */
export class Balancer {
  readonly #nodes: readonly string[];
  readonly #policy: BalancerOptions['policy'];
  readonly #random: Random;
  readonly #loads: Map<string, number>;
  #ring: HashRing | undefined;
  #turn = 0;

  /**
   * Creates a balancer over a fixed list of nodes.
   *
   * @throws `ERR_OPTION_INVALID` if `nodes` is empty or has duplicates, or an option is invalid.
   */
  constructor(nodes: readonly string[], options: BalancerOptions) {
    checkNodes(nodes, 1);
    if (!policies.includes(options?.policy)) throw invalid('policy', options?.policy, policies.join(', '));
    checkNames(options, ['policy', 'seed']);
    const { policy, seed = randomInt(2 ** 32) } = options;
    checkWhole('seed', seed, 0);
    this.#nodes = [...nodes];
    this.#policy = policy;
    this.#random = seededRandom(seed);
    this.#loads = new Map(nodes.map((node) => [node, 0]));
  }

  /**
   * Picks a node and increases its load by one.
   *
   * @param key Required by the `'hash'` policy, and ignored by the others.
   * @throws `ERR_OPTION_INVALID` if the policy is `'hash'` and the key is missing or invalid.
   */
  pick(key?: string): string {
    const node = this.#choose(key);
    this.#loads.set(node, this.#loadOf(node) + 1);
    return node;
  }

  /**
   * Reports that a request to the node has finished, successfully or not. This decreases the node's load by
   * one, but never below 0.
   *
   * @throws `ERR_OPTION_INVALID` if the node does not belong to this balancer.
   */
  done(node: string): void {
    this.#loads.set(node, Math.max(this.#loadOf(node) - 1, 0));
  }

  #choose(key: string | undefined): string {
    switch (this.#policy) {
      case 'hash':
        checkName('key', key);
        this.#ring ??= new HashRing(this.#nodes);
        return this.#ring.nodeOf(key);
      case 'round-robin':
        return this.#nodeAt(this.#turn++);
      case 'random':
        return this.#nodeAt(this.#random.below(this.#nodes.length));
      case 'least-loaded':
        return this.#betterOfTwo();
    }
  }

  #betterOfTwo(): string {
    const count = this.#nodes.length;
    const at = this.#random.below(count);
    const one = this.#nodeAt(at);
    if (count === 1) return one;
    const other = this.#nodeAt(at + 1 + this.#random.below(count - 1));
    return this.#loadOf(other) < this.#loadOf(one) ? other : one;
  }

  #nodeAt(index: number): string {
    return this.#nodes[index % this.#nodes.length] as string;
  }

  #loadOf(node: string): number {
    const load = this.#loads.get(node);
    if (load === undefined) throw invalid('node', node, 'a node of this balancer');
    return load;
  }
}
