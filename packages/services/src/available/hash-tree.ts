/** States by key, under a hash tree of two levels that each change updates in constant time. */
import { createHash } from 'node:crypto';
import { sizeOf } from '../format/value.ts';
import { type KeyState, neverWritten } from './key-state.ts';

/** The number of branches of the root, and of leaves of each branch. */
export const fanOut = 128;
export const leafCount = fanOut * fanOut;

const versionBytes = 100;
const hashBytes = 6;
const hashLimit = 2 ** (8 * hashBytes);

interface HashedState {
  readonly leaf: number;
  readonly state: KeyState;
  readonly hash: number;
}

/** The hash of a leaf, a branch or the root is the sum of the hashes of the keys below it. */
export class HashTree {
  readonly #states = new Map<string, HashedState>();
  readonly #keysByLeaf = new Map<number, string[]>();
  readonly #leaves = new Array<number>(leafCount).fill(0);
  readonly #branches = new Array<number>(fanOut).fill(0);
  #bytes = 0;

  /** About what the states would take in a snapshot. */
  get bytes(): number {
    return this.#bytes;
  }

  root(): number {
    return rootOf(this.#branches);
  }

  branchHashes(): number[] {
    return [...this.#branches];
  }

  leafHashes(branch: number): number[] {
    return this.#leaves.slice(branch * fanOut, (branch + 1) * fanOut);
  }

  keys(): IterableIterator<string> {
    return this.#states.keys();
  }

  /** Sorted, so that a listing can continue after a key while others are added and removed. */
  keysOf(leaf: number): readonly string[] {
    return this.#keysByLeaf.get(leaf)?.toSorted() ?? [];
  }

  stateOf(key: string): KeyState {
    return this.#states.get(key)?.state ?? neverWritten;
  }

  hashOf(key: string): number {
    return this.#states.get(key)?.hash ?? 0;
  }

  set(key: string, state: KeyState): void {
    const [seen, siblings, unconfirmed] = state;
    const former = this.#states.get(key);
    const leaf = former?.leaf ?? this.#place(key);
    // A dot stands for its value, so large values cost nothing here.
    const hash = hashOfText(JSON.stringify([key, seen, siblings.map(([dot]) => dot), unconfirmed]));
    this.#bytes += bytesOf(key, state) - (former === undefined ? 0 : bytesOf(key, former.state));
    this.#states.set(key, { leaf, state, hash });
    this.#add(leaf, hash - (former?.hash ?? 0));
  }

  delete(key: string): void {
    const former = this.#states.get(key);
    if (former === undefined) return;
    const { leaf, hash } = former;
    const others = this.#keysByLeaf.get(leaf)?.filter((other) => other !== key) ?? [];
    if (others.length === 0) this.#keysByLeaf.delete(leaf);
    else this.#keysByLeaf.set(leaf, others);
    this.#bytes -= bytesOf(key, former.state);
    this.#states.delete(key);
    this.#add(leaf, -hash);
  }

  #add(leaf: number, change: number): void {
    addTo(this.#leaves, leaf, hashLimit + change);
    addTo(this.#branches, Math.floor(leaf / fanOut), hashLimit + change);
  }

  #place(key: string): number {
    const leaf = hashOfText(key) % leafCount;
    const keys = this.#keysByLeaf.get(leaf);
    if (keys === undefined) this.#keysByLeaf.set(leaf, [key]);
    else keys.push(key);
    return leaf;
  }
}

export function rootOf(branches: readonly number[]): number {
  return branches.reduce((sum, hash) => (sum + hash) % hashLimit, 0);
}

function bytesOf(key: string, [, siblings]: KeyState): number {
  return siblings.reduce((sum, [, , value]) => sum + sizeOf(value), key.length + versionBytes);
}

function addTo(hashes: number[], at: number, change: number): void {
  hashes[at] = ((hashes[at] ?? 0) + change) % hashLimit;
}

function hashOfText(text: string): number {
  return createHash('sha256').update(text).digest().readUIntBE(0, hashBytes);
}
