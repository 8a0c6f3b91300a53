/**
 * Moves the pages of a group on a store, and the snapshot that it is loading, out of the memory. The store remains the only
 * truth: what the disk does not take stays in memory, and after damage the group is loaded again.
 */

import type { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import type { NodePages, UnsavedGroup } from '@quorate/consensus/replica/pages/node-pages';
import type { StoredPages } from '@quorate/consensus/state/paged';
import { type PageFile, PageFolder } from '@quorate/consensus/state/pages/page-folder';
import { type Clock, type CodedError, messageOf } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import type { NamelessFile } from '@quorate/storage/internal';
import { platformOf } from '../../platform/platform.ts';
import type { Scratch } from '../log/spool.ts';
import { verified } from './scratch-file.ts';

/** As multiples of the node's cache, for all groups together: when pages are written, and when commands wait for that. */
const [dueLoad, fullLoad] = [2, 4];
/** A smaller part of the node's cache is not worth a file descriptor. */
const smallShare = 1 / 32;
const retryAfterMs = 30_000;

export interface ScratchDiskParts {
  readonly clock: Clock;
  /** The option `scratchDirectory`. */
  readonly directory: string | false | undefined;
  readonly budgets: Pick<NodeBudgets, 'pages' | 'cache'>;
  readonly warn: (message: string) => void;
}

/** What the groups of a node share. */
export interface ScratchDisk extends Pick<ScratchDiskParts, 'budgets'> {
  open(): Promise<NamelessFile>;
  /** False for a while after a failure. */
  isUsable(): boolean;
  refused(error: unknown): void;
}

/** @returns undefined if everything has to stay in memory */
export function scratchDiskOf({
  clock,
  directory,
  budgets,
  warn,
}: ScratchDiskParts): ScratchDisk | undefined {
  const { openScratchFile } = platformOf(clock);
  if (directory === false) return undefined;
  let retryAtMs: number | undefined;
  return {
    budgets,
    open: () => openScratchFile(directory),
    isUsable: () => retryAtMs === undefined || clock.nowMs() >= retryAtMs,
    refused(error) {
      if (retryAtMs === undefined)
        warn(
          `data stays in memory, because no scratch file can be written: ${messageOf(error)}. Set scratchDirectory to a directory on a disk with room, or to false`,
        );
      retryAtMs = clock.nowMs() + retryAfterMs;
    },
  };
}

/** The files of one state. */
export class GroupScratch implements Scratch, UnsavedGroup {
  /** Why the state can no longer be used. */
  damage: CodedError | undefined;
  readonly #disk: ScratchDisk;
  readonly #node: NodePages;
  readonly #folder: PageFolder;
  #pages: StoredPages | undefined;
  #spooledBytes = 0;
  #spilling: Promise<void> | undefined;
  #isClosed = false;

  /** @param onDamage is called after the read has failed, so that the state has its fault by then */
  constructor(disk: ScratchDisk, onDamage?: (error: CodedError) => void) {
    const damaged = (error: CodedError): void => {
      this.damage ??= error;
      void Promise.resolve(error).then(onDamage);
    };
    const nothing = async (): Promise<void> => undefined;
    const withoutNames: FileSystem = {
      open: async () => verified(await disk.open(), damaged),
      list: async () => [],
      makeDirectory: nothing,
      rename: nothing,
      remove: nothing,
      syncDirectory: nothing,
    };
    this.#disk = disk;
    this.#node = disk.budgets.pages;
    this.#folder = new PageFolder(withoutNames, 'scratch', 0);
    this.#folder.isScratch = true;
  }

  get isUsable(): boolean {
    return this.#disk.isUsable();
  }

  get canSave(): boolean {
    const pages = this.#pages;
    return this.#spilling === undefined && pages?.isClosed === false && this.#takes(pages.unmergedBytes);
  }

  review(pages: StoredPages | undefined): Promise<void> | undefined {
    this.#pages = pages;
    if (this.#load() >= dueLoad) this.#node.saveLargest();
    return this.#load() >= fullLoad ? this.#spilling : undefined;
  }

  save(): void {
    const pages = this.#pages as StoredPages;
    this.#node.saving += 1;
    this.#spilling = pages
      .spill(this.#folder)
      .catch((error: unknown) => pages.isClosed || this.#refused(error))
      .then(() => {
        this.#node.saving -= 1;
        this.#spilling = undefined;
        void this.review(this.#pages);
      });
  }

  countSpooled(bytes: number): void {
    this.#spooledBytes += bytes;
    this.#load();
  }

  async spool(bytes: number, write: (create: () => Promise<PageFile>) => Promise<void>): Promise<void> {
    if (this.#load() >= dueLoad && this.#takes(bytes))
      await write(() => this.#folder.create()).catch((error: unknown) => this.#refused(error));
  }

  close(): void {
    this.#isClosed = true;
    this.#node.leave(this);
    void this.#folder.close();
  }

  get #isInUse(): boolean {
    return !this.#isClosed && this.damage === undefined;
  }

  #takes(bytes: number): boolean {
    return this.#isInUse && bytes >= smallShare * this.#disk.budgets.cache.bytes && this.#disk.isUsable();
  }

  #refused(error: unknown): void {
    if (this.#isInUse) this.#disk.refused(error);
  }

  /** Tells the node what this group has in memory. @returns what all groups have, as a multiple of the cache */
  #load(): number {
    if (this.#isClosed) return 0;
    const pageBytes = this.#pages?.isClosed === false ? this.#pages.unmergedBytes : 0;
    this.#node.count(this, pageBytes + this.#spooledBytes);
    return this.#node.unsavedBytes / this.#disk.budgets.cache.bytes;
  }
}
