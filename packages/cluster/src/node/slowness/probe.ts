/** What a node adds to its `AliveMessage` for one peer, so that a slow member is found and can hand over. */

import { groupsMax, namedGroupsMax } from '@quorate/consensus/format/tuning';
import { integer, list, type NodeId, optional, type Schema, text, tuple } from '@quorate/core';
import { finite } from '@quorate/core/internal';
import type { TripRow } from './rule.ts';

/** A group that needs another leader, and the index that its successor must have applied. */
export type Offer = readonly [group: number, appliedIndex: number];

/** The part of a probe by which members agree on a hand-over. */
export interface LeadNews {
  /** How often the sender has handed over within `backOffWindowMs`. */
  readonly handOvers: number;
  readonly offers: readonly Offer[];
  /** The groups that the sender could lead, of those that the receiver offers. */
  readonly accepted: readonly number[];
  /** The groups that the sender has just transferred to the receiver at an operator's request. */
  readonly chosen: readonly number[];
}

export interface Probe {
  /** By the monotonic clock of the sender. */
  readonly sentMs: number;
  /** By that of the receiver: see `round-trip.ts`. */
  readonly echoMs: number | undefined;
  readonly row: TripRow;
  /** Undefined if there is none, as nearly always. */
  readonly news: LeadNews | undefined;
}

const count = integer();
const perGroup = <T>(item: Schema<T>) => list(item, groupsMax + namedGroupsMax);
const schema = tuple(
  finite,
  optional(finite),
  list(tuple(text<NodeId>(128), count), 1_024),
  optional(tuple(count, perGroup(tuple(count, count)), perGroup(count), perGroup(count))),
);

/** A round trip is sent in whole microseconds, which takes a third of the bytes. */
export function encodeProbe({ sentMs, echoMs, row, news }: Probe): unknown[] {
  return [
    sentMs,
    echoMs ?? null,
    Array.from(row, ([peer, ms]) => [peer, Math.round(1_000 * ms)]),
    news === undefined ? null : [news.handOvers, news.offers, news.accepted, news.chosen],
  ];
}

export const probeSchema: Schema<Probe> = (wire, path) => {
  const [sentMs, echoMs, row, news] = schema(wire, path);
  return {
    sentMs,
    echoMs,
    row: new Map(row.map(([peer, microseconds]) => [peer, microseconds / 1_000])),
    news: news && { handOvers: news[0], offers: news[1], accepted: news[2], chosen: news[3] },
  };
};
