/**
 * Decides texts that are written and appended to, without a search, where what was read shows the order in which it
 * was put there.
 *
 * A write, the appends that reads show behind it and these reads are a group, and so are the initial text and what was
 * appended to that. What the reads saw orders the operations of a group; nothing else can come between them, because
 * the next write covers all. A write or append that nobody saw is a group of its own: it goes wherever another group
 * ends. So the history is linearizable if and only if
 *
 * - the reads of each group saw beginnings of one text, and no append is in two places,
 * - no operation of a group completes before one is invoked that comes earlier in its order, and
 * - the groups can be ordered by their {@link Zones}. [GibbonsKorach]
 */
import { APPEND, type History, NEVER, placesOf, READ } from './history.ts';
import { shownValue } from './history-value.ts';
import { INITIAL, NO_PARENT, NOBODYS, TextTree, type Writing } from './text-tree.ts';
import { effectDeadline } from './unknown-outcome.ts';
import { firstBadCompletion, Zones } from './zones.ts';

interface ToldApart {
  readonly history: History;
  readonly operations: Int32Array;
  readonly tree: TextTree;
  /** False if what came later than these operations is left out. */
  readonly areAll: boolean;
}

/**
 * The operations before the first write or append of a text that was used already. One that completes later takes no
 * part if it is a read; a write or append may have taken place before.
 */
function operationsToldApart(history: History, operations: Int32Array): Int32Array {
  const { kinds, inputs, invokedAt, completedAt, values } = history;
  const used = new Set<unknown>(['']);
  const repeating = operations.find((operation) => {
    if (kinds[operation] === READ) return false;
    const text = values.valueOf(inputs[operation] as number);
    const isUsed = used.has(text);
    used.add(text);
    return isUsed;
  });
  if (repeating === undefined) return operations;
  const horizon = invokedAt[repeating] as number;
  return operations.filter((operation) => {
    const countsFrom = kinds[operation] === READ ? completedAt : invokedAt;
    return (countsFrom[operation] as number) < horizon;
  });
}

/** What the reads in question saw, for each node. */
interface Sights {
  readonly isSeen: Uint8Array;
  /** Of the reads of exactly this text; NEVER if there are none. */
  readonly firstCompletion: Int32Array;
  readonly lastInvocation: Int32Array;
}

/** The operations of one key that constrain, ascending, as far as their texts tell them apart. */
export class TextZones {
  readonly #history: History;
  readonly #operations: Int32Array;
  readonly #reads: Int32Array;
  /** For each read the node of what it saw. */
  readonly #nodesRead: Int32Array;
  /** The writes and appends, as the tree numbers them, from 1 on. */
  readonly #writings: Int32Array;
  readonly #tree: TextTree;
  readonly #areAll: boolean;

  private constructor({ history, operations, tree, areAll }: ToldApart) {
    const { kinds, results, values } = history;
    this.#history = history;
    this.#operations = operations;
    this.#tree = tree;
    this.#areAll = areAll;
    this.#writings = operations.filter((operation) => kinds[operation] !== READ);
    this.#reads = operations.filter((operation) => kinds[operation] === READ);
    this.#nodesRead = this.#reads.map((read) =>
      tree.nodeOf(values.valueOf(results[read] as number) as string),
    );
  }

  /** @returns undefined where what was read does not tell the order: see {@link TextTree.of} */
  static of(history: History, all: Int32Array): TextZones | undefined {
    const { kinds, inputs, results, values } = history;
    const textOf = (value: number | undefined): string => values.valueOf(value as number) as string;
    const operations = operationsToldApart(history, all);
    const writings = Array.from(
      operations.filter((operation) => kinds[operation] !== READ),
      (operation): Writing => ({ text: textOf(inputs[operation]), isAppend: kinds[operation] === APPEND }),
    );
    const valuesRead = new Set(
      operations.filter((operation) => kinds[operation] === READ).map((read) => results[read] as number),
    );
    const tree = TextTree.of(writings, Array.from(valuesRead, textOf));
    return tree && new TextZones({ history, operations, tree, areAll: operations.length === all.length });
  }

  /** @returns undefined if only a beginning of the history can be decided, and that is linearizable */
  isLinearizable(): boolean | undefined {
    if (!this.#canBeOrdered(NEVER)) return false;
    return this.#areAll ? true : undefined;
  }

  /** @returns the operation whose completion cannot be, while everything before it can */
  firstUnplaceable(): number {
    return firstBadCompletion(this.#history, this.#operations, (horizon) => this.#canBeOrdered(horizon));
  }

  /** @param operation as {@link firstUnplaceable} returned it */
  contradiction(operation: number): string {
    if (!this.#canBeOrdered(-1, operation)) return 'which nobody had written by then';
    // What completed up to here contradicts it, and without this one does not yet.
    const other = firstBadCompletion(this.#history, this.#operations, (horizon) =>
      this.#canBeOrdered(horizon, operation),
    );
    const { kinds, inputs, results, values, processes, completedAt } = this.#history;
    const did = { [READ]: 'seen', [APPEND]: 'appended' }[kinds[other] as number] ?? 'written';
    const value = values.valueOf((kinds[other] === READ ? results : inputs)[other] as number);
    const places = placesOf(this.#history);
    const place = `${places.unit} ${places.placeOf(completedAt[other] as number)}`;
    return `but process ${processes[other]} had ${did} ${shownValue(value)} by ${place}`;
  }

  /**
   * Whether there is an order for what completed up to the event `horizon`, and for the operation `also`. Others that
   * were invoked may take place at any time, or not at all.
   */
  #canBeOrdered(horizon: number, also?: number): boolean {
    const deadlineOf = (operation: number): number => {
      const deadline = effectDeadline(this.#history, operation);
      return deadline <= horizon || operation === also ? deadline : NEVER;
    };
    const sights = this.#gatherReads(deadlineOf);
    if (sights === undefined || !this.#followsOnePath(sights)) return false;
    return this.#zonesOf(sights, deadlineOf)?.canBeOrdered() === true;
  }

  /** @returns undefined if an operation completes before one that comes earlier in the order of its group */
  #zonesOf(sights: Sights, deadlineOf: (operation: number) => number): Zones | undefined {
    const { invokedAt } = this.#history;
    const { parents, lastWritings } = this.#tree;
    const zones = new Zones(this.#writings.length + 1);
    zones.firstCompletion[INITIAL] = -1;
    zones.lastInvocation[INITIAL] = -2;
    /** For each node its group: the write that it begins with. */
    const groups = new Int32Array(parents.length);
    const isSeen = new Uint8Array(this.#writings.length + 1);
    for (let node = 0; node < parents.length; node++) {
      if (sights.isSeen[node] === 0) continue;
      const parent = parents[node] as number;
      const number = lastWritings[node] as number;
      const group = parent === NO_PARENT ? number : (groups[parent] as number);
      groups[node] = group;
      isSeen[number] = 1;
      /** The last invocation among what comes earlier in the order. */
      let invocation = parent === NO_PARENT ? -2 : (sights.lastInvocation[parent] as number);
      let completion = sights.firstCompletion[node] as number;
      if (number !== INITIAL) {
        const writing = this.#writings[number - 1] as number;
        const deadline = deadlineOf(writing);
        if (deadline < invocation) return undefined;
        invocation = Math.max(invocation, invokedAt[writing] as number);
        if (completion < invocation) return undefined;
        completion = Math.min(completion, deadline);
      }
      invocation = Math.max(invocation, sights.lastInvocation[node] as number);
      sights.lastInvocation[node] = invocation;
      zones.firstCompletion[group] = Math.min(zones.firstCompletion[group] as number, completion);
      zones.lastInvocation[group] = Math.max(zones.lastInvocation[group] as number, invocation);
    }
    for (const [at, writing] of this.#writings.entries()) {
      if (isSeen[at + 1] === 1) continue;
      zones.firstCompletion[at + 1] = deadlineOf(writing);
      zones.lastInvocation[at + 1] = invokedAt[writing] as number;
    }
    return zones;
  }

  /** @returns undefined if a read saw what nobody wrote */
  #gatherReads(deadlineOf: (operation: number) => number): Sights | undefined {
    const { invokedAt } = this.#history;
    const nodeCount = this.#tree.parents.length;
    const isSeen = new Uint8Array(nodeCount);
    const firstCompletion = new Int32Array(nodeCount).fill(NEVER);
    const lastInvocation = new Int32Array(nodeCount).fill(-2);
    for (const [at, read] of this.#reads.entries()) {
      const completion = deadlineOf(read);
      if (completion === NEVER) continue;
      const node = this.#nodesRead[at] as number;
      if (node === NOBODYS) return undefined;
      isSeen[node] = 1;
      firstCompletion[node] = Math.min(firstCompletion[node] as number, completion);
      lastInvocation[node] = Math.max(lastInvocation[node] as number, invokedAt[read] as number);
    }
    return { isSeen, firstCompletion, lastInvocation };
  }

  /**
   * Marks the beginnings of what was seen as seen too.
   * @returns whether behind each text at most one append was seen, and each append behind one text
   */
  #followsOnePath({ isSeen }: Sights): boolean {
    const { parents, lastWritings } = this.#tree;
    const isContinued = new Uint8Array(parents.length);
    const isPlaced = new Uint8Array(this.#writings.length + 1);
    for (let node = parents.length - 1; node > INITIAL; node--) {
      if (isSeen[node] === 0) continue;
      const number = lastWritings[node] as number;
      if (isPlaced[number] === 1) return false;
      isPlaced[number] = 1;
      const parent = parents[node] as number;
      if (parent === NO_PARENT) continue;
      if (isContinued[parent] === 1) return false;
      isContinued[parent] = 1;
      isSeen[parent] = 1;
    }
    return true;
  }
}
