/**
 * Decides whether this node has the memory and the disk for another replica, and keeps them free while it is copied.
 *
 * V8 does not tell how much of a heap belongs to one object graph. So a node that has the replica divides the memory
 * that it has taken since its start among its groups, in proportion to their stored bytes. See docs/internals/cluster.md.
 */

import type {
  Lack,
  Purpose,
  ReplicaSize,
  RoomAnswer,
  RoomQuestion,
} from '@quorate/consensus/format/room-message';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import { pageBytes } from '@quorate/consensus/state/pages/page-format';
import { transferBytesOf } from '@quorate/consensus/state/pages/page-space';
import { type Clock, integer } from '@quorate/core';
import { finite, pause } from '@quorate/core/internal';
import type { DiskSpace } from '@quorate/storage';
import type { MemoryGauge, MemoryReading } from '../platform/thread-memory.ts';
import { CopyWatch } from './copy-watch.ts';

export interface ReplicaRoomParts {
  readonly clock: Clock;
  readonly gauge: MemoryGauge;
  /** Undefined if the file system does not report it. */
  readonly space: () => Promise<DiskSpace | undefined>;
  readonly replicas: () => Iterable<OpenedReplica>;
  /** Data that shares the memory with the replicas, and does not move with them. */
  readonly serviceBytes: () => number;
}

/** The memory of the node, and the stored bytes of all its groups and services at that time. */
type Sample = MemoryReading & { readonly storedBytes: number };

type Need = Pick<ReplicaSize, 'heapBytes' | 'bufferBytes' | 'diskBytes'>;

/** Just below the shares at which the memory guard rejects writes. */
const sharesMax = { heap: 0.74, process: 0.86 };
/** Two nodes with the same data differ by up to this share of their memory. */
const sameDataShare = 0.02;
/** The code that a node loads and compiles after its start takes up to this much of its heap. */
const codeBytesMax = 8 * 2 ** 20;
/** A node that would hold less than this share of its process's limit is not the cause of a shortage there. */
const ownShareMin = 0.05;
/** The room is kept for this long if the caller dies before the copy begins. */
const reservationMs = 30_000;
/** So little garbage is not worth a collection. */
const negligibleBytes = 4 * 2 ** 20;
const collectPauseMsMax = 2_000;

export class ReplicaRoom {
  readonly copies: CopyWatch;
  /** The groups for which room was found since the start. */
  readonly admitted = new Set<number>();
  readonly #parts: ReplicaRoomParts;
  readonly #atStart: MemoryReading;
  readonly #reservations = new Map<number, { readonly size: ReplicaSize; untilMs: number }>();
  #collection: Promise<Sample> | undefined;
  /** The latest collection. */
  #last: { readonly sample: Sample; readonly atMs: number; readonly tookMs: number } | undefined;

  /** To be called before the replicas are opened. */
  constructor(parts: ReplicaRoomParts) {
    this.#parts = parts;
    this.#atStart = parts.gauge.read();
    this.copies = new CopyWatch({
      clock: parts.clock,
      heapBytes: () => parts.gauge.read().heapBytes,
      lack: () => this.#lackOfMemory({ heapBytes: 0, bufferBytes: 0, diskBytes: 0 }, undefined),
      collect: () => this.#collected(),
    });
  }

  /** @throws CodedError ERR_FRAME_INVALID */
  async answer(question: RoomQuestion): Promise<RoomAnswer> {
    const group = integer()(question.group, 'group');
    if (question.type === 'measure') return this.#measure(group);
    if (question.type === 'check') return this.copies.refusalOf(group) ?? { type: 'done' };
    if (question.type === 'reserve') {
      const size = this.copies.corrected(group, checkSize(question.size));
      const space = await this.#parts.space();
      let answer = this.#reserve(group, size, question.purpose, space);
      if (answer.type === 'lack' && answer.resource === 'memory') {
        await this.#collected();
        answer = this.#reserve(group, size, question.purpose, space);
      }
      if (answer.type === 'done') this.admitted.add(group);
      return answer;
    }
    const reservation = this.#reservations.get(group);
    if (reservation !== undefined) reservation.untilMs = 0;
    return { type: 'done' };
  }

  async #measure(group: number): Promise<RoomAnswer> {
    const { gauge } = this.#parts;
    const own = [...this.#parts.replicas()].find((opened) => opened.group === group);
    if (own?.replica.run.votingRole !== 'voter') return { type: 'retry' };
    const now = await this.#sampleWithoutGarbage();
    const share = Math.min(1, own.replica.storedBytes / Math.max(1, now.storedBytes));
    const partOf = (bytes: number): number => share * Math.max(0, bytes);
    const size = {
      heapBytes: partOf(now.heapBytes - this.#atStart.heapBytes),
      bufferBytes: partOf(now.bufferBytes - this.#atStart.bufferBytes),
      diskBytes: diskBytesOf(own),
      appliedIndex: own.state.appliedIndex,
      heapShare: now.heapBytes / gauge.heapLimitBytes,
      processShare: now.residentBytes / gauge.processLimitBytes,
    };
    return { type: 'size', size };
  }

  #reserve(group: number, size: ReplicaSize, purpose: Purpose, space: DiskSpace | undefined): RoomAnswer {
    const nowMs = this.#parts.clock.nowMs();
    const open = new Map(Array.from(this.#parts.replicas(), (opened) => [opened.group, opened]));
    // To withhold the vote from a copy that stays here anyway would free nothing.
    if (purpose === 'fill' && isComplete(open.get(group), size)) return { type: 'done' };
    const coming = new Map([[group, size]]);
    for (const [other, { size: reserved, untilMs }] of this.#reservations) {
      const isOver = open.has(other) ? isComplete(open.get(other), reserved) : nowMs >= untilMs;
      if (isOver || this.copies.refusalOf(other)) this.#reservations.delete(other);
      else if (other !== group) coming.set(other, reserved);
      // A reservation does not hold back writes, so the room is checked again until the copy has begun.
      else if (nowMs < untilMs && open.has(group)) return { type: 'done' };
    }
    const need = remainingNeed(coming, open);
    const lack = this.#lackOfMemory(need, purpose === 'move' ? undefined : size) ?? lackOfDisk(need, space);
    if (lack === undefined) {
      this.#reservations.set(group, { size, untilMs: nowMs + reservationMs });
      this.copies.expect(group, need.heapBytes);
      return { type: 'done' };
    }
    // A snapshot that is partly restored counts twice: in the reading, and in the need.
    const isInexact = [...coming.keys()].some((one) => open.get(one)?.replica.isRestoring);
    return isInexact ? { type: 'retry' } : lack;
  }

  /** @param peer a member with the same data. The node may become as full, or a full cluster could not replace a member. */
  #lackOfMemory(need: Need, peer: ReplicaSize | undefined): Lack | undefined {
    const { gauge } = this.#parts;
    const now = gauge.read();
    const heapMax = gauge.heapLimitBytes * Math.max(sharesMax.heap, (peer?.heapShare ?? 0) + sameDataShare);
    // The need includes a share of the peer's code, which this node has loaded too.
    const grownBytes = Math.max(1, now.heapBytes - this.#atStart.heapBytes);
    const codeBytes = (Math.min(grownBytes, codeBytesMax) * need.heapBytes) / (grownBytes + need.heapBytes);
    const heapBytes = now.heapBytes + need.heapBytes - (peer === undefined ? 0 : codeBytes);
    if (heapBytes > heapMax) {
      const description = `its heap would grow to about ${mib(heapBytes)} of ${mib(gauge.heapLimitBytes)} MiB, and ${mib(heapMax)} are allowed. Delete data, add a member, or restart it with a higher --max-old-space-size`;
      return { type: 'lack', resource: 'memory', description };
    }
    const [bytes, limit] = [need.heapBytes + need.bufferBytes, gauge.processLimitBytes];
    const processMax = limit * Math.max(sharesMax.process, (peer?.processShare ?? 0) + sameDataShare);
    const isSmall = now.heapBytes + now.bufferBytes + bytes < ownShareMin * limit;
    if (isSmall || now.residentBytes + bytes <= processMax) return undefined;
    const description = `its process would grow to about ${mib(now.residentBytes + bytes)} of ${mib(limit)} MiB, and ${mib(processMax)} are allowed. Delete data, or give its container or machine more memory`;
    return { type: 'lack', resource: 'memory', description };
  }

  #sample(): Sample {
    const storedBytes = [...this.#parts.replicas()].reduce(
      (sum, { replica }) => sum + replica.storedBytes,
      this.#parts.serviceBytes(),
    );
    return { ...this.#parts.gauge.read(), storedBytes };
  }

  /** One collection serves all groups of a change, as long as the data stays about the same. */
  async #sampleWithoutGarbage(): Promise<Sample> {
    const now = this.#sample();
    if (now.heapBytes - this.#atStart.heapBytes < negligibleBytes) return now;
    if (this.#last === undefined) return this.#collected();
    const { sample, atMs, tookMs } = this.#last;
    const isRecent = this.#parts.clock.nowMs() - atMs < Math.max(1_000, 20 * tookMs);
    const isAlike = Math.abs(now.storedBytes - sample.storedBytes) <= sample.storedBytes / 10;
    return isRecent && isAlike ? sample : this.#collected();
  }

  #collected(): Promise<Sample> {
    this.#collection ??= this.#collect();
    return this.#collection;
  }

  /** The pause keeps a repair that retries from taking most of the node's time. */
  async #collect(): Promise<Sample> {
    const { clock, gauge } = this.#parts;
    const { atMs = 0, tookMs = 0 } = this.#last ?? {};
    await pause(clock, Math.max(0, atMs + Math.min(4 * tookMs, collectPauseMsMax) - clock.nowMs()));
    const beganMs = clock.nowMs();
    await gauge.collect();
    this.#last = { sample: this.#sample(), atMs: clock.nowMs(), tookMs: clock.nowMs() - beganMs };
    this.#collection = undefined;
    return this.#last.sample;
  }
}

function lackOfDisk({ diskBytes }: Need, space: DiskSpace | undefined): Lack | undefined {
  if (space === undefined) return undefined;
  const bytes = transferBytesOf(diskBytes, space);
  if (bytes <= space.freeBytes) return undefined;
  const description = `it needs about ${Math.ceil(bytes)} free bytes on its disk, and has ${space.freeBytes}. Delete data, or give it a larger disk`;
  return { type: 'lack', resource: 'disk', description };
}

/** What these replicas need beyond the parts that the node has copied. */
function remainingNeed(
  sizes: ReadonlyMap<number, ReplicaSize>,
  open: ReadonlyMap<number, OpenedReplica>,
): Need {
  const need = { heapBytes: 0, bufferBytes: 0, diskBytes: 0 };
  for (const [group, size] of sizes) {
    const copy = open.get(group);
    if (isComplete(copy, size)) continue;
    const missingBytes = Math.max(0, size.diskBytes - (copy === undefined ? 0 : diskBytesOf(copy)));
    const share = copy?.replica.isRestoring ? 1 : missingBytes / Math.max(1, size.diskBytes);
    need.heapBytes += share * size.heapBytes;
    need.bufferBytes += share * size.bufferBytes;
    need.diskBytes += Math.max(0, missingBytes - (copy?.replica.exchange.receivedBytes ?? 0));
  }
  return need;
}

function isComplete(copy: OpenedReplica | undefined, { appliedIndex }: ReplicaSize): boolean {
  return copy !== undefined && !copy.replica.isRestoring && copy.state.appliedIndex >= appliedIndex;
}

function diskBytesOf({ replica, state }: OpenedReplica): number {
  return replica.storedBytes + (state.pages?.count ?? 0) * pageBytes;
}

/** @throws CodedError ERR_FRAME_INVALID */
function checkSize(size: ReplicaSize): ReplicaSize {
  const keys = [
    'heapBytes',
    'bufferBytes',
    'diskBytes',
    'appliedIndex',
    'heapShare',
    'processShare',
  ] as const;
  for (const key of keys) finite(size?.[key], key);
  return size;
}

function mib(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}
