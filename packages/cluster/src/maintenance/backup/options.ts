/** The options of a backup and of a restore, and the checks that they share. */
import { resolve } from 'node:path';
import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import { optionInvalid } from '@quorate/core';
import { callApart } from '@quorate/core/internal';
import type { EtcdOptions } from '@quorate/storage/stores/etcd-options';
import type { PostgresStorage } from '../../options/instance-options.ts';

/** The progress of a backup. */
export interface BackupProgress {
  /** `cut` captures a consistent state; `groups` copies it; `files` copies the data of the service actors. */
  readonly phase: 'cut' | 'groups' | 'files';
  /** The number of the attempt, from 1. Each attempt starts over. */
  readonly attempt: number;
  /** The bytes received in this attempt. */
  readonly bytes: number;
}

/** The options of `Cluster.backup`. */
export interface BackupOptions extends CallOptions {
  /** The deadline of the whole backup, > 0 and at most 2^31. By default there is none, and at most ten attempts. */
  readonly timeoutMs?: number;
  readonly onProgress?: (progress: BackupProgress) => void;
  /**
   * Only on a store: permanently ends all writes under the prefix, so that the backup has every acknowledged command. Use it
   * to move the data elsewhere. Default false.
   */
  readonly close?: boolean;
}

/** The options of the static `Cluster.backup` for data in etcd. */
export interface EtcdBackupOptions extends BackupOptions {
  readonly etcd: EtcdOptions;
  /** As for `Cluster.start`. The backup replays the log, so it needs the state machine of every group. */
  readonly stateMachine?: URL;
  readonly stateMachines?: Readonly<Record<string, URL>>;
}

/** The options of the static `Cluster.backup` for data in PostgreSQL. */
export interface PostgresBackupOptions extends Omit<EtcdBackupOptions, 'etcd'>, PostgresStorage {}

/** The options of the static `Cluster.backup`, which needs no running instance. */
export type StoreBackupOptions = EtcdBackupOptions | PostgresBackupOptions;

/** The progress of a restore, in bytes written. */
export interface RestoreProgress {
  readonly bytes: number;
  readonly totalBytes: number;
}

/** The options of `Cluster.restore`. */
export interface RestoreOptions {
  /** The directory of the new cluster. It must be empty or not exist. */
  readonly directory: string;
  /**
   * The revisions and fencing tokens of the new cluster start above this number, at most 2^52. It must exceed every
   * number issued by the original cluster or by an earlier restore of it. Default: derived from the wall clock.
   */
  readonly countFrom?: number;
  /** Like the option of `Cluster.start`. It is needed if the algorithm of a group is a key. */
  readonly protocols?: Readonly<Record<string, URL>>;
  /** Like `storage.takeOverLock`, for a lock left by an interrupted restore on another machine. */
  readonly takeOverLock?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: RestoreProgress) => void;
}

/** The options of `Cluster.restore` for a cluster on etcd. */
export interface EtcdRestoreOptions extends Omit<RestoreOptions, 'directory' | 'protocols' | 'takeOverLock'> {
  /** Its prefix must be empty, or hold an unfinished restore. */
  readonly etcd: EtcdOptions;
}

/** The options of `Cluster.restore` for a cluster on PostgreSQL. Its prefix must be empty, or hold an unfinished restore. */
export interface PostgresRestoreOptions extends Omit<EtcdRestoreOptions, 'etcd'>, PostgresStorage {}

/** The options of `Cluster.restore` for a cluster on a store. */
export type StoreRestoreOptions = EtcdRestoreOptions | PostgresRestoreOptions;

/** @returns the absolute path. @throws CodedError ERR_OPTION_INVALID */
export function checkPath(option: string, path: unknown): string {
  if (typeof path === 'string' && path !== '' && !path.includes('\0')) return resolve(path);
  throw optionInvalid(option, path, 'a path');
}

/** What the listener throws reaches `uncaughtException`. @throws CodedError ERR_OPTION_INVALID */
export function checkProgressListener<P>(
  onProgress: ((progress: P) => void) | undefined,
): (progress: P) => void {
  if (onProgress === undefined) return () => undefined;
  if (typeof onProgress !== 'function') throw optionInvalid('onProgress', onProgress, 'a function');
  return (progress) => callApart(() => onProgress(progress));
}
