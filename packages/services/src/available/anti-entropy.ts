/** How writes reach all nodes: each is sent once, and each node pulls the keys in which a peer's hash tree differs. */
import type { ServiceContext } from '@quorate/consensus';
import { hasCode, messageOf, type Schema } from '@quorate/core';
import { fanOut, type HashTree } from './hash-tree.ts';
import type { KeyState } from './key-state.ts';
import { answers, pageKeysMax, type Request } from './message.ts';
import { isUnanswered } from './unanswered.ts';
import type { VersionVector } from './version-vector.ts';

export const comparePeriodMs = 1_000;

/** A request is sent again after each of these but the last; short, so that a healed link is noticed soon. */
const attemptsMs = [250, 250, 500, 1_000, 2_000];

/** How long a read waits for the peers of a node that has just started. */
const fetchMs = 200;

export class AntiEntropy {
  readonly #context: ServiceContext<Request>;
  readonly #tree: HashTree;
  readonly #pulling = new Set<string>();
  /** The number of the latest finished pull from each peer. */
  readonly #finished = new Map<string, number>();
  readonly #silent = new Set<string>();
  #pulls = 0;
  #isStopped = false;

  constructor(context: ServiceContext<Request>, tree: HashTree) {
    this.#context = context;
    this.#tree = tree;
  }

  get #peers(): string[] {
    return this.#context.peers.nodes.filter((node) => node !== this.#context.node);
  }

  /**
   * The peers whose data this node has not had since it started. One finished pull is not enough, since that peer may
   * be blank too; but after it, reads no longer wait for silent ones.
   */
  get unpulled(): string[] {
    const finished = this.#finished;
    return this.#peers.filter(
      (peer) => !finished.has(peer) && (finished.size === 0 || !this.#silent.has(peer)),
    );
  }

  /** Sends a write to the peers once. Not to silent ones: what is sent to a paused node piles up in memory. */
  spread(key: string, state: KeyState): void {
    for (const peer of this.#peers)
      if (!this.#silent.has(peer)) this.#context.peers.at(peer).tell(['copy', key, state]);
  }

  /** Begins a pull from each peer from which none is under way. */
  compare(): void {
    for (const peer of this.#peers) {
      if (this.#pulling.has(peer)) continue;
      const number = ++this.#pulls;
      this.#pulling.add(peer);
      void this.#pull(peer)
        .then(() => this.#finished.set(peer, number))
        .catch((error) => {
          if (hasCode(error, 'ERR_ASK_TIMEOUT')) this.#silent.add(peer);
          if (!isUnanswered(error))
            this.#context.log.error(`cannot pull from ${peer}`, { error: messageOf(error) });
        })
        .finally(() => this.#pulling.delete(peer));
    }
  }

  /** The number of the latest pull, and the lowest among the latest finished pulls from each of these nodes. */
  progress(nodes: readonly string[]): [latest: number, finished: number] {
    const others = nodes.filter((node) => node !== this.#context.node);
    return [this.#pulls, Math.min(this.#pulls + 1, ...others.map((node) => this.#finished.get(node) ?? 0))];
  }

  /** Pulls one key from those of the peers that answer soon. */
  async fetch(key: string, peers: readonly string[]): Promise<void> {
    await Promise.allSettled(peers.map((peer) => this.#pullKeys(peer, [key], [fetchMs])));
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Afterwards this node has all that the peer had at the beginning. */
  async #pull(peer: string): Promise<void> {
    const leaves = await this.#differingLeaves(peer);
    for (let skipped = 0; leaves.length > 0; ) {
      const asked: Request = ['keys', leaves.slice(0, pageKeysMax), skipped];
      const [keys, finished, next] = await this.#ask(peer, asked, answers.keys);
      const differing = keys.filter(([key, hash]) => hash !== this.#tree.hashOf(key)).map(([key]) => key);
      await this.#pullKeys(peer, differing);
      leaves.splice(0, finished);
      skipped = next;
    }
  }

  async #differingLeaves(peer: string): Promise<number[]> {
    const branchHashes = await this.#ask(peer, ['branches', this.#tree.root()], answers.branches);
    const branches = differences(branchHashes ?? [], this.#tree.branchHashes());
    if (branches.length === 0) return [];
    const leafHashes = await this.#ask(peer, ['leaves', branches], answers.leaves);
    return branches.flatMap((branch, at) =>
      differences(leafHashes[at] ?? [], this.#tree.leafHashes(branch)).map((leaf) => branch * fanOut + leaf),
    );
  }

  async #pullKeys(peer: string, keys: string[], timeoutsMs = attemptsMs): Promise<void> {
    while (keys.length > 0) {
      const wanted = keys.map((key): [string, VersionVector] => [key, this.#tree.stateOf(key)[0]]);
      const [states, finished] = await this.#ask(peer, ['states', wanted], answers.states, timeoutsMs);
      for (const [key, state] of states) this.#tree.merge(key, state);
      keys.splice(0, finished);
    }
  }

  async #ask<T>(peer: string, request: Request, answer: Schema<T>, timeoutsMs = attemptsMs): Promise<T> {
    const [timeoutMs = 0, ...later] = timeoutsMs;
    try {
      const answered = await this.#context.peers.at(peer).ask(request, { timeoutMs });
      this.#silent.delete(peer);
      return answer(answered, 'answer');
    } catch (error) {
      if (!hasCode(error, 'ERR_ASK_TIMEOUT') || later.length === 0 || this.#isStopped) throw error;
      return this.#ask(peer, request, answer, later);
    }
  }
}

/** The places at which the peer has something, and not the same. */
function differences(theirs: readonly number[], own: readonly number[]): number[] {
  return theirs.flatMap((hash, at) => (hash === 0 || hash === own[at] ? [] : [at]));
}
