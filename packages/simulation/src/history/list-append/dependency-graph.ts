/** Which transaction has to precede which, and the search for a short cycle in that. */

/** The later transaction appended after the earlier (ww), read it (wr), or appended what the earlier missed (rw). */
export type Dependency =
  | { readonly kind: 'ww' | 'wr' | 'rw'; readonly key: string; readonly value: number }
  | { readonly kind: 'realtime' };

export interface Edge {
  readonly from: number;
  readonly to: number;
  /** Undefined on the way into a junction: the edge that leaves it gives the reason. */
  readonly dependency: Dependency | undefined;
}

/** One step of a cycle, from a transaction to a transaction. */
export interface Step extends Edge {
  readonly dependency: Dependency;
}

type Follows = (edge: Edge) => boolean;

/** From so many transactions of a cycle a shorter one is sought; each search takes linear time. */
const searchesMax = 16;

/** Its first vertices are the transactions, by their index. */
export class DependencyGraph {
  readonly #transactionCount: number;
  readonly #edges: Edge[][];

  constructor(transactionCount: number) {
    this.#transactionCount = transactionCount;
    this.#edges = Array.from({ length: transactionCount }, () => []);
  }

  /** Adds a vertex through which m transactions precede n others with m + n edges instead of m × n. */
  addJunction(): number {
    return this.#edges.push([]) - 1;
  }

  addEdge(from: number, to: number, dependency?: Dependency): void {
    if (from !== to) this.#edges[from]?.push({ from, to, dependency });
  }

  /** A short cycle of the given kinds of dependency, not always the shortest; undefined if there is none. */
  cycleOf(kinds: readonly Dependency['kind'][]): Step[] | undefined {
    const follows: Follows = ({ dependency }) => dependency === undefined || kinds.includes(dependency.kind);
    return this.#verticesOfCycle(follows)
      .filter((vertex) => vertex < this.#transactionCount)
      .slice(-searchesMax)
      .map((start) => this.#shortestCycle(start, follows))
      .sort((one, other) => one.length - other.length)[0];
  }

  /** Depth-first search, with a stack of its own because a path can be as long as the history. */
  #verticesOfCycle(follows: Follows): number[] {
    const edgesTried = new Uint32Array(this.#edges.length);
    const isOnPath = new Uint8Array(this.#edges.length);
    for (let root = 0; root < this.#transactionCount; root++) {
      const path = [root];
      for (let vertex = path.at(-1); vertex !== undefined; vertex = path.at(-1)) {
        const tried = edgesTried[vertex] as number;
        const edge = this.#edges[vertex]?.[tried];
        edgesTried[vertex] = tried + 1;
        isOnPath[vertex] = Number(edge !== undefined);
        if (edge === undefined) path.pop();
        else if (!follows(edge)) continue;
        else if (isOnPath[edge.to]) return path.slice(path.indexOf(edge.to));
        else path.push(edge.to);
      }
    }
    return [];
  }

  /** Breadth-first search from a transaction that is on a cycle. */
  #shortestCycle(start: number, follows: Follows): Step[] {
    const reachedBy = new Map<number, Step>();
    const seen = new Set<number>();
    const queue = [start];
    for (const from of queue) {
      for (const step of this.#stepsFrom(from, follows, seen)) {
        reachedBy.set(step.to, step);
        queue.push(step.to);
      }
      if (reachedBy.has(start)) break;
    }
    const cycle: Step[] = [];
    do cycle.push(reachedBy.get(cycle.at(-1)?.from ?? start) as Step);
    while (cycle.at(-1)?.from !== start);
    return cycle.reverse();
  }

  /** The steps to transactions that were not seen yet, through any number of junctions. */
  *#stepsFrom(from: number, follows: Follows, seen: Set<number>): Generator<Step> {
    const vertices = [from];
    for (const vertex of vertices) {
      for (const edge of this.#edges[vertex] ?? []) {
        const { to, dependency } = edge;
        if (seen.has(to) || !follows(edge)) continue;
        seen.add(to);
        if (dependency === undefined) vertices.push(to);
        else yield { from, to, dependency };
      }
    }
  }
}
