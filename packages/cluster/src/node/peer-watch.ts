/**
 * Tracks which other nodes are alive, once for all groups of a node, and tells them that this node is.
 *
 * When a peer goes silent, restarts or comes back, the replicas are notified. While all groups are quiesced, the nodes
 * exchange signs of life through shared memory and send no messages.
 */

import type { MemberStatus } from '@quorate/consensus/format/message';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import {
  type ActorRef,
  type ActorTimers,
  type Clock,
  CodedError,
  type NodeId,
  type SignsOfLife,
} from '@quorate/core';
import { isFromGuest, nodeOf, tellWith } from '@quorate/core/internal';
import { type AliveMessage, decodeAlive, encodeAlive, FailureDetector } from './failure-detector.ts';
import { MemberLiveness } from './member-liveness.ts';
import type { SlowWatch } from './slowness/slow-watch.ts';

export interface PeerWatchParts {
  readonly node: NodeId;
  readonly clock: Clock;
  readonly timers: Pick<ActorTimers, 'after'>;
  readonly tuning: Pick<ReplicaTuning, 'heartbeatMs' | 'electionTimeoutMs' | 'peerDownHints'>;
  /** A different number after each start of this node. */
  readonly life: number;
  /** The actor of another node. */
  readonly nodeActor: (node: NodeId) => ActorRef;
  /** The shared memory in which two nodes see that the other is alive; undefined if the link has none. */
  readonly signsOfLife: (node: NodeId) => SignsOfLife | undefined;
  /** How long the current write to the log has taken so far. */
  readonly writingForMs?: () => number;
  /** Subscribes to the signal that an actor has ended. */
  readonly watch: (ref: ActorRef) => void;
  /** @internal Its probes travel in the messages that are sent anyway. Default: round trips are not timed. */
  readonly slowWatch?: SlowWatch | undefined;
}

/** What a `PeerWatch` asks of the replicas of its node, and what it reports to them. */
export interface LocalGroups {
  /** The members of all epochs that a replica on this node serves. */
  allMembers(): Set<NodeId>;
  /** The members of the newest epoch of group 0. */
  clusterMembers(): readonly NodeId[];
  /** The groups whose replica has failed or could not be opened. */
  failedGroups(): readonly number[];
  hasFirstFailed(): boolean;
  isAnyActive(): boolean;
  /**
   * Wakes all replicas if their periodic review is due.
   * @param hasNews keeps the interval between reviews short. It is called after the review, in which a replica may fail
   * @returns whether the review was due
   */
  reviewIfDue(nowMs: number, hasNews: () => boolean): boolean;
  /** Gives the active replicas a tick immediately. */
  tick(): void;
  /** @param groups default: all */
  peerSilent(peer: NodeId, groups?: readonly number[]): void;
  peerDown(peer: NodeId): void;
  /** A peer that was silent has been heard again. */
  peerBack(): void;
}

interface SeenSigns {
  readonly signs: SignsOfLife;
  /** The time of the latest sign that was found there. */
  readonly givenMs: number;
}

const clockJitterMs = 1;
/** A disk counts as hung when a write has taken this many election timeouts. */
const hungTimeouts = 4;

export class PeerWatch {
  readonly #parts: PeerWatchParts;
  readonly #groups: LocalGroups;
  readonly #detector: FailureDetector;
  readonly #liveness: MemberLiveness;
  /** The peers whose termination is signalled to this node. */
  readonly #watched = new Set<NodeId>();
  /** The current incarnation of each peer: see `AliveMessage`. */
  readonly #lives = new Map<NodeId, number>();
  /** The signs of the last link to each peer. They stay readable after the link has closed, and then no longer change. */
  readonly #signsOfLife = new Map<NodeId, SeenSigns>();
  /** When a message from a node that is not a peer was last answered. */
  readonly #answeredMs = new Map<NodeId, number>();
  #peers: ReadonlySet<NodeId> = new Set();
  #aliveDueMs: number;
  /** The `AliveMessage` has changed, and the other nodes have not been told yet. */
  #hasNews = false;
  /** While all members hear each other, their liveness is not reviewed: that would be a tenth of an idle node's work. */
  #mayLackMember = false;

  constructor(parts: PeerWatchParts, groups: LocalGroups) {
    const { electionTimeoutMs, heartbeatMs } = parts.tuning;
    this.#parts = parts;
    this.#groups = groups;
    this.#liveness = new MemberLiveness(parts.node);
    this.#detector = new FailureDetector({
      speaksEveryMs: 2 * heartbeatMs,
      silentAfterMs: electionTimeoutMs[0] + heartbeatMs,
      graceMs: heartbeatMs,
    });
    this.#aliveDueMs = parts.clock.nowMs();
  }

  start(): void {
    this.#keepWatch();
  }

  /** Which members of the cluster take part; undefined if this node does not. */
  memberStatuses(): readonly MemberStatus[] | undefined {
    return this.#liveness.statuses(this.#groups.clusterMembers(), this.#parts.clock.nowMs());
  }

  isSilent(peer: NodeId): boolean {
    return this.#detector.unheard.includes(peer);
  }

  /** Handles an `AliveMessage` from another node. @throws CodedError ERR_FRAME_INVALID, ERR_NOT_ALLOWED */
  receive(wire: unknown, from: ActorRef): void {
    if (isFromGuest(from)) throw new CodedError('ERR_NOT_ALLOWED', 'only a member may say that it is alive');
    const node = nodeOf(from);
    const { life, failedGroups, unheard = [], probe } = decodeAlive(wire);
    if (!this.#peers.has(node)) {
      this.#answerStranger(node);
      return;
    }
    const nowMs = this.#parts.clock.nowMs();
    this.heard(node, nowMs);
    if (probe !== undefined) this.#parts.slowWatch?.receive(node, probe, nowMs);
    if (this.#liveness.note(node, unheard)) this.#mayLackMember = true;
    const lifeBefore = this.#lives.get(node);
    this.#lives.set(node, life);
    if (lifeBefore !== undefined && lifeBefore !== life) this.#groups.peerSilent(node);
    this.#groups.peerSilent(node, failedGroups);
  }

  /** Records that `peer` was alive at `atMs`. */
  heard(peer: NodeId, atMs: number): void {
    const { tuning, nodeActor, watch } = this.#parts;
    if (this.#detector.heard(peer, atMs)) this.#groups.peerBack();
    if (!tuning.peerDownHints || this.#watched.has(peer)) return;
    this.#watched.add(peer);
    watch(nodeActor(peer));
  }

  /** The termination of `peer` is no longer signalled to this node, until it is heard again. */
  watchEnded(peer: NodeId): void {
    this.#watched.delete(peer);
  }

  /**
   * The thread of `peer` has ended in its incarnation `ended`; `present` is the one that is reachable now, if any.
   *
   * After a peer-down notice, followers may elect another leader immediately, although a lease relies on their waiting.
   * That is safe only for the incarnation that has ended. If the peer has restarted meanwhile, it may lead again and hold
   * a lease, so the replicas are only told that it was silent.
   */
  threadEnded(
    peer: NodeId,
    { ended, present }: { readonly ended: number; readonly present: number | undefined },
  ): void {
    if (present !== undefined && present > ended) this.#groups.peerSilent(peer);
    else this.#groups.peerDown(peer);
  }

  /**
   * The link to `peer` on another machine has ended, most likely with its process. The replicas may elect another leader
   * immediately, which is safe because leaders with addresses hold no lease.
   */
  linkLost(peer: NodeId, { isBack }: { readonly isBack: boolean }): void {
    if (isBack) this.#groups.peerSilent(peer);
    else this.#groups.peerDown(peer);
  }

  /** A replica on this node has stopped permanently. The other nodes are told soon, even if all groups are quiesced. */
  replicaFailed(): void {
    this.#hasNews = true;
  }

  /**
   * Notifies the replicas of every peer that has gone silent.
   * @param soonMs includes the peers that will count as silent within this time
   */
  findSilent(soonMs: number): void {
    const { clock, signsOfLife } = this.#parts;
    const nowMs = clock.nowMs();
    for (const peer of this.#peers) {
      const seen = this.#signsOfLife.get(peer);
      const signs = signsOfLife(peer) ?? seen?.signs;
      const ageMs = signs?.ageMs();
      if (signs === undefined || ageMs === undefined) continue;
      const givenMs = nowMs - ageMs;
      // The age of the same sign varies a little, because two clocks are read one after the other.
      if (seen !== undefined && givenMs <= seen.givenMs + clockJitterMs) continue;
      this.#signsOfLife.set(peer, { signs, givenMs });
      this.heard(peer, givenMs);
    }
    const silent = this.#detector.silent(nowMs, soonMs);
    if (silent.length === 0) return;
    this.#mayLackMember = true;
    for (const peer of silent) this.#groups.peerSilent(peer);
    // A replica whose leader is silent may campaign immediately.
    this.#groups.tick();
  }

  /** Announces that this node is alive, checks which others are, and sets a timer for the next round. */
  #keepWatch(): void {
    const { clock, timers, tuning, slowWatch } = this.#parts;
    const nowMs = clock.nowMs();
    // A Node timer may fire a little early, and a second timer for the remainder would wake the thread again.
    if (nowMs + clockJitterMs >= this.#aliveDueMs) {
      this.#aliveDueMs = nowMs + 2 * tuning.heartbeatMs + (slowWatch?.jitterMs() ?? 0);
      this.#sayAlive(nowMs);
    }
    this.findSilent(0);
    const dueMs = Math.min(this.#aliveDueMs, this.#detector.silentAtMs);
    timers.after(Math.max(0, dueMs - nowMs), () => this.#keepWatch());
  }

  /** Gives a sign of life, and also sends a message if there is anything else to report. */
  #sayAlive(nowMs: number): void {
    const { clock, signsOfLife, nodeActor, writingForMs, slowWatch } = this.#parts;
    if (this.#mayLackMember || this.#hasNews || (writingForMs?.() ?? 0) > 0) this.#reviewLiveness(nowMs);
    const isAnyActive = this.#groups.isAnyActive();
    const isReviewed = this.#groups.reviewIfDue(nowMs, () => this.#hasNews);
    if (isReviewed) this.#reviewPeers(nowMs);
    slowWatch?.review(this.#peers, nowMs);
    const hasToTell = isAnyActive || isReviewed || this.#hasNews || slowWatch?.wantsProbes(nowMs);
    this.#hasNews = false;
    let message: AliveMessage | undefined;
    for (const peer of this.#peers) {
      const signs = signsOfLife(peer);
      signs?.give();
      // If a link with signs of life has closed, a message would not arrive either.
      if (!hasToTell && (signs !== undefined || this.#signsOfLife.has(peer))) continue;
      message ??= this.#aliveMessage();
      const probe = slowWatch?.probeFor(peer, clock.nowMs());
      tellWith(nodeActor(peer), encodeAlive({ ...message, probe }), { isUrgent: true });
    }
  }

  #reviewLiveness(nowMs: number): void {
    if (this.#liveness.note(this.#parts.node, this.#unheard())) this.#hasNews = true;
    this.#liveness.review(this.#groups.clusterMembers(), nowMs);
    this.#mayLackMember = !this.#liveness.areAllHeard;
  }

  #reviewPeers(nowMs: number): void {
    const peers = this.#groups.allMembers();
    peers.delete(this.#parts.node);
    this.#peers = peers;
    this.#detector.watchOver(peers, nowMs);
  }

  /**
   * The sender may know an epoch that includes this node, and that this node has not heard of. An answer makes it tell us.
   * Answers are rate-limited, because two nodes that are not peers would otherwise answer each other forever.
   */
  #answerStranger(node: NodeId): void {
    const { clock, tuning, nodeActor } = this.#parts;
    const nowMs = clock.nowMs();
    if (nowMs - (this.#answeredMs.get(node) ?? Number.NEGATIVE_INFINITY) < tuning.heartbeatMs) return;
    this.#answeredMs.set(node, nowMs);
    nodeActor(node).tell(encodeAlive(this.#aliveMessage()));
  }

  #aliveMessage(): AliveMessage {
    return { life: this.#parts.life, failedGroups: this.#groups.failedGroups(), unheard: this.#unheard() };
  }

  /** See `AliveMessage`. */
  #unheard(): readonly NodeId[] {
    const { node, tuning, writingForMs } = this.#parts;
    const { unheard } = this.#detector;
    const hangs = (writingForMs?.() ?? 0) > hungTimeouts * tuning.electionTimeoutMs[1];
    return hangs || this.#groups.hasFirstFailed() ? [...unheard, node] : unheard;
  }
}
