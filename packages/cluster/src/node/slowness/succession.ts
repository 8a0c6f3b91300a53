/**
 * Moves the leaders off a slow node. It offers its groups to the other members, each accepts those in which it has caught
 * up, and the groups are spread over them. A transfer holds up proposals, so none is begun to a member that lags.
 */

import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import type { NodeId } from '@quorate/core';
import type { LeadNews, Offer } from './probe.ts';
import {
  backOffWindowMs,
  type Disadvantage,
  disadvantageOf,
  hasSlowedDown,
  patienceMs,
  type TripRows,
} from './rule.ts';

export type GroupStatus = Pick<ReplicaStatus, 'role' | 'epoch' | 'reign' | 'members' | 'appliedIndex'>;

export interface SuccessionParts {
  readonly node: NodeId;
  readonly tuning: Pick<ReplicaTuning, 'heartbeatMs' | 'electionTimeoutMs' | 'handsOverWhenSlow'>;
  /** The groups that have a replica on this node. */
  readonly groups: () => Iterable<number>;
  readonly statusOf: (group: number) => GroupStatus | undefined;
  /** @internal Such a group stays, because a successor would send its own snapshot from the first byte. */
  readonly sendsSnapshot?: (group: number) => boolean;
  /** See `LeadTransfer.handOver`. */
  readonly transfer: (group: number, to: NodeId) => void;
  /** False while this node would be a bad leader for a reason that round trips do not show. */
  readonly mayLead: () => boolean;
  readonly quorumRoundTripMs: () => number | undefined;
  readonly warn: (line: string) => void;
}

/** A group that this node should not lead. */
interface Lead {
  readonly group: number;
  readonly appliedIndex: number;
  readonly successors: readonly NodeId[];
}

/** So many rounds of transfers count as one hand-over, because some groups may not move at the first. */
const attemptsMax = 3;
/** A transfer takes up to so many round trips, whereas the protocols give up after the shortest election timeout. */
const transferRoundTrips = 3;
const extensionsMax = 3;

export class Succession {
  readonly #parts: SuccessionParts;
  readonly #news = new Map<NodeId, LeadNews>();
  /** The groups that an operator has given to this node, with its lowest quorum round trip since then. */
  readonly #chosen = new Map<number, Pick<GroupStatus, 'epoch' | 'reign'> & { lowestMs: number }>();
  /** The groups that an operator has moved to a peer, until that is told. */
  readonly #untold = new Map<NodeId, Set<number>>();
  readonly #handOversMs: number[] = [];
  /**
   * Set while this node is slow: the groups to which the back-off applies, for as long as it leads them. It led them when
   * it became slow, so they may be the cause, or their transfer has been tried.
   */
  #backedOff: Set<number> | undefined;
  /** Set while this node is slow and leads. */
  #wait: { readonly sinceMs: number; attempts: number } | undefined;
  #offered: { readonly atMs: number; readonly offers: readonly Offer[] } | undefined;

  constructor(parts: SuccessionParts) {
    this.#parts = parts;
  }

  /** How often a transfer from this node is begun again if the protocol gives up. */
  get extensions(): number {
    const { tuning, quorumRoundTripMs } = this.#parts;
    const neededMs = transferRoundTrips * (quorumRoundTripMs() ?? 0);
    return Math.min(extensionsMax, Math.floor(neededMs / tuning.electionTimeoutMs[0]));
  }

  /** An operator's transfer of `group`, which this node has led, has succeeded. */
  chosen(group: number, leader: NodeId): void {
    if (leader === this.#parts.node) this.#keep(group);
    else this.#untold.set(leader, (this.#untold.get(leader) ?? new Set<number>()).add(group));
  }

  /** The group has left this node. */
  forget(group: number): void {
    this.#chosen.delete(group);
  }

  newsFor(peer: NodeId): LeadNews | undefined {
    const handOvers = this.#handOversMs.length;
    const offers = this.#offered?.offers ?? [];
    const accepted = this.#accepted(this.#news.get(peer)?.offers ?? []);
    const chosen = [...(this.#untold.get(peer) ?? [])];
    this.#untold.delete(peer);
    if (handOvers + offers.length + accepted.length + chosen.length === 0) return undefined;
    return { handOvers, offers, accepted, chosen };
  }

  receive(peer: NodeId, news: LeadNews | undefined): void {
    if (news === undefined) this.#news.delete(peer);
    else this.#news.set(peer, news);
    for (const group of news?.chosen ?? []) this.#keep(group);
  }

  /** @param slowness undefined unless this node is slow now */
  review(slowness: Disadvantage | undefined, rows: TripRows, nowMs: number): void {
    const { tuning, quorumRoundTripMs, sendsSnapshot } = this.#parts;
    const ownMs = quorumRoundTripMs() ?? Number.POSITIVE_INFINITY;
    for (const choice of this.#chosen.values()) choice.lowestMs = Math.min(choice.lowestMs, ownMs);
    if (nowMs - (this.#handOversMs[0] ?? nowMs) >= backOffWindowMs) this.#handOversMs.shift();
    const all = slowness && tuning.handsOverWhenSlow ? this.#leads(slowness, rows) : [];
    this.#backedOff =
      slowness &&
      new Set(all.map(({ group }) => group).filter((group) => this.#backedOff?.has(group) ?? true));
    const leads = all.filter(({ group }) => !sendsSnapshot?.(group));
    if (leads.length === 0) return this.#endWait();
    this.#wait ??= { sinceMs: nowMs, attempts: 0 };
    const wait = this.#wait;
    const [, electionTimeoutMs] = tuning.electionTimeoutMs;
    const backsOff = leads.some(({ group }) => this.#backedOff?.has(group));
    const handOvers = backsOff ? this.#handOversInCluster() : 0;
    // The peers get the last election timeout of the wait to reach the offered indexes.
    const offerAtMs = wait.sinceMs + patienceMs({ electionTimeoutMs, handOvers }) - electionTimeoutMs;
    if (wait.attempts === 0 && nowMs < offerAtMs) {
      this.#offered = undefined;
      return;
    }
    this.#offered ??= { atMs: nowMs, offers: leads.map(({ group, appliedIndex }) => [group, appliedIndex]) };
    if (nowMs - this.#offered.atMs < electionTimeoutMs) return;
    this.#offered = undefined;
    if (!this.#transfer(leads, wait.attempts)) return;
    if (wait.attempts === 0 && backsOff) this.#handOversMs.push(nowMs);
    if (++wait.attempts === attemptsMax) this.#endWait();
  }

  #handOversInCluster(): number {
    let handOvers = this.#handOversMs.length;
    for (const news of this.#news.values()) handOvers += news.handOvers;
    return handOvers;
  }

  #endWait(): void {
    this.#wait = undefined;
    this.#offered = undefined;
  }

  /** A placed group is judged among its own members, of which none may be faster. */
  #leads(slowness: Disadvantage, rows: TripRows): readonly Lead[] {
    const { node, groups, statusOf } = this.#parts;
    const byMembers = new Map<string, readonly NodeId[]>();
    const leads: Lead[] = [];
    for (const group of groups()) {
      const status = statusOf(group);
      if (status?.role !== 'leader') continue;
      const { epoch, reign, members, appliedIndex } = status;
      const choice = this.#chosen.get(group);
      if (choice?.epoch === epoch && choice.reign === reign && !hasSlowedDown(slowness, choice.lowestMs))
        continue;
      const key = members.join();
      const successors = byMembers.get(key) ?? disadvantageOf(node, members, rows)?.successors ?? [];
      byMembers.set(key, successors);
      if (successors.length > 0) leads.push({ group, appliedIndex, successors });
    }
    return leads;
  }

  /** @param attempt varies the choice, in case a transfer has failed. @returns whether any has begun */
  #transfer(leads: readonly Lead[], attempt: number): boolean {
    const { node, transfer, warn } = this.#parts;
    const accepted = new Map(Array.from(this.#news, ([peer, news]) => [peer, new Set(news.accepted)]));
    const targets: NodeId[] = [];
    for (const { group, successors } of leads) {
      const ready = successors.filter((peer) => accepted.get(peer)?.has(group));
      const to = ready[(targets.length + attempt) % ready.length];
      if (to === undefined) continue;
      transfer(group, to);
      this.#backedOff?.add(group);
      targets.push(to);
    }
    if (targets.length === 0) return false;
    const groups = targets.length === 1 ? '1 group' : `${targets.length} groups`;
    warn(
      `${node} is slow, so it transfers the leadership of ${groups} to ${[...new Set(targets)].join(', ')}`,
    );
    return true;
  }

  #accepted(offers: readonly Offer[]): readonly number[] {
    const { statusOf, mayLead } = this.#parts;
    if (offers.length === 0 || !mayLead()) return [];
    return offers.flatMap(([group, appliedIndex]) => {
      const status = statusOf(group);
      return status?.role === 'follower' && status.appliedIndex >= appliedIndex ? group : [];
    });
  }

  #keep(group: number): void {
    const { statusOf, quorumRoundTripMs } = this.#parts;
    const status = statusOf(group);
    const lowestMs = quorumRoundTripMs();
    if (status !== undefined && lowestMs !== undefined)
      this.#chosen.set(group, { epoch: status.epoch, reign: status.reign, lowestMs });
  }
}
