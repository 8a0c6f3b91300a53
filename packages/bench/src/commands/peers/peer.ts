/** A system that `peers` measures: Quorate with one algorithm, or what one would take in its place. */

import { label } from '../../platform/table.ts';
import type { KvStore } from '../../workloads/kv.ts';
import type { LockService } from '../../workloads/lock.ts';

/** Of every cluster. */
export const members = 3;

/** When a write is answered. */
export interface Acknowledgement {
  /** Whether any disk has synced the write by then. */
  readonly isSynced: boolean;
  /** How many of the system's `copies` are certainly synced by then. */
  readonly syncedCopies: number;
  readonly copies: number;
  readonly meaning: string;
}

export function syncedByQuorum(meaning: string): Acknowledgement {
  return { isSynced: true, syncedCopies: Math.floor(members / 2) + 1, copies: members, meaning };
}

function showCopies({ syncedCopies, copies }: Acknowledgement): string {
  return `synced on ${syncedCopies} of ${copies}`;
}

export interface Peer {
  readonly name: string;
  readonly acknowledgement: Acknowledgement;
  /** Set if it cannot run all workloads. */
  readonly workloads?: readonly string[];
  /** Its name with the version that is installed, or else what to install. */
  find(): Promise<{ readonly system: string } | { readonly install: string }>;
  /** Starts a new cluster that keeps its data in `directory`, and stops it after the work. */
  withCluster<T>(directory: string, work: (services: PeerServices) => Promise<T>): Promise<T>;
}

/** What is opened ends with the cluster. */
export interface PeerServices {
  openKv(): Promise<KvStore>;
  openLocks(): Promise<LockService>;
}

/** On two lines, because another column would not fit. A system that is not installed has no acknowledgement. */
export const systemColumn = label<{ readonly system: string; readonly acknowledgement?: Acknowledgement }>(
  'system\n  acknowledgement',
  ({ system, acknowledgement }) =>
    `${system}\n  ${acknowledgement ? showCopies(acknowledgement) : 'not installed'}`,
);
