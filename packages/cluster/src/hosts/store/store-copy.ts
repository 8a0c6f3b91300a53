/** Copies the data under a prefix of the store into a backup folder, and optionally closes the prefix. */
import { type Clock, CodedError, hasCode, invariant } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { keysOf } from '@quorate/storage/stores/keys';
import type { Guard, Store } from '@quorate/storage/stores/store';
import { BackupFolder } from '../../maintenance/backup/backup-folder.ts';
import {
  type BackupGroup,
  type BackupSummary,
  type Manifest,
  summaryOf,
} from '../../maintenance/backup/manifest.ts';
import type { BackupProgress } from '../../maintenance/backup/options.ts';
import { decodeIdentity, encodeJson, type Identity } from '../../store/format/values.ts';
import type { ReplayedGroup } from '../../store/move/replay-groups.ts';
import { retrying } from '../../store/move/retrying.ts';

export interface StoreCopyParts {
  readonly store: Pick<Store, 'transact'>;
  readonly prefix: string;
  /** If given, the prefix has to hold this cluster. */
  readonly clusterId: string | undefined;
  readonly clock: Clock;
  readonly fileSystem: FileSystem;
  /** Runs `replayGroups`. A number says how many more bytes it has read for the next group. */
  readonly replay: (revision: number, identity: Identity) => AsyncIterable<ReplayedGroup | number>;
  readonly tell: (progress: BackupProgress) => void;
}

/** The identity of the prefix at a revision of the store. */
interface Cut {
  readonly revision: number;
  readonly id: Guard;
  readonly identity: Identity;
}

/** An attempt fails if etcd compacts its revision meanwhile. */
const attemptsMax = 10;

export class StoreCopy {
  readonly #parts: StoreCopyParts;
  #clusterId: string | undefined;
  #attempt = 0;
  #mayHaveClosed = false;

  constructor(parts: StoreCopyParts) {
    this.#parts = parts;
    this.#clusterId = parts.clusterId;
  }

  /** Whether the write that closes the prefix was sent. */
  get mayHaveClosed(): boolean {
    return this.#mayHaveClosed;
  }

  async into(path: string, closes: boolean): Promise<BackupSummary> {
    const folder = await BackupFolder.claim(this.#parts.fileSystem, path);
    try {
      if (closes && (await this.#cut()).identity.state === 'open') {
        // Closing cannot be undone, so a trial first shows that the modules are right and the disk has room.
        await this.#copyUntilWhole(folder);
        await this.#close();
      }
      const manifest = await this.#copyUntilWhole(folder);
      await folder.finish(manifest);
      return summaryOf(manifest);
    } catch (error) {
      // The caller has to see why the backup failed. What could not be removed is visibly unfinished.
      await folder.abandon().catch(() => undefined);
      throw error;
    }
  }

  async #copyUntilWhole(folder: BackupFolder): Promise<Manifest> {
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.#copy(folder);
      } catch (error) {
        if (!hasCode(error, 'ERR_COMPACTED') || attempts === attemptsMax) throw error;
      }
    }
  }

  async #copy(folder: BackupFolder): Promise<Manifest> {
    const { clock, replay, tell } = this.#parts;
    const attempt = ++this.#attempt;
    let bytes = 0;
    tell({ phase: 'cut', attempt, bytes });
    const { revision, identity } = await this.#cut();
    const timeMs = Math.floor(clock.wallMs());
    const advance = (more: number): void => {
      bytes += more;
      tell({ phase: 'groups', attempt, bytes });
    };
    async function* counted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        advance(chunk.byteLength);
        yield chunk;
      }
    }
    await folder.beginCopy();
    const groups: BackupGroup[] = [];
    for await (const step of replay(revision, identity))
      if (typeof step === 'number') advance(step);
      else {
        const { snapshot, ...group } = step;
        groups.push({ ...group, ...(await folder.add(counted(snapshot))) });
      }
    invariant(groups[0] !== undefined, 'a backup has group 0');
    const { members } = groups[0].epoch;
    return { clusterId: identity.id, timeMs, members, missingNodes: [], groups, files: [], memories: [] };
  }

  /** Every write of an instance compares the revision of `id`, so none succeeds after this. */
  async #close(): Promise<void> {
    const { store, clock } = this.#parts;
    for (let cut = await this.#cut(); cut.identity.state === 'open'; cut = await this.#cut()) {
      const { id, identity } = cut;
      const value = encodeJson({ ...identity, state: 'closed' });
      this.#mayHaveClosed = true;
      await retrying(clock, () => store.transact([id], [{ put: id.key, value }])).catch((error: unknown) => {
        if (!(error instanceof CodedError) || error.code !== 'ERR_DISK_FULL') throw error;
        const line = `closing the prefix is a write, which the store rejects while it is full. Make room first, or stop all instances and back up without close (${error.message})`;
        throw new CodedError('ERR_DISK_FULL', line, error.details, { cause: error });
      });
    }
  }

  async #cut(): Promise<Cut> {
    const { store, prefix, clock } = this.#parts;
    const { id: key, root } = keysOf(prefix);
    const { found, revision } = await retrying(clock, () => store.transact([], [{ get: key }]));
    const stored = found.get(key);
    if (stored === undefined)
      throw new CodedError('ERR_NOT_FOUND', `the store has no data under ${root}`, { prefix });
    const identity = decodeIdentity(stored);
    this.#clusterId ??= identity.id;
    if (identity.state !== 'restoring' && identity.id === this.#clusterId)
      return { revision, identity, id: { key, revision: stored.revision } };
    const what =
      identity.state === 'restoring' ? 'is an unfinished restore' : 'now belongs to another cluster';
    throw new CodedError('ERR_FOREIGN_DATA', `the data under ${root} in the store ${what}`, { prefix });
  }
}
