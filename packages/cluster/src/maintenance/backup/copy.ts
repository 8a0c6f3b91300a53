/** Copies the snapshots of a cut, and the files and memories of the service actors, from the nodes into the folder of a backup. */

import type { NodeId } from '@quorate/core';
import { failureIn, mapSettled } from '@quorate/core/internal';
import type { MemorySources } from '../../app/service-memories.ts';
import { type Part, tryAgain } from '../../format/backup-message.ts';
import type { NamedGroups } from '../../groups/named-groups.ts';
import type { MemorySaving } from '../../groups/service-actor.ts';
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
  await mapSettled(cut.groups, groupsAtOnce, async ({ node, catalog: _, ...group }, at) => {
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
  /** The transfers in progress, by checksum. If one fails, the next node that has offered the content sends it. */
  const transfers = new Map<string, Promise<unknown>>();
  const copyFrom = async (node: NodeId): Promise<void> => {
    const parts = attempt.parts(node, 'offers');
    const next = async (skips = false): Promise<Part | undefined> => {
      try {
        return (await parts.next(skips)).value;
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
    const store = async (first: Part): Promise<void> => {
      files.push({ node, path: first[0], ...(await folder.add(fileFrom(first))) });
    };
    /** @returns the next offer */
    const answer = async ([path, checksum]: Part): Promise<Part | undefined> => {
      const sha256 = Buffer.from(checksum).toString('hex');
      while (transfers.has(sha256)) await transfers.get(sha256);
      const content = folder.find(sha256);
      if (content !== undefined) {
        files.push({ node, path, ...content });
        return next(true);
      }
      const first = next();
      // If the file was removed after its offer, the next offer follows at once.
      const isStored = first.then((part) => part?.[0] === path && store(part).then(() => true));
      transfers.set(
        sha256,
        Promise.allSettled([isStored]).then(() => transfers.delete(sha256)),
      );
      return (await isStored) ? next() : first;
    };
    try {
      for (let part = await next(); part !== undefined; ) part = await answer(part);
    } catch (error) {
      if (!missing.has(node)) throw error;
    }
  };
  const present = members.filter((node) => !missing.has(node));
  const failure = failureIn(await mapSettled(present, present.length, copyFrom));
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
