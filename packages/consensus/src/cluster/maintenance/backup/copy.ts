/** Copies the snapshots of a cut, and the files and memories of the service actors, from the nodes into the folder of a backup. */
import type { NodeId } from '@quorate/core';
import { eachOf, failureIn } from '@quorate/core/internal';
import type { NamedGroups } from '../../../client/groups/named-groups.ts';
import type { MemorySaving } from '../../../client/groups/service-actor.ts';
import { type Part, tryAgain } from '../../../format/backup-message.ts';
import type { MemorySources } from '../../app/service-memories.ts';
import type { Attempt } from './attempt.ts';
import type { BackupFolder } from './backup-folder.ts';
import type { Cut } from './cut.ts';
import type { BackupFile, BackupGroup, BackupMemory } from './manifest.ts';

export interface CopyParts {
  readonly attempt: Attempt;
  readonly folder: BackupFolder;
  readonly named: Pick<NamedGroups, 'nameOf' | 'placementOf'>;
  readonly onBytes: (bytes: number) => void;
}

const groupsAtOnce = 4;

export async function copyGroups(
  { attempt, folder, named, onBytes }: CopyParts,
  cut: Cut,
): Promise<BackupGroup[]> {
  async function* bytesOf(parts: AsyncIterable<Part>): AsyncGenerator<Uint8Array> {
    for await (const [, bytes, isLast] of parts) {
      onBytes(bytes.byteLength);
      yield bytes;
      if (isLast) return;
    }
    throw tryAgain('the transfer of a snapshot was interrupted');
  }
  let failure: { readonly reason: unknown } | undefined;
  const groups: BackupGroup[] = [];
  await eachOf(cut.groups, groupsAtOnce, async ({ node, catalog: _, ...group }, at) => {
    if (failure !== undefined) return;
    const { number } = group;
    try {
      const content = await folder.add(bytesOf(attempt.parts(node, number)));
      const isPlaced = named.placementOf(number) !== undefined;
      groups[at] = { ...group, name: named.nameOf(number), isPlaced, ...content };
    } catch (reason) {
      failure ??= { reason };
    }
  });
  if (failure !== undefined) throw failure.reason;
  return groups;
}

/** A node that fails meanwhile counts as missing, and the files that it has given are kept. */
export async function copyFiles(
  { attempt, folder, onBytes }: CopyParts,
  { members }: Cut,
): Promise<{ files: BackupFile[]; missingNodes: NodeId[] }> {
  const files: BackupFile[] = [];
  const missing = new Set(members.filter((node) => !attempt.present.has(node)));
  const copyFrom = async (node: NodeId): Promise<void> => {
    const parts = attempt.parts(node, 'files');
    const next = async (): Promise<Part | undefined> => {
      try {
        return (await parts.next()).value;
      } catch (error) {
        missing.add(node);
        throw error;
      }
    };
    async function* fileFrom(first: Part): AsyncGenerator<Uint8Array> {
      for (let part: Part | undefined = first; part?.[0] === first[0]; part = await next()) {
        onBytes(part[1].byteLength);
        yield part[1];
        if (part[2]) return;
      }
      throw tryAgain(`the transfer of a file from ${node} was interrupted`);
    }
    try {
      for (let first = await next(); first !== undefined; first = await next())
        files.push({ node, path: first[0], ...(await folder.add(fileFrom(first))) });
    } catch (error) {
      if (!missing.has(node)) throw error;
    }
  };
  const present = members.filter((node) => !missing.has(node));
  const failure = failureIn(await eachOf(present, present.length, copyFrom));
  if (failure !== undefined) throw failure.reason;
  return { files, missingNodes: members.filter((node) => missing.has(node)) };
}

export async function copyMemories(
  { folder, onBytes }: CopyParts,
  sources: MemorySources,
  saving: MemorySaving,
): Promise<BackupMemory[]> {
  async function* counted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      onBytes(chunk.byteLength);
      yield chunk;
    }
  }
  const memories: BackupMemory[] = [];
  for (const [name, save] of sources) memories.push({ name, ...(await folder.add(counted(save(saving)))) });
  return memories;
}
