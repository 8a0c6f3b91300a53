/** A system that `peers` measures: Quorate with one algorithm, or what one would take in its place. */
import type { KvStore } from '../workloads/kv.ts';
import type { LockService } from '../workloads/lock.ts';

/** Of every cluster. */
export const members = 3;

export interface Peer {
  readonly name: string;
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
