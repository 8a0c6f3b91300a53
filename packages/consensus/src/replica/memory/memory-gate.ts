/** Keeps commands that add data out of the log while a member lacks the memory for them, so `apply` stays deterministic. */
import { CodedError, type NodeId } from '@quorate/core';
import type { Shortage } from '../../format/node-message.ts';
import { decodePayload, isBatch } from '../../format/payload.ts';
import { type Resource, shortageMessage } from '../../format/recognized-texts.ts';
import type { EffectSize } from '../../state/effects.ts';
import { pageBytes } from '../../state/pages/page-format.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { askToRetry, type Requester, reject, type WaitingClients } from '../clients.ts';

/** The batches that one group has in flight. */
export type Waiting = Pick<WaitingClients, 'size'>;

interface LocalShortage extends Shortage {
  readonly resource?: Resource;
  /** Whether it also rejects the large batches of a state machine without `addsData`. */
  readonly limitsEveryMachine?: boolean;
}

/** What a node knows about its own memory and that of its peers. */
export interface MemoryRoom {
  /** The bytes of applied entries that all groups of this node should keep at most. Default: no limit. */
  readonly budgetBytes?: number;
  /** Frees the buffer of a large byte array at once. */
  readonly free?: ((bytes: Uint8Array) => void) | undefined;
  /** Of this node or one of the members. One that an app causes counts only if the members with room are no majority. */
  shortageAmong(members: readonly NodeId[]): LocalShortage | undefined;
  /** Called before a rejection. @returns true if the memory is measured again first, so that the client should retry */
  rechecks?(): boolean;
  /** Whether data has to wait until garbage has been collected, or until the pending bytes have been applied. */
  mayOverflow(pendingBytes: number, members: readonly NodeId[]): boolean;
  /** Whether the process can take so much memory outside its heap. Default: true. */
  hasRoomForBuffers?(bytes: number): boolean;
  /** The bytes that the other groups of this node have in flight. Each of their batches is assumed to be like the last. */
  pendingBesides(waiting: Waiting, batchBytes: number): number;
}

/** What the handlers of a batch have done. */
export interface Growth {
  /** Which commands add data. */
  readonly adding: readonly boolean[];
  readonly size: EffectSize;
}

export interface MemoryGateParts {
  /** Default: memory is not limited. */
  readonly memory?: MemoryRoom | undefined;
  readonly state: Pick<
    ReplicatedState,
    | 'epoch'
    | 'hasMemoryGuard'
    | 'addsData'
    | 'medium'
    | 'isInMemory'
    | 'effects'
    | 'freeBytes'
    | 'bytesChangedBy'
  >;
  readonly clients: Waiting;
}

/** About how much more memory data takes in a state than in a command. */
const expansion = 2;
/** A state machine without `addsData` is assumed to delete with batches of at most this size. */
const deletionBytesMax = 4_096;

/**
 * Whether the payload, whose client is already among the waiting ones, may be proposed. If not, the client has been told.
 * @returns undefined if the handlers have to run first
 */
export function fitsInMemory(
  { memory, state, clients }: MemoryGateParts,
  requester: Requester,
  payload: Uint8Array,
  known?: Growth,
): boolean | undefined {
  if (memory === undefined || !isBatch(payload)) return true;
  if (!state.hasMemoryGuard && payload.byteLength <= deletionBytesMax) return true;
  const shortage = memory.shortageAmong(state.epoch.members);
  if (!state.hasMemoryGuard) {
    if (shortage?.limitsEveryMachine !== true) return true;
    reject(requester, 'ERR_OVERLOADED', shortageMessage(shortage.description, false, shortage.resource));
    return false;
  }
  // The batches in flight are not in any reading yet. They are assumed to be like this one.
  const ownBytes = (clients.size - 1) * payload.byteLength;
  // The other members lead about as many groups, whose data arrives here too.
  const otherBytes = memory.pendingBesides(clients, payload.byteLength) * state.epoch.members.length;
  const pendingBytes = expansion * (ownBytes + otherBytes);
  if (shortage === undefined && !memory.mayOverflow(pendingBytes, state.epoch.members)) return true;
  if (!isLimitedBy(shortage, state)) return true;
  if (state.effects !== undefined && known === undefined) return undefined;
  if (known !== undefined && fitsIntoFreePages(shortage, state.freeBytes / clients.size, known.size))
    return true;
  const batch = decodePayload(payload);
  const commands = batch.type === 'batch' ? batch.commands : [];
  const hasReserve = shortage?.hasReserve === true;
  const adding = known?.adding ?? commands.map((command) => state.addsData(command, hasReserve));
  if (!adding.includes(true)) return true;
  if (known === undefined && shortage?.resource !== 'quota' && state.freeBytes > 0) {
    // A short statement of SQL can generate much data, which only a trial shows.
    const size = { bytes: state.bytesChangedBy(commands), rows: 0 };
    if (fitsIntoFreePages(shortage, state.freeBytes / clients.size, size)) return true;
  }
  const description =
    shortage?.description ?? 'the leader is close to its limit. Delete data, or give it more memory';
  if (shortage?.isConfirmed === true && memory.rechecks?.() !== true)
    reject(
      requester,
      codeOf(shortage, state),
      shortageMessage(description, adding.includes(false), shortage.resource),
    );
  else askToRetry(requester, 'ERR_OVERLOADED', shortageMessage(description, false), undefined);
  return false;
}

/** See `ProposerParts.requireRoomFor`. */
export function requireMemoryFor({ memory, state }: MemoryGateParts, size: EffectSize): void {
  const shortage = memory?.shortageAmong(state.epoch.members);
  if (shortage?.isConfirmed !== true || !isLimitedBy(shortage, state)) return;
  if (fitsIntoFreePages(shortage, state.freeBytes, size) || memory?.rechecks?.() === true) return;
  throw new CodedError(
    codeOf(shortage, state),
    shortageMessage(shortage.description, false, shortage.resource),
    {},
  );
}

/** Data on a disk takes no memory, so rejecting it could not end such a shortage. */
function isLimitedBy(shortage: LocalShortage | undefined, { isInMemory }: MemoryGateParts['state']): boolean {
  return isInMemory || shortage?.resource === 'quota';
}

function codeOf({ resource }: LocalShortage, { medium }: MemoryGateParts['state']) {
  return resource === 'quota' && medium === 'disk' ? 'ERR_DISK_FULL' : 'ERR_OVERLOADED';
}

/** Pages in memory or on etcd are never given back, so deleting actors or rows helps only if their pages may be used again. */
function fitsIntoFreePages(
  shortage: LocalShortage | undefined,
  freeBytes: number,
  size: EffectSize,
): boolean {
  const neededBytes = expansion * (pageBytes + size.bytes) + pageBytes * size.rows;
  return shortage?.limitsEveryMachine !== true && freeBytes >= neededBytes;
}
