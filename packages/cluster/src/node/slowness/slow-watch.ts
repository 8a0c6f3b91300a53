/** Collects the round trips between all members, and judges by `rule.ts` whether this node is slow. */

import { type NodeId, type Random, seededRandom } from '@quorate/core';
import { fastAmong } from '../../format/fast-members.ts';
import type { Probe } from './probe.ts';
import { RoundTrip } from './round-trip.ts';
import {
  type Disadvantage,
  disadvantageOf,
  hasSlowedDown,
  majorityMs,
  patienceMs,
  quorumRoundTripMs,
  type TripRow,
  type TripRows,
} from './rule.ts';
import { Succession, type SuccessionParts } from './succession.ts';

/** What a replica does to bring another one up to date, or to get there itself. See `Replica`. */
interface CatchUpTraffic {
  readonly exchange: { readonly isSending: boolean; readonly chunkAtMs: number };
  readonly run: { readonly backlogSentAtMs: number };
}

export interface SlowWatchParts extends Omit<SuccessionParts, 'quorumRoundTripMs'> {
  readonly seed: number;
  /** The members of the cluster. */
  readonly members: () => readonly NodeId[];
  readonly catchUpOf?: (group: number) => CatchUpTraffic | undefined;
}

/** A report counts for so many of the longest election timeouts. */
const freshTimeouts = 2;
/** A group quiesces between rare calls, so the probes outlast its messages by so many of those timeouts. */
const lingerTimeouts = 10;
/** In heartbeats. Nine rounds then drift by more than a heartbeat. */
const jitterMax = 0.3;
/** A delay shows in the round trips for so many heartbeats: nine rounds of samples, and two to report them. */
const echoHeartbeats = 11 * (2 + jitterMax);

export class SlowWatch {
  readonly succession: Succession;
  readonly #parts: SlowWatchParts;
  readonly #random: Random;
  readonly #peers = new Map<
    NodeId,
    { readonly trip: RoundTrip; readonly row: TripRow; readonly heardMs: number }
  >();
  #rows: TripRows = new Map();
  #slowSinceMs: number | undefined;
  #trafficMs = Number.NEGATIVE_INFINITY;
  #reviewedMs = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;

  constructor(parts: SlowWatchParts) {
    this.#parts = parts;
    this.#random = seededRandom(parts.seed);
    this.succession = new Succession({
      ...parts,
      // The writes of further groups would take a share of the line from the catch-up.
      mayLead: () => parts.mayLead() && !this.#carries(anyDataAtMs),
      sendsSnapshot: (group) => this.#sendsSnapshot(group),
      quorumRoundTripMs: () => this.quorumRoundTripMs,
    });
  }

  /** Set while this node is slow: the rest of a sentence that begins with its name. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Undefined unless a majority has reported lately. */
  get quorumRoundTripMs(): number | undefined {
    const ms = quorumRoundTripMs(this.#parts.node, this.#parts.members(), this.#rows);
    return Number.isFinite(ms) ? ms : undefined;
  }

  /** A peer that has just restarted has measured nothing yet, so this node's last round trip to it counts. */
  fastAmong(peers: readonly NodeId[]): readonly NodeId[] {
    return fastAmong(peers, (peer) => {
      const ms = quorumRoundTripMs(peer, this.#parts.members(), this.#rows);
      return Number.isFinite(ms) ? ms : this.#peers.get(peer)?.trip.lastMs;
    });
  }

  /** A replica on this node has received a message from a peer. */
  noteTraffic(nowMs: number): void {
    this.#trafficMs = nowMs;
  }

  /** Whether messages should also go to peers in this process, which see the signs of life in shared memory. */
  wantsProbes(nowMs: number): boolean {
    return nowMs - this.#trafficMs < lingerTimeouts * this.#parts.tuning.electionTimeoutMs[1];
  }

  /** By how much to delay the next round, because a fixed interval could fall in step with a CPU quota. */
  jitterMs(): number {
    return jitterMax * this.#parts.tuning.heartbeatMs * this.#random.next();
  }

  probeFor(peer: NodeId, nowMs: number): Probe {
    return {
      sentMs: nowMs,
      echoMs: this.#peers.get(peer)?.trip.takeEcho(nowMs),
      row: this.#rows.get(this.#parts.node) ?? new Map(),
      news: this.succession.newsFor(peer),
    };
  }

  receive(peer: NodeId, probe: Probe, nowMs: number): void {
    const trip = this.#peers.get(peer)?.trip ?? new RoundTrip();
    trip.receive(probe, nowMs);
    this.#peers.set(peer, { trip, row: probe.row, heardMs: nowMs });
    this.succession.receive(peer, probe.news);
  }

  /** To be called before each round of probes. @param peers the nodes that share a group with this one */
  review(peers: ReadonlySet<NodeId>, nowMs: number): void {
    this.#reviewedMs = nowMs;
    this.#rows = this.#freshRows(peers, nowMs);
    const slowness = this.#slowness();
    this.#slowSinceMs = slowness && (this.#slowSinceMs ?? nowMs);
    const [, electionTimeoutMs] = this.#parts.tuning.electionTimeoutMs;
    const hasLasted = nowMs - (this.#slowSinceMs ?? nowMs) >= patienceMs({ electionTimeoutMs, handOvers: 0 });
    this.#problem = slowness && hasLasted ? describe(slowness) : undefined;
    this.succession.review(slowness, this.#rows, nowMs);
  }

  #freshRows(peers: ReadonlySet<NodeId>, nowMs: number): TripRows {
    const { node, tuning } = this.#parts;
    const own = new Map<NodeId, number>();
    const rows = new Map<NodeId, TripRow>().set(node, own);
    for (const [peer, { trip, row, heardMs }] of this.#peers) {
      if (nowMs - heardMs > freshTimeouts * tuning.electionTimeoutMs[1]) {
        trip.interrupt();
        this.succession.receive(peer, undefined);
        if (!peers.has(peer)) this.#peers.delete(peer);
      } else if (trip.currentMs !== undefined) {
        own.set(peer, trip.currentMs);
        rows.set(peer, row);
      }
    }
    return rows;
  }

  /** The usual value is kept for each link, so that a change of members makes nobody slow. */
  #slowness(): Disadvantage | undefined {
    const { node, members } = this.#parts;
    const disadvantage = disadvantageOf(node, members(), this.#rows);
    if (disadvantage === undefined) return undefined;
    const usualMs = majorityMs(node, members(), (peer) => this.#peers.get(peer)?.trip.usualMs);
    if (!hasSlowedDown(disadvantage, usualMs)) return undefined;
    return this.#isExplainedByCatchUp() ? undefined : disadvantage;
  }

  /**
   * Probes wait behind the data of a catch-up. They can still show that this node has recovered, but not that it has become
   * slow. A backlog that appears after the delay is no explanation, because a slow leader makes its followers lag.
   */
  #isExplainedByCatchUp(): boolean {
    if (this.#problem !== undefined) return false;
    return this.#carries(this.#slowSinceMs === undefined ? anyDataAtMs : chunkAtMs);
  }

  /** Any group counts, because all groups of a node share its line. */
  #carries(dataAtMs: (catchUp: CatchUpTraffic) => number): boolean {
    const { groups, catchUpOf } = this.#parts;
    return [...groups()].some((group) => {
      const catchUp = catchUpOf?.(group);
      return catchUp !== undefined && this.#isRecent(dataAtMs(catchUp));
    });
  }

  /** After the last chunk, the receiver still needs the entries that follow the snapshot. */
  #sendsSnapshot(group: number): boolean {
    const exchange = this.#parts.catchUpOf?.(group)?.exchange;
    return exchange !== undefined && (exchange.isSending || this.#isRecent(exchange.chunkAtMs));
  }

  /** Whether the current round trips can include a delay of that time. */
  #isRecent(atMs: number): boolean {
    return atMs > this.#reviewedMs - echoHeartbeats * this.#parts.tuning.heartbeatMs;
  }
}

function chunkAtMs({ exchange }: CatchUpTraffic): number {
  return exchange.chunkAtMs;
}

function anyDataAtMs({ exchange, run }: CatchUpTraffic): number {
  return Math.max(exchange.chunkAtMs, run.backlogSentAtMs);
}

function describe({ ownMs, best, bestMs }: Disadvantage): string {
  return `is slow: it reaches a majority in ${Math.ceil(ownMs)} ms, and node ${best} in ${Math.ceil(bestMs)} ms`;
}
