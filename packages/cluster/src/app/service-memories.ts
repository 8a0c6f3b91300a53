/**
 * What service actors keep in memory, on its way into a backup and out of a restore.
 *
 * A restore leaves it in a file of the cluster's directory. The first `spawn` of the actor loads that file, and removes it
 * before it resolves. So no caller can have changed the data while the file exists, and a later start cannot undo a change.
 * A file on each node could not promise that, because a node may be down when the others load theirs.
 */

import type { FileSystem } from '@quorate/storage';
import { tryAgain } from '../format/backup-message.ts';
import type { MemorySaving, ServiceActors, ServiceMemory } from '../groups/service-actor.ts';
import { type Content, checkedChunks } from './content.ts';

/** By the name of the actor. */
export type MemorySources = ReadonlyMap<string, (saving: MemorySaving) => AsyncIterable<Uint8Array>>;

/** No member may have a name that begins with `cluster.json`, so these files cannot collide with the folder of a node. */
const fileName = /^cluster\.json\.memory\.([a-z0-9-]+)\.(\d+)\.([0-9a-f]{64})$/;

export function memoryFileName(name: string, { sizeBytes, sha256 }: Content): string {
  return `cluster.json.memory.${name}.${sizeBytes}.${sha256}`;
}

export function isMemoryFile(name: string): boolean {
  return fileName.test(name);
}

interface Disk {
  readonly fileSystem: FileSystem;
  readonly directory: string;
}

interface RestoredFile {
  read(): AsyncIterable<Uint8Array>;
  remove(): Promise<void>;
}

export class ServiceMemories {
  readonly #disk: Disk | undefined;
  readonly #saves = new Map<string, (saving: MemorySaving) => AsyncIterable<Uint8Array>>();
  /** Each resolves with the file that was loaded, if there was one. */
  readonly #loads = new Map<string, Promise<RestoredFile | undefined>>();

  /** @param disk undefined for a cluster in memory */
  constructor(disk: Disk | undefined) {
    this.#disk = disk;
  }

  /**
   * Loads what a restore has left, once. Later backups save the memory of the actors.
   * @param check throws if the caller no longer waits; the file then stays for the next caller or start
   */
  async attach(
    name: string,
    memory: ServiceMemory,
    actors: Required<ServiceActors>,
    check: () => void,
  ): Promise<void> {
    const loading = this.#loads.get(name) ?? this.#load(name, memory, actors);
    this.#loads.set(name, loading);
    const loaded = await loading.catch((error: unknown) => {
      this.#loads.delete(name);
      throw error;
    });
    check();
    this.#saves.set(name, (saving) => memory.save(actors, saving));
    await loaded?.remove();
  }

  /** Includes restored files that no `spawn` has loaded yet. */
  async sources(): Promise<MemorySources> {
    const restored = [...(await this.#restored())].map(
      ([name, file]) => [name, () => this.#copy(name, file)] as const,
    );
    return new Map([...restored, ...this.#saves]);
  }

  async *#copy(name: string, file: RestoredFile): AsyncGenerator<Uint8Array> {
    try {
      yield* file.read();
    } catch (error) {
      throw this.#saves.has(name) ? tryAgain(`${name} was loaded during the backup`) : error;
    }
  }

  async #load(
    name: string,
    memory: ServiceMemory,
    actors: Required<ServiceActors>,
  ): Promise<RestoredFile | undefined> {
    const file = (await this.#restored()).get(name);
    if (file === undefined) return undefined;
    // The checksum is known only after the last chunk, and damaged data must not reach the actors.
    for await (const _ of file.read());
    await memory.load(actors, file.read());
    return file;
  }

  async #restored(): Promise<ReadonlyMap<string, RestoredFile>> {
    const files = new Map<string, RestoredFile>();
    if (this.#disk === undefined) return files;
    const { fileSystem, directory } = this.#disk;
    for (const entry of await fileSystem.list(directory)) {
      const [, name, size, sha256] = fileName.exec(entry) ?? [];
      if (name === undefined || sha256 === undefined) continue;
      const path = `${directory}/${entry}`;
      files.set(name, {
        read: () => checkedChunks(fileSystem, path, { sha256, sizeBytes: Number(size) }),
        remove: () => fileSystem.remove(path).then(() => fileSystem.syncDirectory(directory)),
      });
    }
    return files;
  }
}
