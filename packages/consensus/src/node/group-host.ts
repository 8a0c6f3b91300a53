/**
 * The replicas of all groups on one node: passes them their messages, and gives the active ones their ticks.
 *
 * The replica of a quiesced group gets few ticks and sends nothing, so it costs next to nothing. The node says that it
 * lives, once for all of its groups. When another node is silent or has restarted, each replica is told. If all groups are
 * quiesced, the nodes exchange signs of life through shared memory and send no messages.
 */
import {
  type ActorRef,
  type ActorTimers,
  type Behavior,
  type Clock,
  type NodeId,
  nodeOf,
  type SignsOfLife,
} from '@quorate/core';
import type { MemberStatus } from '../format/message.ts';
import { asksForMembers } from '../format/message-codec.ts';
import type { ReplicaTuning } from '../format/tuning.ts';
import { type Electing, ElectionTurns } from './election-turns.ts';
import { type AliveMessage, decodeAlive, encodeAlive, FailureDetector } from './failure-detector.ts';
import { MemberLiveness } from './member-liveness.ts';

/** A replica, as far as its node has to do with it. */
export interface HostedReplica extends Electing {
  /** Whether it has nothing to do until a message comes. */
  readonly isIdle: boolean;
  readonly hasFailed: boolean;
  /** The epochs that it serves. */
  readonly runs: readonly { readonly epoch: { readonly members: readonly NodeId[] } }[];
  readonly run: {
    isMember(node: NodeId): boolean;
    status(): { readonly rests?: boolean };
    input(input: { readonly type: 'announce' }): void;
  };
  receive(wire: unknown, from: ActorRef, fromNode: NodeId): void;
  /** @param mayElect false while it waits for its turn to elect a leader */
  tick(mayElect: boolean): void;
  publish(): void;
  peerDown(peer: NodeId): void;
  peerSilent(peer: NodeId): void;
  fail(error: unknown): void;
  stop(): Promise<void>;
}

export interface GroupHostParts {
  readonly node: NodeId;
  readonly clock: Clock;
  readonly timers: Pick<ActorTimers, 'after'>;
  readonly tuning: Pick<ReplicaTuning, 'heartbeatMs' | 'electionTimeoutMs' | 'peerDownHints'>;
  /** Another number after each start of this node. */
  readonly life: number;
  /** Those that are open from the start, by the number of their group. */
  readonly replicas: readonly HostedReplica[];
  /** The actor of another node. */
  readonly nodeActor: (node: NodeId) => ActorRef;
  /** The shared memory in which two nodes see that the other lives; undefined where the link has none. */
  readonly signsOfLife: (node: NodeId) => SignsOfLife | undefined;
  /** How long the present write to the log has taken so far. */
  readonly writingForMs?: () => number;
  /** Asks for the signal that an actor has ended. */
  readonly watch: (ref: ActorRef) => void;
}

interface SeenSigns {
  readonly signs: SignsOfLife;
  /** The time of the latest sign that was found there. */
  readonly givenMs: number;
}

const clockJitterMs = 1;
/** How many replicas get their tick at once. If more are active, the others get theirs the next time. */
const ticksAtOnce = 128;
/** No active replica waits longer than so many ticks of the node, which is less than two heartbeats. */
const turnsMax = 8;
/**
 * So many active replicas report their progress every two heartbeats; more of them do so less often. A change of role or
 * epoch is reported at once.
 */
const reportsAtOnce = 8;
const reportRoundsMax = 10;
/** While all groups are quiesced, each replica gets a tick after so many election timeouts, then after twice as many. */
const restTimeoutsMin = 10;
const restTimeoutsMax = 200;
/** A disk counts as hung when a write has taken so many election timeouts. */
const hungTimeouts = 4;

export class GroupHost {
  readonly #parts: GroupHostParts;
  readonly #watch: FailureDetector;
  /** By the number of their group. */
  readonly #replicas: Map<number, HostedReplica>;
  /** Groups whose replica could not be opened. */
  readonly #unopened = new Set<number>();
  readonly #liveness: MemberLiveness;
  readonly #active: Set<HostedReplica>;
  readonly #elections: ElectionTurns;
  /** Peers of whose end this node will be told. */
  readonly #watched = new Set<NodeId>();
  /** The number of each peer's present life: see `AliveMessage`. */
  readonly #lives = new Map<NodeId, number>();
  /** Of the last link to each peer. They stay readable after the link has closed, and then do not change any more. */
  readonly #signsOfLife = new Map<NodeId, SeenSigns>();
  /** When a message of a node that is no peer was last answered. */
  readonly #answeredMs = new Map<NodeId, number>();
  #peers: ReadonlySet<NodeId> = new Set();
  #aliveDueMs: number;
  /** When all replicas were last woken. */
  #reviewedMs = Number.NEGATIVE_INFINITY;
  #restTimeouts = restTimeoutsMin;
  #publishDueMs: number;
  #isTickSet = false;
  /** The `AliveMessage` has changed, and the other nodes were not told yet. */
  #hasNews = false;
  /** While all members hear each other, their liveness is not reviewed: that would be a tenth of an idle node's work. */
  #mayLackMember = false;
  #logFailure: unknown;

  constructor(parts: GroupHostParts) {
    const nowMs = parts.clock.nowMs();
    this.#parts = parts;
    this.#liveness = new MemberLiveness(parts.node);
    const { electionTimeoutMs, heartbeatMs } = parts.tuning;
    this.#watch = new FailureDetector({
      speaksEveryMs: 2 * heartbeatMs,
      silentAfterMs: electionTimeoutMs[0] + heartbeatMs,
      graceMs: heartbeatMs,
    });
    this.#replicas = new Map(parts.replicas.entries());
    this.#active = new Set(parts.replicas);
    this.#elections = new ElectionTurns(2 * electionTimeoutMs[1]);
    this.#aliveDueMs = nowMs;
    this.#publishDueMs = nowMs;
  }

  /** Begins to give ticks. */
  start(): void {
    this.#keepWatch();
    this.#tickSoon();
  }

  /** Takes in the replica of a group that was opened after the start. */
  add(group: number, replica: HostedReplica): void {
    this.#replicas.set(group, replica);
    if (this.#logFailure !== undefined) replica.fail(this.#logFailure);
    this.#wake(replica);
  }

  /** The replica of a group could not be opened. The other nodes are told, so that the group can quiesce without it. */
  addFailed(group: number): void {
    this.#unopened.add(group);
  }

  /** The group has left this node. */
  remove(group: number): void {
    const replica = this.#replicas.get(group);
    if (replica !== undefined) this.#active.delete(replica);
    this.#replicas.delete(group);
    this.#unopened.delete(group);
  }

  /** Which members of the cluster take part; undefined if this node does not. */
  memberStatuses(): readonly MemberStatus[] | undefined {
    return this.#liveness.statuses(this.#clusterMembers(), this.#parts.clock.nowMs());
  }

  #clusterMembers(): readonly NodeId[] {
    return this.#replicas.get(0)?.runs.at(-1)?.epoch.members ?? [];
  }

  /** See `AliveMessage`. */
  #unheard(): readonly NodeId[] {
    const { node, tuning, writingForMs } = this.#parts;
    const { unheard } = this.#watch;
    const hangs = (writingForMs?.() ?? 0) > hungTimeouts * tuning.electionTimeoutMs[1];
    return hangs || this.#replicas.get(0)?.hasFailed === true ? [...unheard, node] : unheard;
  }

  /** The behavior of the actor that belongs to one replica. */
  behaviorOf(replica: HostedReplica): Behavior<unknown, void> {
    return {
      receive: (wire, from) => {
        const node = nodeOf(from);
        if (node !== this.#parts.node && replica.run.isMember(node)) {
          this.#heard(node, this.#parts.clock.nowMs());
          // The message may ask for a vote because the leader is silent. So check that first, or the vote is refused.
          if (!this.#active.has(replica)) this.#findSilent(this.#parts.tuning.heartbeatMs / 5);
        }
        if (!asksForMembers(wire)) this.#wake(replica);
        guarded(replica, () => replica.receive(wire, from, node));
      },
      stopped: () => replica.stop(),
    };
  }

  /** An `AliveMessage` of another node. @throws CodedError ERR_FRAME_INVALID */
  receive(wire: unknown, from: ActorRef): void {
    const node = nodeOf(from);
    const { life, failedGroups, unheard = [] } = decodeAlive(wire);
    if (!this.#peers.has(node)) {
      this.#answerStranger(node);
      return;
    }
    this.#heard(node, this.#parts.clock.nowMs());
    if (this.#liveness.note(node, unheard)) this.#mayLackMember = true;
    const lifeBefore = this.#lives.get(node);
    this.#lives.set(node, life);
    if (lifeBefore !== undefined && lifeBefore !== life) this.#peerSilent(node);
    this.#peerSilent(
      node,
      failedGroups.flatMap((group) => this.#replicas.get(group) ?? []),
    );
  }

  /** Ticks come several times within a heartbeat while any replica is active, and otherwise not at all. */
  #tickSoon(): void {
    if (this.#isTickSet) return;
    this.#isTickSet = true;
    this.#parts.timers.after(this.#parts.tuning.heartbeatMs / 5, () => {
      this.#isTickSet = false;
      if (this.#active.size === 0) return;
      this.#tickSoon();
      this.#tick();
    });
  }

  #tick(): void {
    const nowMs = this.#parts.clock.nowMs();
    for (const replica of this.#takeTurns(nowMs)) {
      guarded(replica, () => replica.tick(true));
      if (replica.isIdle) guarded(replica, () => replica.publish());
      else this.#active.add(replica);
    }
    if (nowMs < this.#publishDueMs) return;
    const rounds = Math.min(Math.ceil(this.#active.size / reportsAtOnce), reportRoundsMax);
    this.#publishDueMs = nowMs + 2 * this.#parts.tuning.heartbeatMs * Math.max(1, rounds);
    for (const replica of this.#active) guarded(replica, () => replica.publish());
  }

  #wake(replica: HostedReplica): void {
    this.#active.add(replica);
    this.#tickSoon();
  }

  /** Takes the replicas that get this tick from among the active ones: all of them, if they are few. */
  #takeTurns(nowMs: number): readonly HostedReplica[] {
    const count = Math.max(ticksAtOnce, Math.ceil(this.#active.size / turnsMax));
    const taken: HostedReplica[] = [];
    this.#elections.review(nowMs);
    for (const replica of this.#active) {
      if (taken.length === count) break;
      if (!this.#elections.admits(replica, nowMs)) continue;
      taken.push(replica);
      this.#active.delete(replica);
    }
    return taken;
  }

  /** This node is not told of the end of `peer` any more, unless it is heard again. */
  watchEnded(peer: NodeId): void {
    this.#watched.delete(peer);
  }

  /**
   * The thread of `peer` has ended, in its life number `ended`; `present` is the one that can be reached now, if any.
   *
   * After a peer-down notice followers may elect another leader at once, though a lease relies on their waiting. That is
   * safe only for the life that has ended. If the peer has restarted meanwhile, it may lead again and hold a lease, so the
   * replicas are only told that it was silent.
   */
  threadEnded(
    peer: NodeId,
    { ended, present }: { readonly ended: number; readonly present: number | undefined },
  ): void {
    if (present !== undefined && present > ended) return this.#peerSilent(peer);
    for (const replica of this.#replicas.values()) {
      this.#wake(replica);
      guarded(replica, () => replica.peerDown(peer));
    }
  }

  /** A replica here has stopped for good. The other nodes are told soon, even if all groups are quiesced. */
  replicaFailed(): void {
    this.#hasNews = true;
  }

  /** The log, which all groups share, has failed. */
  fail(error: unknown): void {
    this.#logFailure = error;
    for (const replica of this.#replicas.values()) replica.fail(error);
  }

  #heard(peer: NodeId, atMs: number): void {
    const { tuning, nodeActor, watch } = this.#parts;
    if (this.#watch.heard(peer, atMs)) this.#peerBack();
    if (!tuning.peerDownHints || this.#watched.has(peer)) return;
    this.#watched.add(peer);
    watch(nodeActor(peer));
  }

  /** Says that this node lives, checks which others do, and sets a timer for the next time. */
  #keepWatch(): void {
    const { clock, timers, tuning } = this.#parts;
    const nowMs = clock.nowMs();
    // A timer of Node may fire a little early, and a second one for the rest would wake the thread again.
    if (nowMs + clockJitterMs >= this.#aliveDueMs) {
      this.#aliveDueMs = nowMs + 2 * tuning.heartbeatMs;
      this.#sayAlive(nowMs);
    }
    this.#findSilent(0);
    const dueMs = Math.min(this.#aliveDueMs, this.#watch.silentAtMs);
    timers.after(Math.max(0, dueMs - nowMs), () => this.#keepWatch());
  }

  /** @param soonMs a node that will count as silent within this time does so already */
  #findSilent(soonMs: number): void {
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
      this.#heard(peer, givenMs);
    }
    const silent = this.#watch.silent(nowMs, soonMs);
    if (silent.length === 0) return;
    this.#mayLackMember = true;
    for (const peer of silent) this.#peerSilent(peer);
    // A replica whose leader is silent may stand for election at once.
    this.#tick();
  }

  /** Gives a sign of life, and sends a message too if there is anything else to tell. */
  #sayAlive(nowMs: number): void {
    const { tuning, signsOfLife, nodeActor, writingForMs } = this.#parts;
    if (this.#mayLackMember || this.#hasNews || (writingForMs?.() ?? 0) > 0) this.#reviewLiveness(nowMs);
    const isAnyActive = this.#active.size > 0;
    const reviewAfterMs = tuning.electionTimeoutMs[1] * (isAnyActive ? 1 : this.#restTimeouts);
    const isReviewDue = nowMs - this.#reviewedMs >= reviewAfterMs;
    if (isReviewDue) this.#review(nowMs);
    if (isAnyActive || this.#hasNews) this.#restTimeouts = restTimeoutsMin;
    else if (isReviewDue) this.#restTimeouts = Math.min(2 * this.#restTimeouts, restTimeoutsMax);
    const hasToTell = isAnyActive || isReviewDue || this.#hasNews;
    this.#hasNews = false;
    let message: unknown;
    for (const peer of this.#peers) {
      const signs = signsOfLife(peer);
      signs?.give();
      // If a link with signs of life has closed, a message would not arrive either.
      if (!hasToTell && (signs !== undefined || this.#signsOfLife.has(peer))) continue;
      message ??= encodeAlive(this.#aliveMessage());
      nodeActor(peer).tell(message);
    }
  }

  #reviewLiveness(nowMs: number): void {
    if (this.#liveness.note(this.#parts.node, this.#unheard())) this.#hasNews = true;
    this.#liveness.review(this.#clusterMembers(), nowMs);
    this.#mayLackMember = !this.#liveness.areAllHeard;
  }

  /** Wakes all replicas, so that a quiesced one does what it may have to do after all. */
  #review(nowMs: number): void {
    this.#reviewedMs = nowMs;
    for (const replica of this.#replicas.values()) {
      this.#wake(replica);
      // While it waits for its turn to elect a leader, its reads and snapshots still need their ticks.
      if (this.#elections.isWaiting(replica)) guarded(replica, () => replica.tick(false));
    }
    this.#peers = this.#findPeers();
    this.#watch.watchOver(this.#peers, nowMs);
  }

  /**
   * The node may know an epoch in which this one is a member, and of which this one has not heard. An answer makes it tell us.
   * Answers are limited, because two nodes that are no peers would otherwise answer each other without end.
   */
  #answerStranger(node: NodeId): void {
    const { clock, tuning, nodeActor } = this.#parts;
    const nowMs = clock.nowMs();
    if (nowMs - (this.#answeredMs.get(node) ?? Number.NEGATIVE_INFINITY) < tuning.heartbeatMs) return;
    this.#answeredMs.set(node, nowMs);
    nodeActor(node).tell(encodeAlive(this.#aliveMessage()));
  }

  #aliveMessage(): AliveMessage {
    const failedGroups = [...this.#unopened];
    for (const [group, { hasFailed }] of this.#replicas) if (hasFailed) failedGroups.push(group);
    return { life: this.#parts.life, failedGroups, unheard: this.#unheard() };
  }

  #peerSilent(peer: NodeId, replicas: Iterable<HostedReplica> = this.#replicas.values()): void {
    for (const replica of replicas) {
      guarded(replica, () => replica.peerSilent(peer));
      if (!replica.isIdle) this.#wake(replica);
    }
  }

  /**
   * A group may have quiesced while a node was silent, and that node may lack entries or even the present epoch. So the
   * leader of each quiesced group sends a heartbeat to all.
   */
  #peerBack(): void {
    for (const replica of this.#replicas.values()) {
      if (replica.hasFailed || replica.run.status().rests !== true) continue;
      guarded(replica, () => replica.run.input({ type: 'announce' }));
      this.#wake(replica);
    }
  }

  #findPeers(): ReadonlySet<NodeId> {
    const peers = new Set<NodeId>();
    for (const { runs } of this.#replicas.values()) {
      for (const { epoch } of runs) for (const member of epoch.members) peers.add(member);
    }
    peers.delete(this.#parts.node);
    return peers;
  }
}

/** An error here is a bug. The replica stops and reports it; without this its actor would end silently. */
function guarded(replica: HostedReplica, run: () => void): void {
  try {
    run();
  } catch (error) {
    replica.fail(error);
  }
}
