/** Writes a backup. The folder is a backup only once it has its manifest, which is written when all else is durable. */

import type { File, FileSystem } from '@quorate/storage';
import { errnoOf, privateMode, writeSealed } from '@quorate/storage/internal';
import {
  type Chunks,
  type Content,
  checkedChunks,
  namesIn,
  notEmpty,
  pathOf,
  syncParents,
  writeChunks,
} from '../../app/content.ts';
import { contentsName, dataName, manifestName } from '../../membership/cluster-directory.ts';
import { contentLines, type Manifest, sealOf } from './manifest.ts';

export class BackupFolder {
  readonly #fileSystem: FileSystem;
  readonly #folder: string;
  readonly #contents: File;
  readonly #stored = new Map<string, Content>();
  #temporaries = 0;

  /** Of two that claim one folder concurrently, one is rejected. @throws CodedError ERR_FOREIGN_DATA if it holds something */
  static async claim(fileSystem: FileSystem, folder: string): Promise<BackupFolder> {
    await fileSystem.makeDirectory(folder, privateMode);
    const [found] = await namesIn(fileSystem, folder);
    if (found !== undefined) throw notEmpty(folder, found, 'a backup');
    const contents = await fileSystem.open(`${folder}/${contentsName}`, 'create').catch((error: unknown) => {
      throw errnoOf(error) === 'EEXIST' ? notEmpty(folder, contentsName, 'a backup') : error;
    });
    return new BackupFolder(fileSystem, folder, contents);
  }

  private constructor(fileSystem: FileSystem, folder: string, contents: File) {
    this.#fileSystem = fileSystem;
    this.#folder = folder;
    this.#contents = contents;
  }

  get #data(): string {
    return `${this.#folder}/${dataName}`;
  }

  /** Before each copy: removes what an earlier one has left. */
  async beginCopy(): Promise<void> {
    await this.#removeData();
    await this.#fileSystem.makeDirectory(this.#data);
  }

  async add(chunks: Chunks): Promise<Content> {
    const temporary = `${this.#data}/${++this.#temporaries}.tmp`;
    const file = await this.#fileSystem.open(temporary, 'create');
    try {
      const content = await writeChunks(file, chunks);
      if (this.#stored.has(content.sha256)) return content;
      await file.datasync();
      await this.#fileSystem.rename(temporary, pathOf(this.#folder, content));
      this.#stored.set(content.sha256, content);
      return content;
    } finally {
      await file.close();
      await this.#fileSystem.remove(temporary);
    }
  }

  find(sha256: string): Content | undefined {
    return this.#stored.get(sha256);
  }

  read(content: Content): AsyncGenerator<Uint8Array> {
    return checkedChunks(this.#fileSystem, pathOf(this.#folder, content), content);
  }

  async finish(manifest: Manifest): Promise<void> {
    const contents = await writeChunks(this.#contents, contentLines(manifest));
    await this.#contents.datasync();
    await this.#contents.close();
    await this.#fileSystem.syncDirectory(this.#data);
    await this.#fileSystem.syncDirectory(this.#folder);
    await syncParents(this.#fileSystem, this.#folder);
    await writeSealed(
      this.#fileSystem,
      { directory: this.#folder, name: manifestName },
      sealOf(manifest, contents),
    );
  }

  /** For a folder that only held the data for a while, and never becomes a backup. */
  close(): Promise<void> {
    return this.#contents.close();
  }

  /** Leaves the folder empty. The manifest goes first and the claim last, so what remains is visibly unfinished. */
  async abandon(): Promise<void> {
    // It is closed already if the manifest could not be written.
    await this.#contents.close().catch(() => undefined);
    for (const name of [manifestName, `${manifestName}.tmp`])
      await this.#fileSystem.remove(`${this.#folder}/${name}`);
    await this.#removeData();
    await this.#fileSystem.remove(`${this.#folder}/${contentsName}`);
  }

  async #removeData(): Promise<void> {
    this.#stored.clear();
    for (const name of await this.#fileSystem.list(this.#data))
      await this.#fileSystem.remove(`${this.#data}/${name}`);
    await this.#fileSystem.remove(this.#data);
  }
}
