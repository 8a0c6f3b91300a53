/**
 * The blocks on the disk of one node: a file for each, in a folder named by the first two digits of its name.
 *
 * A block gets its name only after its bytes are synced, so a crash leaves the whole block or none.
 */
import type { ServiceContext } from '@quorate/cluster/groups/service-actor';
import { CodedError, hasCode } from '@quorate/core';
import { Semaphore } from '@quorate/core/internal';
import { BlockFolders } from './block-folders.ts';

type FileSystem = ServiceContext['fileSystem'];

/** The log uses the same disk thread, and waits behind at most this many block operations. */
const laneCount = 2;
const waitingMax = 64;
const unfinishedName = 'incoming.tmp';
/** Of a block. */
export const blockBytesMax = 8 * 2 ** 20;

export function folderOf(name: string): string {
  return name.slice(0, 2);
}

/** Parts blocks or folders so that each part can be worked on in one turn. */
export function byLane(names: readonly string[]): string[][] {
  return Array.from({ length: laneCount }, (_, lane) => names.filter((name) => laneOf(name) === lane));
}

function laneOf(nameOrFolder: string): number {
  return Number.parseInt(folderOf(nameOrFolder), 16) % laneCount;
}

function hasErrno(error: unknown, errno: string): boolean {
  return error instanceof CodedError && error.details['errno'] === errno;
}

export function isBlockName(name: string): boolean {
  return /^[0-9a-f]{64}$/.test(name);
}

export class BlockDisk {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #lanes: readonly Lane[];
  /** Settles when the latest turn of the lane has ended. */
  readonly #latestTurns = new Map<Lane, Promise<unknown>>();

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    const folders = new BlockFolders(fileSystem, directory);
    this.#lanes = Array.from({ length: laneCount }, () => new Lane(fileSystem, directory, folders));
  }

  /** Sorted. */
  async folders(): Promise<string[]> {
    return (await this.#fileSystem.list(this.#directory)).filter((name) => /^[0-9a-f]{2}$/.test(name));
  }

  /**
   * Runs `work` while nothing else touches this folder.
   * @throws CodedError ERR_OVERLOADED, so that a disk that hangs does not fill the memory with blocks
   */
  async inTurn<T>(folder: string, work: (lane: Lane) => Promise<T>): Promise<T> {
    const lane = this.#lanes[laneOf(folder)] as Lane;
    if (lane.turns.length >= waitingMax)
      throw new CodedError(
        'ERR_OVERLOADED',
        `the disk is overloaded: ${waitingMax} blocks are already queued`,
        { waitingMax },
      );
    return lane.turns.run(() => {
      const turn = work(lane);
      this.#latestTurns.set(
        lane,
        turn.then(
          () => undefined,
          () => undefined,
        ),
      );
      return turn;
    });
  }

  /** Hangs or fails if the disk does. Unlike `drained` it does not take long when the disk is only busy. */
  async requireWorking(): Promise<void> {
    await Promise.all(this.#latestTurns.values());
    await this.folders();
  }

  /** Resolves when all that was begun so far has ended. */
  async drained(): Promise<void> {
    await Promise.all(this.#lanes.map(({ turns }) => turns.run(async () => undefined)));
  }
}

/** Works on one block at a time. */
export class Lane {
  readonly turns = new Semaphore(1);
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #folders: BlockFolders;
  /** Folders that certainly survive a power failure, with all names in them. */
  readonly #synced = new Set<string>();
  /** Shared memory reaches the disk thread without a copy, which that thread would collect late. */
  #shared = new Uint8Array(new SharedArrayBuffer(0));

  constructor(fileSystem: FileSystem, directory: string, folders: BlockFolders) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#folders = folders;
  }

  /** A copy that no other code can change, valid until the turn ends. */
  stage(bytes: Uint8Array): Uint8Array {
    const staged = this.#room(bytes.length);
    // `set` copies into shared memory byte by byte unless the source is aligned, which that of a message rarely is.
    Buffer.from(staged.buffer, 0, staged.length).fill(bytes);
    return staged;
  }

  /** Replaces a copy that is there. */
  async write(name: string, staged: Uint8Array): Promise<void> {
    const folder = `${this.#directory}/${folderOf(name)}`;
    const unfinished = `${folder}/${unfinishedName}`;
    if (!this.#synced.delete(folder)) await this.#folders.makeDurable(folder);
    const file = await this.#fileSystem.open(unfinished, 'create').catch(async (error: unknown) => {
      if (hasErrno(error, 'EEXIST')) await this.#fileSystem.remove(unfinished);
      else if (hasErrno(error, 'ENOENT')) {
        // The folder has been removed, and perhaps its parents too.
        this.#synced.clear();
        await this.#folders.makeDurable(folder, { wasRemoved: true });
      } else throw error;
      return this.#fileSystem.open(unfinished, 'create');
    });
    try {
      if (file.writeDurably !== undefined) await file.writeDurably([staged], 0);
      else {
        await file.write([staged], 0);
        await file.datasync();
      }
    } catch (error) {
      // On a full disk the log needs the room.
      await this.#fileSystem.remove(unfinished).catch(() => undefined);
      throw error;
    } finally {
      await file.close();
    }
    await this.#fileSystem.rename(unfinished, this.#pathOf(name));
    await this.#fileSystem.syncDirectory(folder);
    this.#synced.add(folder);
  }

  /** For a block that an earlier incarnation may have named without syncing the name. */
  async sync(name: string): Promise<void> {
    const folder = `${this.#directory}/${folderOf(name)}`;
    if (this.#synced.has(folder)) return;
    await this.#fileSystem.remove(`${folder}/${unfinishedName}`);
    await this.#folders.makeDurable(folder);
    await this.#fileSystem.syncDirectory(folder);
    this.#synced.add(folder);
  }

  /** The bytes are valid until the turn ends. Undefined if there is no such block. */
  async read(name: string): Promise<Uint8Array | undefined> {
    const file = await this.#fileSystem.open(this.#pathOf(name), 'read').catch((error: unknown) => {
      if (hasErrno(error, 'ENOENT')) return undefined;
      throw error;
    });
    if (file === undefined) return undefined;
    try {
      const bytes = this.#room(Math.min(await file.sizeBytes(), blockBytesMax + 1));
      return bytes.subarray(0, await file.read(bytes, 0));
    } finally {
      await file.close();
    }
  }

  /** Not synced: a block that comes back after a power failure is removed again. */
  remove(name: string): Promise<void> {
    return this.#fileSystem.remove(this.#pathOf(name));
  }

  /** Also removes what an interrupted write has left. A folder that cannot be read has no copy to count on. */
  async list(folder: string): Promise<string[]> {
    const path = `${this.#directory}/${folder}`;
    const names = await this.#fileSystem.list(path).catch((error: unknown): readonly string[] => {
      if (hasCode(error, 'ERR_DISK_FAILED')) return [];
      throw error;
    });
    if (names.includes(unfinishedName))
      await this.#fileSystem.remove(`${path}/${unfinishedName}`).catch(() => undefined);
    return names.filter((name) => isBlockName(name) && folderOf(name) === folder);
  }

  #room(sizeBytes: number): Uint8Array {
    if (this.#shared.length < sizeBytes)
      this.#shared = new Uint8Array(new SharedArrayBuffer(2 ** Math.ceil(Math.log2(sizeBytes))));
    return this.#shared.subarray(0, sizeBytes);
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${folderOf(name)}/${name}`;
  }
}
