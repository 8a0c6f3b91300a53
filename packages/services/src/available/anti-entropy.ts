/** How writes reach all nodes: each is sent once, and each node pulls the keys in which a peer's hash tree differs. */

import type { ServiceContext } from '@quorate/cluster/groups/service-actor';
import { requireMemory } from '@quorate/cluster/node/memory/service-memory';
import { hasCode, messageOf, type Schema } from '@quorate/core';
import { askPatiently, isPaced, movedAtMs, pause, Semaphore } from '@quorate/core/internal';
import { isMemoryFull } from '../format/adds-data.ts';
import type { KeyState } from './key-state.ts';
import { answers, type Request } from './message.ts';
import { type Ask, fetchKey, local, transfer } from './transfer.ts';
import { isUnanswered } from './unanswered.ts';
import type { VersionedKeys } from './versioned-keys.ts';

export const comparePeriodMs = 1_000;

/** A request is sent again after each of these but the last; short, so that a healed link is noticed soon. */
const attemptsMs = [250, 250, 500, 1_000, 2_000];
/** A connection reports its own loss, so a request over it is sent once. */
const pacedAttemptsMs = [4_000];

/** A pull waits until other peers have sent no bulk data for this long, but steady traffic must not stop it. */
const quietMs = 200;
const givesWayMsMax = 10_000;

/** How long a read waits for the peers of a node that has just started. */
const fetchMs = 200;

/** A read waits for this request, so a slow link must not extend its timeout. */
const askOnTime: typeof askPatiently = (ref, message, options) => ref.ask(message, options);

export class AntiEntropy {
  readonly #context: ServiceContext<Request>;
  readonly #store: VersionedKeys;
  readonly #pulling = new Set<string>();
  /** The latest finished pull from each peer: its number, and the time and `VersionedKeys.changes` at its beginning. */
  readonly #finished = new Map<
    string,
    { readonly number: number; readonly beganMs: number; readonly changes: number }
  >();
  readonly #silent = new Set<string>();
  readonly #pageTurns = new Semaphore(1);
  #pulls = 0;
  #isFilled = false;
  #isStopped = false;

  constructor(context: ServiceContext<Request>, store: VersionedKeys) {
    this.#context = context;
    this.#store = store;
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

  /**
   * `VersionedKeys.changes` at the beginning of the oldest among the latest pulls. A pull merges each key in which the peer
   * differs, so no peer was found with a value of a tombstone that has not been merged since.
   */
  get comparedChanges(): number {
    return Math.min(
      this.#store.changes,
      ...this.#peers.map((peer) => this.#finished.get(peer)?.changes ?? 0),
    );
  }

  /**
   * Whether this node has what was written before it started: it has run since the store began, or has pulled from a
   * filled node, or from all of its peers.
   */
  get isFilled(): boolean {
    return this.#isFilled;
  }

  markFilled(): void {
    this.#isFilled = true;
  }

  /** A filled node is exempt: it lacks little, and that may be the deletions which free its memory. @throws CodedError ERR_OVERLOADED */
  requireRoomToFill(): void {
    if (!this.#isFilled) requireMemory(this.#context, { isCopy: true });
  }

  /** Sends a write to the peers once. Not to silent ones: what is sent to a paused node piles up in memory. */
  spread(key: string, state: KeyState): void {
    for (const peer of this.#peers)
      if (!this.#silent.has(peer)) this.#context.peers.at(peer).tell(['copy', key, state]);
  }

  /** Begins a pull from each of these nodes, unless one is in flight. */
  compare(peers: readonly string[] = this.#peers): void {
    for (const peer of peers) {
      if (this.#pulling.has(peer)) continue;
      const pull = {
        number: ++this.#pulls,
        beganMs: this.#context.clock.nowMs(),
        changes: this.#store.changes,
      };
      this.#pulling.add(peer);
      void this.#pull(peer)
        .then(() => this.#finished.set(peer, pull))
        .catch((error) => {
          if (hasCode(error, 'ERR_ASK_TIMEOUT')) this.#silent.add(peer);
          // The health reports a full node, and the next pull continues where this one has stopped.
          if (!isUnanswered(error) && !isMemoryFull(error))
            this.#context.log.error(`could not pull keys from node ${peer}`, { error: messageOf(error) });
        })
        .finally(() => this.#pulling.delete(peer));
    }
  }

  /** The number of the latest pull, and the lowest among the latest finished pulls from each of these nodes. */
  progress(nodes: readonly string[]): [latest: number, finished: number] {
    const others = nodes.filter((node) => node !== this.#context.node);
    const latest = this.#pulls;
    const finished = Math.min(latest + 1, ...others.map((node) => this.#finished.get(node)?.number ?? 0));
    // An interrupted change leaves nodes running that are not members, and the timer never pulls from those.
    const peers = this.#peers;
    this.compare(others.filter((node) => !peers.includes(node)));
    return [latest, finished];
  }

  /** @returns whether this node has all that it can get from these peers; if not, it pulls without waiting for the timer */
  catchUp(peers: readonly string[]): boolean {
    const missing = this.#isFilled ? [] : peers.filter((peer) => !this.#finished.has(peer));
    this.compare(missing);
    return missing.length === 0;
  }

  /** This node has everything that the peer had this long ago. Null if no pull from it has finished. */
  pulledMsAgo(peer: string): number | null {
    const pull = this.#finished.get(peer);
    return pull === undefined ? null : this.#context.clock.nowMs() - pull.beganMs;
  }

  /** Pulls one key from those of the peers that answer soon. */
  async fetch(key: string, peers: readonly string[]): Promise<void> {
    const fetches = peers.map((peer) => fetchKey(this.#asking(peer, [fetchMs], askOnTime), this.#store, key));
    await Promise.allSettled(fetches);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #pull(peer: string): Promise<void> {
    const isOverNetwork = isPaced(this.#context.peers.at(peer));
    const timeoutsMs = isOverNetwork ? pacedAttemptsMs : attemptsMs;
    const willFill = this.#isFilled || (await this.#ask(peer, ['status'], answers.status, timeoutsMs))[1];
    await transfer(this.#asking(peer, timeoutsMs), local(this.#store), (step) => {
      this.requireRoomToFill();
      return isOverNetwork ? this.#inTurn(peer, step) : step();
    });
    if (willFill || this.#peers.every((other) => other === peer || this.#finished.has(other)))
      this.markFilled();
  }

  /** All peers have the values that this node lacks, so it asks for none while another peer may be sending them. */
  #inTurn(peer: string, step: () => Promise<void>): Promise<void> {
    const { clock, peers } = this.#context;
    const isSending = (other: string): boolean =>
      other !== peer && clock.nowMs() - movedAtMs(peers.at(other)) < quietMs;
    const untilMs = clock.nowMs() + givesWayMsMax;
    return this.#pageTurns.run(async () => {
      while (!this.#isStopped && clock.nowMs() < untilMs && this.#peers.some(isSending))
        await pause(clock, quietMs / 4);
      await step();
    });
  }

  #asking(peer: string, timeoutsMs: readonly number[], ask = askPatiently): Ask {
    return (request, answer) => this.#ask(peer, request, answer, timeoutsMs, ask);
  }

  async #ask<T>(
    peer: string,
    request: Request,
    answer: Schema<T>,
    timeoutsMs: readonly number[],
    ask = askPatiently,
  ): Promise<T> {
    const [timeoutMs = 0, ...later] = timeoutsMs;
    try {
      const answered = await ask(this.#context.peers.at(peer), request, { timeoutMs });
      this.#silent.delete(peer);
      return answer(answered, 'answer');
    } catch (error) {
      if (!hasCode(error, 'ERR_ASK_TIMEOUT') || later.length === 0 || this.#isStopped) throw error;
      return this.#ask(peer, request, answer, later, ask);
    }
  }
}
