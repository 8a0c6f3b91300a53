/** A backup from its beginning to its end: attempts of a cut and a copy, until one of them is whole. */

import { callTimeoutMsMax, checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { reservedKeyOf } from '@quorate/consensus/format/names';
import { CodedError, hasCode, messageOf, type NodeId, optionInvalid } from '@quorate/core';
import { abortedBy, backoffMs } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import type { MemorySources } from '../../app/service-memories.ts';
import { holdMsMax } from '../../format/backup-message.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { ServiceRegistry } from '../../groups/service-registry.ts';
import { Attempt } from './attempt.ts';
import { BackupFolder } from './backup-folder.ts';
import { copyFiles, copyGroups, copyMemories } from './copy.ts';
import { type CutParts, takeCut } from './cut.ts';
import type { BackupGroup } from './manifest.ts';
import { type BackupSummary, checkMembers, type Manifest, summaryOf } from './manifest.ts';
import { requireNeededFiles } from './needed-files.ts';
import { type BackupOptions, type BackupProgress, checkPath, checkProgressListener } from './options.ts';

/** What a backup needs of its client. */
export interface BackupParts extends CutParts {
  readonly clusterId: string;
  /** Where the folder is. */
  readonly fileSystem: FileSystem;
  readonly stopped: AbortSignal;
  /** What service actors keep in memory. Default: nothing. */
  readonly memories?: () => Promise<MemorySources>;
  readonly registry?: ServiceRegistry;
}

const optionNames = ['timeoutMs', 'signal', 'onProgress', 'close'];
/** Without a deadline. */
const attemptsMax = 10;
/** The pause after a failed attempt doubles from the first to the second, so that commands are held for a small share of the time. */
const pauseMs = [50, 4 * holdMsMax] as const;
/** What a change of leader, epoch or catalog, or a node that is away, comes to. */
const passingCodes = [
  'ERR_CONFLICT',
  'ERR_NO_QUORUM',
  'ERR_OUTCOME_UNKNOWN',
  'ERR_NOT_FOUND',
  'ERR_ASK_TIMEOUT',
  'ERR_DEAD_LETTER',
  'ERR_OVERLOADED',
  'ERR_STOPPED',
] as const;

/** See `Cluster.backup`. */
export async function backUp(
  parts: BackupParts,
  folder: string,
  options: BackupOptions,
): Promise<BackupSummary> {
  const path = checkPath('folder', folder);
  checkOptionNames(options, optionNames);
  if (options.close !== undefined && options.close !== false)
    throw optionInvalid(
      'close',
      options.close,
      'only with storage.etcd or storage.postgres; stop a cluster on a directory instead',
    );
  const backup = new Backup(parts, options);
  const { timeoutMs = callTimeoutMsMax, signal } = options;
  // An operation that is abandoned rejects immediately, but the caller should hear of it only when the folder is empty again.
  return new Promise((resolve, reject) => {
    parts.named.operations
      .atOnce({ timeoutMs, ...(signal && { signal }) }, (operation) =>
        backup.run(path, operation).then(resolve, reject),
      )
      .catch(() => undefined);
  });
}

class Backup {
  readonly #parts: BackupParts;
  readonly #options: BackupOptions;
  readonly #tell: (progress: BackupProgress) => void;
  #progress: BackupProgress = { phase: 'cut', attempt: 0, bytes: 0 };
  /** Of the latest attempt that has failed. */
  #failure: unknown;
  /** Set while needed files are lacking that one of these nodes may have. */
  #lack: { readonly error: unknown; readonly nodes: readonly NodeId[] } | undefined;

  constructor(parts: BackupParts, options: BackupOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#tell = checkProgressListener(options.onProgress);
  }

  async run(path: string, operation: AdminOperation): Promise<BackupSummary> {
    let folder: BackupFolder | undefined;
    try {
      operation.check();
      folder = await BackupFolder.claim(this.#parts.fileSystem, path);
      const manifest = await this.#attemptUntilWhole(folder, operation);
      await folder.finish(manifest);
      return summaryOf(manifest);
    } catch (error) {
      const reason = operation.signal.aborted ? this.#givenUp() : error;
      // The caller has to see why the backup failed. What could not be removed is visibly unfinished.
      await folder?.abandon().catch(() => undefined);
      throw this.#parts.named.operations.explain(reason);
    }
  }

  async #attemptUntilWhole(folder: BackupFolder, operation: AdminOperation): Promise<Manifest> {
    for (let number = 1; ; number++) {
      this.#report({ phase: 'cut', attempt: number, bytes: 0 });
      const attempt = new Attempt(this.#parts, operation);
      try {
        return await this.#cutAndCopy(attempt, folder, operation);
      } catch (error) {
        operation.check();
        const mayPass =
          error === this.#lack?.error
            ? number < attemptsMax
            : passingCodes.some((code) => hasCode(error, code));
        if (!mayPass) throw error;
        this.#failure = error;
      } finally {
        attempt.end();
      }
      if (number === attemptsMax && this.#options.timeoutMs === undefined)
        throw this.#noCut(`${attemptsMax} attempts have failed`);
      await operation.pause(backoffMs(pauseMs, number - 1));
    }
  }

  async #cutAndCopy(attempt: Attempt, folder: BackupFolder, operation: AdminOperation): Promise<Manifest> {
    const { clusterId, clock, named } = this.#parts;
    const cut = await takeCut(this.#parts, attempt, operation);
    // Nodes in memory may have names that no restore could give a folder.
    checkMembers(cut.members);
    // The copy is not worth repeating until one of the nodes is back.
    if (this.#lack?.nodes.every((node) => cut.members.includes(node) && !attempt.present.has(node)) === true)
      throw this.#lack.error;
    this.#lack = undefined;
    const timeMs = Math.floor(clock.wallMs());
    const onBytes = (bytes: number): void => this.#report({ bytes: this.#progress.bytes + bytes });
    const copy = { attempt, folder, named, onBytes };
    await folder.beginCopy();
    this.#report({ phase: 'groups' });
    const groups = await copyGroups(copy, cut);
    this.#report({ phase: 'files' });
    const manifest = { clusterId, timeMs, members: cut.members, groups, ...(await copyFiles(copy, cut)) };
    // Once it is abandoned, all nodes count as missing.
    operation.check();
    const isForeign = ({ name = '', number }: BackupGroup): boolean =>
      named.numberOf(name) === number && named.numberOf(name, reservedKeyOf(name)) === undefined;
    const checked = { ...manifest, groups: groups.filter((group) => !isForeign(group)) };
    await requireNeededFiles(checked, folder, this.#parts.registry).catch((error: unknown) => {
      if (hasCode(error, 'ERR_DATA_LOST') && manifest.missingNodes.length > 0)
        this.#lack = { error, nodes: manifest.missingNodes };
      throw error;
    });
    const missing = new Set<string>(manifest.missingNodes);
    const saving = { signal: operation.signal, onMissing: (node: string) => void missing.add(node) };
    const memories = await copyMemories(copy, (await this.#parts.memories?.()) ?? new Map(), saving);
    operation.check();
    return { ...manifest, memories, missingNodes: cut.members.filter((node) => missing.has(node)) };
  }

  #report(change: Partial<BackupProgress>): void {
    this.#progress = { ...this.#progress, ...change };
    this.#tell(this.#progress);
  }

  #givenUp(): unknown {
    const { signal } = this.#options;
    if (signal?.aborted === true) return abortedBy(signal, 'no backup was made: aborted');
    if (this.#parts.stopped.aborted)
      return new CodedError('ERR_STOPPED', 'no backup was made: the cluster has stopped', {});
    if (this.#lack !== undefined) return this.#lack.error;
    if (this.#progress.phase !== 'cut')
      return new CodedError('ERR_ASK_TIMEOUT', 'no backup was made: the copy took longer than timeoutMs', {});
    return this.#noCut('no consistent state of all groups could be captured within timeoutMs');
  }

  #noCut(why: string): CodedError {
    const cause = this.#failure;
    const latest = cause === undefined ? '' : `; the latest failure: ${messageOf(cause)}`;
    return new CodedError(
      'ERR_NO_QUORUM',
      `no backup was made: ${why}${latest}`,
      { attempts: this.#progress.attempt },
      { cause },
    );
  }
}
