/** Keeps commands that add data out of the log while a member lacks the disk space, so `apply` stays deterministic. */
import { CodedError, type NodeId } from '@quorate/core';
import type { DiskReading } from '../../format/node-message.ts';
import { decodePayload, isBatch } from '../../format/payload.ts';
import { shortageMessage } from '../../format/recognized-texts.ts';
import { majoritySize } from '../../protocols/quorum/majority.ts';
import type { EffectSize } from '../../state/effects.ts';
import { pageBytes } from '../../state/pages/page-format.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { askToRetry, type Requester, reject, type WaitingClients } from '../clients.ts';
import type { Growth } from '../memory/memory-gate.ts';

/** What a node knows about its own disk and those of its peers. */
export interface DiskRoom {
  /** Of this node. See `DiskReading`. */
  readonly growthBytes: number;
  /** Measures again if that is due. It is cheap enough to call for every write. */
  review(): void;
  /** A member that has less than `bytes` of this kind of room. */
  findLacking(members: readonly NodeId[], room: keyof DiskReading, bytes: number): NodeId | undefined;
}

export interface DiskGateParts {
  /** Default: disk space is not limited. */
  readonly disk?: DiskRoom | undefined;
  readonly state: Pick<ReplicatedState, 'epoch' | 'pages' | 'addsData' | 'bytesChangedBy' | 'effects'>;
  readonly clients: Pick<WaitingClients, 'size'>;
}

type Pages = NonNullable<ReplicatedState['pages']>;

/** Data is written to the log and to a snapshot, and then to new or free pages of the file. */
const copies = { growing: 3, reusing: 2 };

/**
 * Whether the payload, whose client is already among the waiting ones, may be proposed. If not, the client has been told.
 * @returns undefined if the handlers have to run first
 */
export function fitsOnDisk(
  { disk, state, clients }: DiskGateParts,
  requester: Requester,
  payload: Uint8Array,
  known?: Growth,
): boolean | undefined {
  const { pages } = state;
  if (disk === undefined || pages === undefined || !isBatch(payload)) return true;
  const { members } = state.epoch;
  const lacking = (bytes: number): NodeId | undefined => findLacking(disk, state, pages, bytes);
  // Only members that are near their limit have a reading.
  if (disk.findLacking(members, 'growthBytes', Number.POSITIVE_INFINITY) === undefined) return true;
  if (state.effects !== undefined && known === undefined) return undefined;
  const batch = decodePayload(payload);
  const commands = batch.type === 'batch' ? batch.commands : [];
  const adding = known?.adding ?? commands.map((command) => state.addsData(command, true));
  if (!adding.includes(true)) return true;
  const changedBytes = (): number =>
    known ? bytesChangedBy(known.size, pages) : state.bytesChangedBy(commands);
  // A short statement can generate much data, which only a trial shows.
  const isTooLarge = lacking(payload.byteLength) !== undefined;
  const bytes = Math.max(payload.byteLength, isTooLarge ? 0 : changedBytes());
  // The batches in flight are not in any reading yet. They are assumed to be like this one.
  if (lacking(clients.size * bytes) === undefined) return true;
  disk.review();
  const node = lacking(bytes);
  if (node === undefined) {
    askToRetry(requester, 'ERR_OVERLOADED', 'the commands in flight may fill a disk', undefined);
    return false;
  }
  reject(requester, 'ERR_DISK_FULL', describeLack(node, known !== undefined, adding.includes(false)));
  return false;
}

/** See `ProposerParts.requireRoomFor`. */
export function requireDiskFor({ disk, state }: DiskGateParts, size: EffectSize): void {
  const { pages } = state;
  if (disk === undefined || pages === undefined) return;
  disk.review();
  const node = findLacking(disk, state, pages, bytesChangedBy(size, pages));
  if (node !== undefined) throw new CodedError('ERR_DISK_FULL', describeLack(node, true, false), {});
}

function findLacking(
  disk: DiskRoom,
  { epoch: { members }, effects }: DiskGateParts['state'],
  pages: Pages,
  bytes: number,
): NodeId | undefined {
  const find = (room: keyof DiskReading, needed: number): NodeId | undefined => {
    const short = members.filter((member) => disk.findLacking([member], room, needed) !== undefined);
    // Actors continue while a majority has room, as they did when they were on the heap.
    const isSpared = effects !== undefined && members.length - short.length >= majoritySize(members.length);
    return isSpared ? undefined : short[0];
  };
  const node = find('growthBytes', copies.growing * bytes);
  if (node === undefined || pages.freeBytes < bytes) return node;
  return find('reuseBytes', copies.reusing * bytes);
}

/** The pages of a tree are about half full at worst, and each row may also change a page that it does not fill. */
function bytesChangedBy({ bytes, rows }: EffectSize, pages: Pages): number {
  return 2 * bytes + pageBytes * Math.min(rows, pages.count);
}

function describeLack(node: NodeId, isOfActors: boolean, isMixed: boolean): string {
  const data = isOfActors ? 'actors or their entries' : 'rows';
  const description = `node ${node} keeps the rest of its disk for the log. Delete ${data}, or enlarge the disk`;
  return shortageMessage(description, isMixed, 'disk');
}
