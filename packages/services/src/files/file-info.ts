/** The metadata that `stat` returns. */
import { lastNameOf } from '../state/path.ts';
import type { Manifest } from './manifest.ts';

/** One version of a file, as the cluster stores it. */
export interface StoredFile {
  readonly manifest: Manifest;
  readonly revision: number;
}

/**
 * The metadata of a file or directory in {@link Files}. For a directory, `size`, `mtimeMs` and `revision` are
 * 0.
 *
 * @example
 * ```ts
 * const info = await files.stat('/reports/may.txt');
 * if (info.isFile()) console.log(`${info.name} has ${info.size} bytes`);
 * ```
 */
export class FileInfo {
  /** The absolute path. */
  readonly path: string;
  /** The last segment of the path. */
  readonly name: string;
  /** The size in bytes. */
  readonly size: number;
  /** The time of the last write, in milliseconds since the Unix epoch, according to the writer's clock. */
  readonly mtimeMs: number;
  /** Increases with each write and rename. Pass it as `ifRevision` for a compare-and-set. */
  readonly revision: number;

  /** @param file Omitted for a directory. */
  constructor(path: string, file?: StoredFile) {
    this.path = path;
    this.name = lastNameOf(path);
    this.size = file?.manifest.size ?? 0;
    this.mtimeMs = file?.manifest.mtimeMs ?? 0;
    this.revision = file?.revision ?? 0;
  }

  /** Returns whether this is a file. */
  isFile(): boolean {
    return this.revision !== 0;
  }

  /** Returns whether this is a directory. */
  isDirectory(): boolean {
    return !this.isFile();
  }
}
