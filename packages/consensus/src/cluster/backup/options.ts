/** The options of a backup and of a restore, and the checks that they share. */
import { resolve } from 'node:path';
import { callApart, optionInvalid } from '@quorate/core';
import type { CallOptions } from '../../client/waiting-call.ts';

/** How far a backup is. */
export interface BackupProgress {
  /** `cut`: it looks for one state of all groups. Then it copies their states, and the data of the service actors. */
  readonly phase: 'cut' | 'groups' | 'files';
  /** 1 for the first. Each attempt begins anew. */
  readonly attempt: number;
  /** Received in this attempt. */
  readonly bytes: number;
}

/** The options of `Cluster.backup`. */
export interface BackupOptions extends CallOptions {
  /** For the whole backup, > 0 and at most 2^31. By default the copy may take any time, and there are ten attempts. */
  readonly timeoutMs?: number;
  readonly onProgress?: (progress: BackupProgress) => void;
}

/** How far a restore is, in bytes that it writes. */
export interface RestoreProgress {
  readonly bytes: number;
  readonly totalBytes: number;
}

/** The options of `Cluster.restore`. */
export interface RestoreOptions {
  /** Of the new cluster: empty, or not there yet. */
  readonly directory: string;
  /**
   * The number above which the new cluster counts, at most 2^52. It has to be above every number that the cluster of the
   * backup, or an earlier restore of it, has given out. Default: one that follows from the wall clock.
   */
  readonly countFrom?: number;
  /** As in the option `storage` of a cluster: for the lock that an interrupted restore on another machine has left. */
  readonly takeOverLock?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: RestoreProgress) => void;
}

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
