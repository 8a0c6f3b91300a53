/** Chooses a node for each request. */
import { randomInt } from 'node:crypto';
import { type Random, seededRandom } from '@quorate/core';
import { checkName, checkWhole, invalid } from '../limits.ts';
import { HashRing } from './hash-ring.ts';
import { checkNodes } from './node-list.ts';

const policies = ['hash', 'round-robin', 'random', 'least-loaded'] as const;

/** How a balancer chooses. */
export interface BalancerOptions {
  /** `hash`: by the key, as a `HashRing` does. `least-loaded`: the better of two drawn at random [TwoChoices]. */
  readonly policy: (typeof policies)[number];
  /** Makes the draws repeatable. By default each balancer draws differently, so that many do not act in step. */
  readonly seed?: number;
}

/** Spreads requests over nodes. The load of a node is how many of this balancer's picks of it are not `done`. */
export class Balancer {
  readonly #nodes: readonly string[];
  readonly #policy: BalancerOptions['policy'];
  readonly #random: Random;
  readonly #loads: Map<string, number>;
  #ring: HashRing | undefined;
  #turn = 0;

  /** @throws CodedError `ERR_OPTION_INVALID` */
  constructor(nodes: readonly string[], options: BalancerOptions) {
    checkNodes(nodes, 1);
    if (!policies.includes(options?.policy)) throw invalid('policy', options?.policy, policies.join(', '));
    const { policy, seed = randomInt(2 ** 32) } = options;
    checkWhole('seed', seed, 0);
    this.#nodes = [...nodes];
    this.#policy = policy;
    this.#random = seededRandom(seed);
    this.#loads = new Map(nodes.map((node) => [node, 0]));
  }

  /**
   * @param key needed by the policy `hash`, ignored by the others
   * @throws CodedError `ERR_OPTION_INVALID`
   */
  pick(key?: string): string {
    const node = this.#choose(key);
    this.#loads.set(node, this.#loadOf(node) + 1);
    return node;
  }

  /**
   * Says that a request to the node has ended, well or not. A load never falls below 0.
   * @throws CodedError `ERR_OPTION_INVALID`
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
