/** Tells whether the sources have changed since a build. It compares contents, because a copy or a checkout changes times. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';

/** The hash of each source, by its path from the working directory of the build. */
export type SourceHashes = Readonly<Record<string, string>>;

export function hashesOf(sources: readonly string[]): SourceHashes {
  const entries = sources.flatMap((path) => {
    const hash = hashOf(path);
    return hash === undefined ? [] : [[relative('.', path).replaceAll(sep, '/'), hash]];
  });
  return Object.fromEntries(entries);
}

/** The sources below `project` that differ. A missing one does not count, because a deployment may leave it out. */
export function editedSourcesIn(project: string, hashes: SourceHashes): string[] {
  return Object.keys(hashes).filter(
    (path) => (hashOf(resolve(project, path)) ?? hashes[path]) !== hashes[path],
  );
}

/** Undefined if the file cannot be read. Git may check the same file out with other line ends. */
function hashOf(path: string): string | undefined {
  try {
    const text = readFileSync(path, 'latin1').replaceAll('\r\n', '\n');
    return createHash('sha256').update(text, 'latin1').digest('hex').slice(0, 16);
  } catch {
    return undefined;
  }
}
