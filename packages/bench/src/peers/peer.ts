/** A system that `peers` measures: Quorate with one algorithm, or what one would take in its place. */
import { createRequire } from 'node:module';
import type { KvStore } from '../workloads/kv.ts';
import type { LockService } from '../workloads/lock.ts';

/** Of every cluster. */
export const members = 3;

/** When a write is answered. Every peer waits for a quorum. */
export interface Acknowledgement {
  /** Whether the quorum has synced the write to its disks by then. */
  readonly isSynced: boolean;
  readonly meaning: string;
}

export interface Peer {
  readonly name: string;
  readonly acknowledgement: Acknowledgement;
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

/** The clients of peers are not installed with Quorate, since no app needs them. */
export function isInstalled(client: string): boolean {
  try {
    createRequire(import.meta.url).resolve(client);
    return true;
  } catch {
    return false;
  }
}
