/** Finds files that something else has deleted, while their owner goes on replacing and removing them. */
import { posix } from 'node:path';
import { errnoOf } from './disk-error.ts';
import type { FileSystem } from './file-system.ts';

/** For more files than this in one directory, a listing is cheaper than a call for each. */
const probesMax = 32;

/**
 * Returns the paths that are certainly missing. It finds none without `FileSystem.space`, or if the disk fails.
 * @param needed must include a path only after its file exists, and omit it before that is removed
 */
export async function missingFiles(
  fileSystem: FileSystem,
  needed: () => readonly string[],
): Promise<string[]> {
  if (fileSystem.space === undefined) return [];
  const directories = new Map<string, string[]>();
  for (const path of needed()) {
    const paths = directories.get(posix.dirname(path)) ?? [];
    directories.set(posix.dirname(path), paths);
    paths.push(path);
  }
  const absent = new Set<string>();
  for (const [directory, paths] of directories) {
    if (paths.length <= probesMax) {
      // This call needs no descriptor. Not every file system supports it, so a listing has to confirm its error.
      const probes = await Promise.all(paths.map((path) => fileSystem.space?.(path).catch(errnoOf)));
      if (!probes.includes('ENOENT')) continue;
    }
    const listed = await fileSystem.list(directory).catch(() => undefined);
    if (listed === undefined) continue;
    const names = new Set(listed);
    for (const path of paths) if (!names.has(posix.basename(path))) absent.add(path);
  }
  return absent.size === 0 ? [] : needed().filter((path) => absent.has(path));
}
