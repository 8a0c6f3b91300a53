/** Consistent hashing [Karger]: a key belongs to the node that has the next point on a circle. */
import { CodedError } from '@quorate/core';
import { checkNames, checkNoOptions, isRecord } from '@quorate/core/internal';
import { checkName, checkWhole, invalid } from '../format/limits.ts';
import { pointCount, positionOfKey, positionsOfNode } from './ketama.ts';
import { checkNodes } from './node-list.ts';

/** Options for a {@link HashRing}. */
export interface HashRingOptions {
  /**
   * The number of points (virtual nodes) for a node of average weight, from 1 to 100,000. Four times as many
   * points halve the differences between the nodes' shares. Default: 160.
   */
  readonly points?: number;
  /**
   * The relative share of each node. Include the nodes that you plan to add later. A node that is not listed
   * has weight 1.
   */
  readonly weights?: Readonly<Record<string, number>>;
}

interface Point {
  readonly position: number;
  readonly node: string;
}

const pointsPerNodeMax = 100_000;

/**
 * A consistent hash ring, which maps keys to nodes so that few keys move when a node is added or removed. The
 * same nodes and options give the same results in every process, regardless of the order in which the nodes
 * were added.
 *
 * @example
 * ```ts
 * const ring = new HashRing(['a', 'b', 'c']);
 * console.log(ring.nodeOf('user/42'));
 * ring.add('d'); // takes about a quarter of the keys; no other key moves
 * ```
 */
export class HashRing {
  readonly #points: number;
  readonly #weights: ReadonlyMap<string, number>;
  /**
   * The average of the given weights, not of the current nodes, so that adding a node moves no other points.
   */
  readonly #averageWeight: number;
  readonly #pointsByNode = new Map<string, readonly Point[]>();
  /** Sorted at the first lookup after a change, so that many changes in a row cost one sort. */
  #sorted: readonly Point[] | undefined;

  /**
   * Creates a ring. `nodes` can be empty.
   *
   * @throws `ERR_OPTION_INVALID` if `nodes` has duplicates, or a name or option is invalid.
   */
  constructor(nodes: readonly string[], options: HashRingOptions = {}) {
    checkNodes(nodes, 0);
    if (!isRecord(options)) throw invalid('options', options, 'an object with points or weights');
    checkNames(options, ['points', 'weights']);
    const { points = 160, weights = {} }: HashRingOptions = options;
    this.#points = checkWhole('points', points, 1, pointsPerNodeMax);
    this.#weights = checkedWeights(weights);
    const given = [...this.#weights.values()];
    this.#averageWeight = given.length === 0 ? 1 : given.reduce((sum, one) => sum + one) / given.length;
    for (const node of nodes) this.add(node);
  }

  /**
   * Adds a node. The only keys that move are those that this node takes over. Does nothing if the node is
   * already in the ring.
   *
   * @throws `ERR_OPTION_INVALID` if the name is invalid, or its weight would give it no points or more than
   *   100,000.
   */
  add(node: string): void;
  add(node: string, surplus?: unknown): void {
    checkNoOptions('ring.add', surplus, 'pass weights to the constructor');
    checkName('node', node);
    if (this.#pointsByNode.has(node)) return;
    const weight = this.#weights.get(node) ?? 1;
    const count = pointCount(this.#points, weight / this.#averageWeight);
    if (count < 1 || count > pointsPerNodeMax) {
      const allowed = `a weight that gives 1 to ${pointsPerNodeMax} points, where a weight of ${this.#averageWeight} gives ${this.#points}`;
      throw invalid(`weights.${node}`, weight, allowed);
    }
    const points = positionsOfNode(node, count).map((position) => ({ position, node }));
    this.#pointsByNode.set(node, points);
    this.#sorted = undefined;
  }

  /**
   * Removes a node. Only that node's keys move. Does nothing if the node is not in the ring.
   *
   * @throws `ERR_OPTION_INVALID` if the name is invalid.
   */
  remove(node: string): void {
    checkName('node', node);
    if (this.#pointsByNode.delete(node)) this.#sorted = undefined;
  }

  /**
   * Returns the node that owns a key.
   *
   * @throws `ERR_NOT_FOUND` if the ring is empty.
   * @throws `ERR_OPTION_INVALID` if the key is invalid.
   */
  nodeOf(key: string): string {
    const [node] = this.nodesOf(key, 1);
    if (node === undefined) throw new CodedError('ERR_NOT_FOUND', 'the ring has no nodes; add one first');
    return node;
  }

  /**
   * Returns `count` distinct nodes for a key, nearest first, or all nodes if the ring has fewer. Each node in
   * the list would own the key if the nodes before it were removed.
   *
   * @throws `ERR_OPTION_INVALID` if the key is invalid or `count` is not a positive integer.
   *
   * @example
   * ```ts
   * const [primary, backup] = new HashRing(['a', 'b', 'c']).nodesOf('user/42', 2);
   * ```
   */
  nodesOf(key: string, count: number): string[] {
    checkName('key', key);
    checkWhole('count', count, 1);
    this.#sorted ??= [...this.#pointsByNode.values()].flat().sort(clockwise);
    const points = this.#sorted;
    const wanted = Math.min(count, this.#pointsByNode.size);
    const nodes = new Set<string>();
    for (let at = firstFrom(points, positionOfKey(key)); nodes.size < wanted; at++)
      nodes.add((points[at % points.length] as Point).node);
    return [...nodes];
  }
}

/** Breaks ties by node name, so that the order in which nodes were added does not matter. */
function clockwise(one: Point, other: Point): number {
  return one.position - other.position || (one.node < other.node ? -1 : 1);
}

/** The index of the first point at or after the position; the number of points if there is none. */
function firstFrom(points: readonly Point[], position: number): number {
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((points[middle] as Point).position < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

function checkedWeights(weights: Readonly<Record<string, number>>): Map<string, number> {
  if (!isRecord(weights)) throw invalid('weights', weights, 'a plain object such as { a: 2, b: 1 }');
  const byNode = new Map(Object.entries(weights));
  for (const [node, weight] of byNode) {
    if (!Number.isFinite(weight) || weight <= 0)
      throw invalid(`weights.${node}`, weight, 'a finite number above 0');
  }
  return byNode;
}
