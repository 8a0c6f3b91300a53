/** What members, founders and clients add to the hello of a connection, and how long they wait for a silent peer. */

import {
  addressSchema,
  type ClusterRoster,
  durationSchema,
  fields,
  rosterSchema,
} from '@quorate/consensus/format/roster';
import { flag, integer, list, optional, text } from '@quorate/core';
import { finite } from '@quorate/core/internal';

/** From a member to another, in a hello and in its answer. */
export interface MemberGreeting {
  readonly disk: string;
  /** A random string for each start of the node. */
  readonly life: string;
  /** See `WriteAheadLog.syncedPosition`. */
  readonly synced: number;
  /** The same when this life began. Catching up from another member does not raise it, so it cannot hide a loss. */
  readonly syncedAtStart: number;
  readonly address: string;
  readonly silenceMs: number;
  readonly wallMs: number;
  /** See `PeerEvidence.recoveredFrom`. */
  readonly recoveredFrom?: string | undefined;
}

/** See `address-probes.ts`. */
export interface ProbeReport {
  /** The sender cannot open a connection to the receiver. */
  readonly cannotDial: boolean;
  /** Most members cannot open a connection to the sender. */
  readonly isBlocked: boolean;
}

export type MemberPing = Pick<MemberGreeting, 'synced'> & ProbeReport;

/** A member's answer to any hello. */
export interface MemberAnswer extends MemberGreeting {
  readonly roster: ClusterRoster;
  /** Only to a named client: whether it lacks the right to write everything, and so leaves background work to others. */
  readonly isRestricted?: boolean | undefined;
  /** Only to a named client: the rights to `@services` that it lacks. */
  readonly lacksOnServices?: readonly string[] | undefined;
}

/** From a process that is not yet part of a cluster, in a hello and in its answer. */
export interface FounderGreeting {
  readonly disk: string;
  /** The hash of the members, the algorithm and the groups that it wants. */
  readonly terms: string;
  /** The same in words, for error messages. */
  readonly termsText: string;
  /** The id of the cluster that it has pledged to found. */
  readonly pledge: string | undefined;
  /** See `FoundingView.versions`. */
  readonly versions?: readonly number[] | undefined;
}

export const termsTextLengthMax = 512;
export const versionsToldMax = 32;

const id = text(64);
const memberFields = {
  disk: id,
  life: id,
  synced: finite,
  syncedAtStart: finite,
  address: addressSchema,
  silenceMs: durationSchema,
  wallMs: finite,
  recoveredFrom: optional(id),
};

export const memberGreetingSchema = fields<MemberGreeting>(memberFields);
export const memberAnswerSchema = fields<MemberAnswer>({
  ...memberFields,
  roster: rosterSchema,
  isRestricted: optional(flag),
  lacksOnServices: optional(list(id, 8)),
});
export const memberPingSchema = fields<MemberPing>({ synced: finite, cannotDial: flag, isBlocked: flag });
export const founderGreetingSchema = fields<FounderGreeting>({
  disk: id,
  terms: id,
  termsText: text(termsTextLengthMax),
  pledge: optional(id),
  versions: optional(list(integer(), versionsToldMax)),
});

/** A link to a member is closed after two of its longest election timeouts, but not within a second. */
export function silenceMsOf({ electionTimeoutMs }: Pick<ClusterRoster, 'electionTimeoutMs'>): number {
  return Math.max(1_000, 2 * electionTimeoutMs[1]);
}

/** Whether a failed attempt to connect was a rejection, which only an operator can resolve. */
export function isRejection(error: unknown): boolean {
  const code = (error as { readonly code?: unknown } | undefined)?.code;
  return rejectionCodes.includes(code);
}

const rejectionCodes: readonly unknown[] = [
  'ERR_NOT_ALLOWED',
  'ERR_INCOMPATIBLE',
  'ERR_FOREIGN_DATA',
  'ERR_FRAME_INVALID',
  'ERR_LOG_CORRUPT',
  'ERR_OVERLOADED',
];
