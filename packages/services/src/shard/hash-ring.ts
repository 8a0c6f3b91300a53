/** Consistent hashing [Karger]: a key belongs to the node that has the next point on a circle. */
import { CodedError } from '@quorate/core';
import { checkName, checkWhole, invalid } from '../limits.ts';
import { pointCount, positionOfKey, positionsOfNode } from './ketama.ts';
import { checkNodes } from './node-list.ts';

/** How many points the nodes of a ring have. */
export interface HashRingOptions {
  /** Of a node of average weight; default 160. Four times as many halve the differences between the nodes' shares. */
  readonly points?: number;
  /** Relative shares by node, also of nodes that are added later. A node that is not named has the weight 1. */
  readonly weights?: Readonly<Record<string, number>>;
}

interface Point {
  readonly position: number;
  readonly node: string;
}

const pointsPerNodeMax = 100_000;

/** The same nodes and options give the same answers in every process, in whatever order the nodes were added. */
export class HashRing {
  readonly #points: number;
  readonly #weights: ReadonlyMap<string, number>;
  /** Of the weights that were given, not of the present nodes: so a node that joins changes no point of the others. */
  readonly #averageWeight: number;
  readonly #pointsByNode = new Map<string, readonly Point[]>();
  /** Sorted at the first lookup after a change, so that many changes in a row cost one sort. */
  #sorted: readonly Point[] | undefined;

  /** @throws CodedError `ERR_OPTION_INVALID` */
  constructor(nodes: readonly string[], options: HashRingOptions = {}) {
    checkNodes(nodes, 0);
    if (!isRecord(options)) throw invalid('options', options, 'an object with points or weights');
    const { points = 160, weights = {} } = options;
    checkWhole('points', points, 1, pointsPerNodeMax);
    this.#points = points;
    this.#weights = checkedWeights(weights);
    const given = [...this.#weights.values()];
    this.#averageWeight = given.length === 0 ? 1 : given.reduce((sum, one) => sum + one) / given.length;
    for (const node of nodes) this.add(node);
  }

  /**
   * Keys move only to this node. Adding a node that is there changes nothing.
   * @throws CodedError `ERR_OPTION_INVALID`
   */
  add(node: string): void {
    checkName('node', node);
    if (this.#pointsByNode.has(node)) return;
    const weight = this.#weights.get(node) ?? 1;
    const count = pointCount(this.#points, weight / this.#averageWeight);
    if (count < 1 || count > pointsPerNodeMax) {
      const allowed = `a weight that gives 1 to ${pointsPerNodeMax} points, where ${this.#averageWeight} gives ${this.#points}`;
      throw invalid(`weights.${node}`, weight, allowed);
    }
    const points = positionsOfNode(node, count).map((position) => ({ position, node }));
    this.#pointsByNode.set(node, points);
    this.#sorted = undefined;
  }

  /**
   * Only the keys of this node move. Removing a node that is not there changes nothing.
   * @throws CodedError `ERR_OPTION_INVALID`
   */
  remove(node: string): void {
    checkName('node', node);
    if (this.#pointsByNode.delete(node)) this.#sorted = undefined;
  }

  /** @throws CodedError `ERR_OPTION_INVALID`; `ERR_NOT_FOUND` if the ring is empty */
  nodeOf(key: string): string {
    const [node] = this.nodesOf(key, 1);
    if (node === undefined) throw new CodedError('ERR_NOT_FOUND', 'the ring has no node; add one first');
    return node;
  }

  /**
   * Different nodes, nearest first: each would get the key if those before it were removed. A ring with fewer than
   * `count` nodes gives all that it has.
   * @throws CodedError `ERR_OPTION_INVALID`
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

/** Between points at one position the name decides, so that the order of adding does not. */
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

/** A `Map` or an array would pass as an object, and its contents would be ignored. */
function isRecord(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object Object]';
}
