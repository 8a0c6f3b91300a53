/** The keys of one node, under a hash tree of two levels that each change updates in constant time. */
import { createHash } from 'node:crypto';
import { type KeyState, merge, neverWritten } from './key-state.ts';

/** The root has so many branches, and each branch so many leaves. */
export const fanOut = 128;
export const leafCount = fanOut * fanOut;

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

  root(): number {
    return this.#branches.reduce((sum, hash) => (sum + hash) % hashLimit);
  }

  branchHashes(): number[] {
    return [...this.#branches];
  }

  leafHashes(branch: number): number[] {
    return this.#leaves.slice(branch * fanOut, (branch + 1) * fanOut);
  }

  /** In the order of their arrival. Keys never go, so a position stays valid. */
  keysOf(leaf: number): readonly string[] {
    return this.#keysByLeaf.get(leaf) ?? [];
  }

  stateOf(key: string): KeyState {
    return this.#states.get(key)?.state ?? neverWritten;
  }

  hashOf(key: string): number {
    return this.#states.get(key)?.hash ?? 0;
  }

  merge(key: string, other: KeyState): void {
    this.set(key, merge(this.stateOf(key), other));
  }

  set(key: string, state: KeyState): void {
    const [seen, siblings] = state;
    // Deleting what was never written needs no tombstone.
    if (seen.length === 0) return;
    const former = this.#states.get(key);
    const leaf = former?.leaf ?? this.#place(key);
    // A dot stands for its value, so large values cost nothing here.
    const hash = hashOfText(JSON.stringify([key, seen, siblings.map(([dot]) => dot)]));
    this.#states.set(key, { leaf, state, hash });
    const change = hashLimit + hash - (former?.hash ?? 0);
    addTo(this.#leaves, leaf, change);
    addTo(this.#branches, Math.floor(leaf / fanOut), change);
  }

  #place(key: string): number {
    const leaf = hashOfText(key) % leafCount;
    const keys = this.#keysByLeaf.get(leaf);
    if (keys === undefined) this.#keysByLeaf.set(leaf, [key]);
    else keys.push(key);
    return leaf;
  }
}

function addTo(hashes: number[], at: number, change: number): void {
  hashes[at] = ((hashes[at] ?? 0) + change) % hashLimit;
}

function hashOfText(text: string): number {
  return createHash('sha256').update(text).digest().readUIntBE(0, hashBytes);
}
