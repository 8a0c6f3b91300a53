/** The record that the founders of a cluster pledge, and the cluster id that follows from it. See `founding.ts`. */
import { createHash } from 'node:crypto';
import type { NodeId } from '@quorate/core';

/** What all founders have to agree on. */
export interface FoundingTerms {
  /** Sorted. */
  readonly members: readonly NodeId[];
  readonly algorithm: string;
  readonly acceptQuorum: number | undefined;
  readonly groups: number;
}

export interface FoundingRecord extends FoundingTerms {
  /** In the order of the members. */
  readonly disks: readonly string[];
  /** The version of the state machine at which the numbered groups begin. Default: that of each member's module. */
  readonly version?: number | undefined;
}

/** A majority is not enough: with two processes of one name, two majorities need not share a disk. */
export function isFounded(pledges: number, members: number): boolean {
  return pledges === members;
}

export function clusterIdOf(record: FoundingRecord): string {
  const { disks, version } = record;
  return hashOf([termsHashOf(record), disks, ...(version === undefined ? [] : [version])]);
}

export function termsHashOf({ members, algorithm, acceptQuorum, groups }: FoundingTerms): string {
  return hashOf([members, algorithm, acceptQuorum ?? null, groups]);
}

function hashOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);
}
