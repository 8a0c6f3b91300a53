/**
 * Tells when a node is low on memory, and when it is too full to take more data. It also sets the node's budget
 * for applied log entries and for buffers that are garbage.
 *
 * A reading includes garbage. So any reading can lower the level, but only one after a collection can raise it.
 * docs/internals/storage.md has the reasons.
 */

import type { NodeFindings, Shortage } from '@quorate/consensus/format/node-message';
import type { MemoryRoom, Waiting } from '@quorate/consensus/replica/memory/memory-gate';
import type { Clock, NodeId } from '@quorate/core';
import type { MemoryGauge, MemoryReading } from '../../platform/thread-memory.ts';
import {
  describeUsage,
  heapUsage,
  lastingLevelOf,
  levelOf,
  levels,
  ProcessMemory,
  type Usage,
} from './memory-usage.ts';

export interface MemoryGuardParts {
  readonly node: NodeId;
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly gauge: MemoryGauge;
  /** How many nodes run in this process. Default: 1. */
  readonly nodesInProcess?: () => number;
  /** Whether a peer seems to be down. Default: false. */
  readonly isSilent?: (peer: NodeId) => boolean;
  readonly warn: (message: string) => void;
  /** Drops the copies of states that can be spared. Resolves when the snapshots in progress, which keep old values alive, have ended. */
  readonly release: () => Promise<unknown>;
  /** Called after each collection that leaves the memory full, or low because of the data. */
  readonly relieve?: () => void;
  /** Called when the shortage changes, and at least once a second while it lasts. Null means that it is over. */
  readonly announce?: (shortage: Shortage | null) => void;
}

/** With this much room left, commands need not wait for a collection. */
const ampleBytes = 256 * 2 ** 20;
/** The budget is the smaller of these shares. Several nodes and the app may share the process. */
const budgetShares = { heap: 1 / 32, process: 1 / 64 };
const budgetBytesMin = 8 * 2 ** 20;
const largeBatchBytes = 2 ** 15;
/** A reading takes system calls, so readings are rarer while there is far more room than could fill between two. */
const readEveryMs = { usually: 5, farFromLimits: 50 };
/** A reading takes microseconds on Node, but about 10 ms on Bun, so the pause grows with its duration. */
const slowReading = { pauseFactor: 50, pauseMsMax: 250 };
const farBytes = 2 ** 30;
const releaseMsMax = 10_000;
const pauseMsMax = 30_000;
/** How often `review` has to be called at least. */
export const reviewMemoryEveryMs = 1_000;
const peerShortageMs = 3 * reviewMemoryEveryMs;

export class MemoryGuard implements MemoryRoom {
  readonly budgetBytes: number;
  readonly free: MemoryRoom['free'];
  readonly #parts: MemoryGuardParts;
  readonly #process: ProcessMemory;
  readonly #peers = new Map<NodeId, { readonly shortage: Shortage; readonly untilMs: number }>();
  readonly #batchBytes = new Map<Waiting, number>();
  #usages: readonly Usage[] = [];
  #level: number = levels.ok;
  /** The lowest reading of the buffers since they were last freed. */
  #bufferFloorBytes = Number.POSITIVE_INFINITY;
  #isFreeingBuffers = false;
  #isCollecting = false;
  #isConfirming = false;
  #isRecheckDue = false;
  #announced: Shortage | undefined;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #lastReadingMs = 0;
  #collectAtMs = Number.NEGATIVE_INFINITY;
  #announceAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: MemoryGuardParts) {
    this.#parts = parts;
    this.free = parts.gauge.free;
    const { heapLimitBytes, processLimitBytes } = parts.gauge;
    this.#process = new ProcessMemory(processLimitBytes, parts.gauge.read());
    const bytes = Math.min(budgetShares.heap * heapLimitBytes, budgetShares.process * processLimitBytes);
    this.budgetBytes = Math.max(budgetBytesMin, bytes);
  }

  /** Cheap enough to call for every write. */
  review(): void {
    const nowMs = this.#parts.clock.nowMs();
    if (nowMs < this.#readAtMs) return;
    const reading = this.#parts.gauge.read();
    const readingMs = this.#parts.clock.nowMs() - nowMs;
    const seen = this.#read(reading);
    const isFar = this.#usages.every((usage) => levelOf(usage, farBytes) === levels.ok);
    const usualPauseMs = isFar ? readEveryMs.farFromLimits : readEveryMs.usually;
    // A single slow reading was probably preempted, and must not delay the next.
    const slowPauseMs = slowReading.pauseFactor * Math.min(readingMs, this.#lastReadingMs);
    this.#lastReadingMs = readingMs;
    this.#readAtMs = nowMs + Math.max(usualPauseMs, Math.min(slowPauseMs, slowReading.pauseMsMax));
    const isUrgent = seen >= levels.urgent && this.#level < levels.full;
    const isDue = Math.max(seen, this.#level) > levels.ok && nowMs >= this.#collectAtMs;
    if ((isUrgent || isDue) && !this.#isCollecting)
      void this.#collect().finally(() => {
        this.#isCollecting = false;
      });
    this.#freeBuffersIfDue(reading);
    this.#announce();
  }

  check(): NodeFindings {
    this.review();
    return this.#level === levels.ok ? {} : { problems: [this.#problem()] };
  }

  /** Another member is full. It repeats that for as long as it is. */
  heard(peer: NodeId, shortage: Shortage | null): void {
    if (shortage === null) this.#peers.delete(peer);
    else this.#peers.set(peer, { shortage, untilMs: this.#parts.clock.nowMs() + peerShortageMs });
  }

  shortageAmong(members: readonly NodeId[]): Shortage | undefined {
    this.review();
    const own = this.#shortage();
    if (own === undefined && this.#peers.size === 0) return undefined;
    const canSpare = this.#hasQuorumWithRoom(members, own === undefined);
    return [own, ...members.map((member) => this.#shortageOf(member))]
      .filter((shortage) => !(canSpare && shortage?.isCausedByApp))
      .reduce((worst, each) => (severityOf(each) > severityOf(worst) ? each : worst), undefined);
  }

  /** An app that starts with a full heap may delete data and write at once, so the first rejection needs a new reading. */
  rechecks(): boolean {
    if (this.#level < levels.full) return false;
    if (this.#isRecheckDue) void this.#confirm();
    this.#isRecheckDue = false;
    return this.#isConfirming;
  }

  mayOverflow(pendingBytes: number, members: readonly NodeId[]): boolean {
    return this.#usages.some(
      (usage) =>
        usage.limitBytes - usage.usedBytes - pendingBytes < ampleBytes &&
        levelOf(usage, pendingBytes) >= levels.urgent &&
        !(usage.isCausedByApp && this.#hasQuorumWithRoom(members, false)),
    );
  }

  hasRoomForBuffers(bytes: number): boolean {
    const { gauge, nodesInProcess } = this.#parts;
    const nodes = nodesInProcess?.() ?? 1;
    return levelOf(this.#process.usage(gauge.read(), nodes), nodes * bytes) < levels.exhausted;
  }

  pendingBesides(waiting: Waiting, batchBytes: number): number {
    let bytes = 0;
    for (const [other, each] of this.#batchBytes) {
      if (other.size === 0) this.#batchBytes.delete(other);
      else if (other !== waiting) bytes += other.size * each;
    }
    // Small batches cannot overrun the reserve, and are not worth the loop above.
    if (batchBytes < largeBatchBytes) this.#batchBytes.delete(waiting);
    else this.#batchBytes.set(waiting, batchBytes);
    return bytes;
  }

  /** If so, the group would survive the loss of the members whose apps fill their processes, and does not stop for them. */
  #hasQuorumWithRoom(members: readonly NodeId[], hasRoomHere: boolean): boolean {
    const { node, isSilent } = this.#parts;
    const withRoom = members.filter((member) =>
      member === node ? hasRoomHere : this.#shortageOf(member) === undefined && !isSilent?.(member),
    );
    return withRoom.length > members.length / 2;
  }

  #shortageOf(peer: NodeId): Shortage | undefined {
    const heard = this.#peers.get(peer);
    if (heard !== undefined && this.#parts.clock.nowMs() < heard.untilMs) return heard.shortage;
    this.#peers.delete(peer);
    return undefined;
  }

  /**
   * V8 lets buffers grow by 64 MiB between full collections, however little memory there is. A collection costs in
   * proportion to the heap, so a large heap gets fewer.
   */
  #freeBuffersIfDue({ bufferBytes, heapBytes }: MemoryReading): void {
    this.#bufferFloorBytes = Math.min(this.#bufferFloorBytes, bufferBytes);
    if (this.#isFreeingBuffers || this.#isCollecting) return;
    if (bufferBytes - this.#bufferFloorBytes < Math.max(this.budgetBytes, heapBytes / 2)) return;
    this.#isFreeingBuffers = true;
    void this.#parts.gauge.collect().finally(() => {
      this.#isFreeingBuffers = false;
      this.#bufferFloorBytes = Number.POSITIVE_INFINITY;
    });
  }

  /** @returns the level that the reading suggests */
  #read(reading = this.#parts.gauge.read()): number {
    const { gauge, nodesInProcess } = this.#parts;
    this.#usages = [
      heapUsage(reading, gauge.heapLimitBytes),
      this.#process.usage(reading, nodesInProcess?.() ?? 1),
    ];
    this.#level = Math.min(this.#level, Math.max(...this.#usages.map(lastingLevelOf)));
    return Math.max(...this.#usages.map((usage) => levelOf(usage)));
  }

  async #collect(): Promise<void> {
    const { clock, gauge } = this.#parts;
    const beganAtMs = clock.nowMs();
    this.#isCollecting = true;
    // A trial may have made a copy since the node became full.
    if (this.#level === levels.full) void this.#parts.release();
    await gauge.collect();
    const pauseMs = Math.max(reviewMemoryEveryMs, 10 * (clock.nowMs() - beganAtMs));
    const seen = this.#read();
    this.#raiseTo(Math.min(seen, levels.low));
    if (seen >= levels.full && this.#level < levels.full) await this.#confirm();
    const isLowFromData = this.#level === levels.low && !this.#worstUsage(levels.low).isCausedByApp;
    if (this.#level === levels.full || isLowFromData) this.#parts.relieve?.();
    this.#collectAtMs = clock.nowMs() + Math.min(pauseMs, pauseMsMax);
  }

  /** What is overwritten during a collection or a snapshot survives it. So it is repeated while new data waits. */
  async #confirm(): Promise<void> {
    const { clock, gauge, release } = this.#parts;
    this.#isConfirming = true;
    this.#announce();
    await new Promise<void>((resolve) => {
      const timer = clock.after(releaseMsMax, resolve);
      void release().finally(() => resolve(timer.cancel()));
    });
    try {
      await gauge.collect();
    } finally {
      this.#isConfirming = false;
    }
    this.#raiseTo(Math.min(this.#read(), levels.full));
    this.#announce();
  }

  #raiseTo(level: number): void {
    if (level <= this.#level) return;
    this.#level = level;
    this.#isRecheckDue = true;
    this.#parts.warn(`this node ${this.#problem()}`);
  }

  #announce(): void {
    const { clock, announce } = this.#parts;
    const shortage = this.#shortage();
    const isDue = shortage !== undefined && clock.nowMs() >= this.#announceAtMs;
    const hasSameCause = shortage?.isCausedByApp === this.#announced?.isCausedByApp;
    if (!isDue && hasSameCause && severityOf(shortage) === severityOf(this.#announced)) return;
    this.#announced = shortage;
    this.#announceAtMs = clock.nowMs() + reviewMemoryEveryMs / 2;
    announce?.(shortage ?? null);
  }

  #shortage(): Shortage | undefined {
    const isConfirmed = this.#level === levels.full;
    if (!isConfirmed && !this.#isConfirming) return undefined;
    // A confirmation may wait seconds for a snapshot, and a deletion can end the shortage meanwhile.
    if (this.#usages.every((usage) => lastingLevelOf(usage) < levels.full)) return undefined;
    const hasReserve = isConfirmed && this.#usages.every((usage) => levelOf(usage) < levels.exhausted);
    const usage = this.#worstUsage(levels.full);
    const description = `node ${this.#parts.node} ${describeUsage(usage)}`;
    return { isConfirmed, hasReserve, isCausedByApp: usage.isCausedByApp, description };
  }

  #problem(): string {
    const state = this.#level === levels.full ? 'has no memory for more data' : 'is low on memory';
    return `${state}: it ${describeUsage(this.#worstUsage(this.#level))}`;
  }

  /** A heap that has reached `level` comes first, so that the app's memory cannot hide it. */
  #worstUsage(level: number): Usage {
    return this.#usages.reduce((worst, usage) =>
      Math.min(level, lastingLevelOf(usage)) > lastingLevelOf(worst) ? usage : worst,
    );
  }
}

function severityOf(shortage: Shortage | undefined): number {
  if (shortage?.isConfirmed !== true) return shortage === undefined ? 0 : 1;
  return shortage.hasReserve ? 2 : 3;
}
