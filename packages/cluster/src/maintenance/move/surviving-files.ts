/** Finds the files of the service actors for a recovery. They are read where they are, so that they need room only once. */
import { createHash } from 'node:crypto';
import type { NodeId } from '@quorate/core';
import type { Part } from '../../format/backup-message.ts';
import type { NeededFile } from '../../groups/service-registry.ts';
import type { BackupFile } from '../backup/manifest.ts';
import { requireWanted } from '../backup/restore.ts';

export interface SurvivingFile extends BackupFile {
  /** The absolute path of the copy that was found. */
  readonly source: string;
}

interface Survivor {
  readonly node: NodeId;
  readonly directory: string;
  /** As `serviceFiles`. */
  readonly read: (root: string, path?: string) => AsyncIterable<Part>;
}

/**
 * All files of the survivor, and an intact copy of each needed file that it lacks. Nothing else is taken from the other
 * nodes, because a service may not expect their files in one folder.
 * @param nodeFolders where else to look
 */
export async function survivingFiles(
  { node, directory, read }: Survivor,
  nodeFolders: readonly string[],
  needed: AsyncIterable<NeededFile>,
  signal: AbortSignal | undefined,
): Promise<{ readonly files: SurvivingFile[]; readonly lostFiles: string[] }> {
  async function* hashed(root: string, parts: AsyncIterable<Part>): AsyncGenerator<SurvivingFile> {
    let [hash, sizeBytes] = [createHash('sha256'), 0];
    for await (const [path, bytes, isLast] of parts) {
      requireWanted(signal);
      hash.update(bytes);
      sizeBytes += bytes.byteLength;
      if (!isLast) continue;
      yield { node, path, sha256: hash.digest('hex'), sizeBytes, source: `${root}/${path}` };
      [hash, sizeBytes] = [createHash('sha256'), 0];
    }
  }
  async function intactCopyOf({ path, sha256 }: NeededFile): Promise<SurvivingFile | undefined> {
    for (const root of nodeFolders.map((folder) => `${folder}/services`))
      for await (const file of hashed(root, read(root, path))) if (file.sha256 === sha256) return file;
    return undefined;
  }

  const files = new Map<string, SurvivingFile>();
  const own = `${directory}/services`;
  for await (const file of hashed(own, read(own))) files.set(file.path, file);
  const lost = new Set<string>();
  for await (const wanted of needed) {
    if (files.get(wanted.path)?.sha256 === wanted.sha256) continue;
    const copy = await intactCopyOf(wanted);
    if (copy === undefined) lost.add(wanted.neededBy);
    else files.set(copy.path, copy);
  }
  return { files: [...files.values()], lostFiles: [...lost] };
}
