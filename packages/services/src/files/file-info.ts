/** What `stat` tells. */
import { lastNameOf } from '../state/path.ts';
import type { Manifest } from './manifest.ts';

/** A version of a file as the cluster has it. */
export interface StoredFile {
  readonly manifest: Manifest;
  readonly revision: number;
}

/** A file or a directory. The numbers of a directory are 0. */
export class FileInfo {
  readonly path: string;
  /** The last part of the path. */
  readonly name: string;
  /** In bytes. */
  readonly size: number;
  /** When it was last written, by the clock of the writer, in milliseconds since 1970. */
  readonly mtimeMs: number;
  /** Grows with each write and rename; for `ifRevision`. */
  readonly revision: number;

  /** @param file undefined for a directory */
  constructor(path: string, file?: StoredFile) {
    this.path = path;
    this.name = lastNameOf(path);
    this.size = file?.manifest.size ?? 0;
    this.mtimeMs = file?.manifest.mtimeMs ?? 0;
    this.revision = file?.revision ?? 0;
  }

  isFile(): boolean {
    return this.revision !== 0;
  }

  isDirectory(): boolean {
    return !this.isFile();
  }
}
