/** File systems through which a replica can be opened on a stopped directory or a backup, which stay as they are. */
import { dirname } from 'node:path/posix';
import type { File, FileSystem, OpenMode } from '@quorate/storage';
import { MemoryFileSystem } from '@quorate/storage/internal';

/** Reads go to the disk. A file is copied into memory when it is first changed, as the end of a log is by its repair. */
export class CopyOnWriteFiles implements FileSystem {
  readonly #disk: FileSystem;
  readonly #memory = new MemoryFileSystem().mount();
  /** The paths whose file on the disk no longer counts. */
  readonly #replaced = new Set<string>();

  constructor(disk: FileSystem) {
    this.#disk = disk;
  }

  async open(path: string, mode: OpenMode): Promise<File> {
    if (mode === 'create') await this.#replace(path);
    if (this.#replaced.has(path)) return this.#memory.open(path, mode);
    const original = await this.#disk.open(path, 'read');
    let current = original;
    let copy: Promise<File> | undefined;
    const writable = (): Promise<File> => {
      copy ??= this.#copy(path).then(async () => (current = await this.#memory.open(path, mode)));
      return copy;
    };
    return {
      read: (into, position) => current.read(into, position),
      readNow: (into, position) => current.readNow?.(into, position) ?? 0,
      sizeBytes: () => current.sizeBytes(),
      write: async (buffers, position) => (await writable()).write(buffers, position),
      truncate: async (sizeBytes) => (await writable()).truncate(sizeBytes),
      datasync: async () => undefined,
      close: () => original.close(),
    };
  }

  async list(directory: string): Promise<readonly string[]> {
    const kept = (await this.#disk.list(directory)).filter(
      (name) => !this.#replaced.has(`${directory}/${name}`),
    );
    return [...new Set([...kept, ...(await this.#memory.list(directory))])].sort();
  }

  makeDirectory(directory: string): Promise<void> {
    return this.#memory.makeDirectory(directory);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#copy(from);
    await this.#replace(to);
    await this.#memory.rename(from, to);
  }

  async remove(path: string): Promise<void> {
    await this.#replace(path);
    await this.#memory.remove(path);
  }

  async syncDirectory(): Promise<void> {}

  async #replace(path: string): Promise<void> {
    await this.#memory.makeDirectory(dirname(path));
    this.#replaced.add(path);
  }

  async #copy(path: string): Promise<void> {
    if (this.#replaced.has(path)) return;
    const bytes = await readWhole(this.#disk, path);
    const file = await this.open(path, 'create');
    await file.write([bytes], 0);
    await file.close();
  }
}

/**
 * For restoring the snapshot in `backup`. Its pages are the end of that file, so the file into which they are unpacked
 * keeps nothing and reads them there. Each page has a checksum that includes its number.
 */
export function unpackedInPlace(backup: File, backupBytes: number): FileSystem {
  let unpackedBytes = 0;
  const at = (position: number): number => backupBytes - unpackedBytes + position;
  const nothing = async (): Promise<void> => undefined;
  const file: File = {
    read: (into, position) => backup.read(into, at(position)),
    readNow: (into, position) => backup.readNow?.(into, at(position)) ?? 0,
    sizeBytes: async () => unpackedBytes,
    async write(buffers, position) {
      unpackedBytes = buffers.reduce((end, { length }) => end + length, position);
    },
    ...{ truncate: nothing, datasync: nothing, close: nothing },
  };
  return {
    open: async () => file,
    list: async () => [],
    ...{ makeDirectory: nothing, rename: nothing, remove: nothing, syncDirectory: nothing },
  };
}

async function readWhole(fileSystem: FileSystem, path: string): Promise<Uint8Array> {
  const file = await fileSystem.open(path, 'read');
  try {
    const bytes = new Uint8Array(await file.sizeBytes());
    return bytes.subarray(0, await file.read(bytes, 0));
  } finally {
    await file.close();
  }
}
