/** What an inspection says of a directory, as plain data. */
import type { LockInspection } from '@quorate/storage/internal';
import type { ClusterIdentity } from '../../membership/cluster-directory.ts';
import type { BackupSummary } from '../backup/manifest.ts';

/** What a directory holds. `problems` are what is damaged, lacking or foreign; `notes` need no action. */
export type DirectoryReport = {
  readonly path: string;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
} & (
  | { readonly kind: 'missing' | 'empty' | 'unknown' }
  | {
      readonly kind: 'cluster';
      /** Undefined if `cluster.json` is lacking or damaged, and for the folder of a single node. */
      readonly identity: ClusterIdentity | undefined;
      readonly lock: LockInspection | undefined;
      readonly nodes: readonly NodeReport[];
    }
  | {
      readonly kind: 'backup';
      /** Undefined if the manifest is lacking or damaged. */
      readonly summary: BackupSummary | undefined;
      readonly groups: readonly BackupGroupReport[];
    }
);

/** The folder of a node. */
export interface NodeReport {
  /** Of the folder. */
  readonly name: string;
  readonly role: 'member' | 'joining' | 'former' | 'unknown';
  readonly diskId: string | undefined;
  readonly logBytes: number;
  readonly snapshotBytes: number;
  /** The size of the intact pages of its SQL databases and durable actors, if it has any. */
  readonly databaseBytes?: number;
  /** The folders of the service actors. */
  readonly services: readonly { readonly name: string; readonly files: number; readonly bytes: number }[];
  readonly groups: readonly ReplicaReport[];
}

export interface GroupReport {
  readonly number: number;
  /** Undefined for a numbered group, and where the catalog cannot be read. */
  readonly name: string | undefined;
  readonly epoch: number;
  readonly algorithm: string;
  readonly members: readonly string[];
  /** Of the state machine that is in force; 0 without one. */
  readonly version: number;
  /** Of the rules of Quorate that the group follows. A release that does not know it rejects the data. */
  readonly level: number;
}

/** A group on one node. */
export interface ReplicaReport extends GroupReport {
  readonly votes: boolean;
  /** The last entry in the newest snapshot; 0 without one. */
  readonly snapshotIndex: number;
  /** The last entry in the log, which need not be committed. */
  readonly lastIndex: number;
}

/** A group in a backup. */
export interface BackupGroupReport extends GroupReport {
  readonly index: number;
  readonly bytes: number;
}
