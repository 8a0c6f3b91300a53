/**
 * Measures how much the databases of a node may still grow. A node that is near its limit tells its peers, because it has
 * to store whatever their leaders accept. docs/internals/sql.md has the reasons. A node without a database measures its
 * disk only for the health.
 */

import { nodeActorName } from '@quorate/consensus/format/names';
import type { DiskReading, NodeRoles, ReportMessage } from '@quorate/consensus/format/node-message';
import type { DiskRoom } from '@quorate/consensus/replica/pages/disk-gate';
import { pageBytes } from '@quorate/consensus/state/pages/page-format';
import { mebibytes, transferBytesOf } from '@quorate/consensus/state/pages/page-space';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { ActorContext, NodeId } from '@quorate/core';
import { finite } from '@quorate/core/internal';
import type { DiskSpace } from '@quorate/storage';
import { marginBytesOf } from '@quorate/storage/internal';

export interface DiskGuardParts {
  readonly context: Pick<ActorContext, 'node' | 'clock' | 'timers' | 'actor'>;
  readonly space: () => Promise<DiskSpace | undefined>;
  readonly replicas: () => Iterable<{ readonly state: ReplicatedState }>;
  /** How many nodes write to this disk. */
  readonly nodesOnDisk: () => number;
  /** Called once a second, so that other checks of the disk need no timer that wakes an idle node. */
  readonly onTick?: () => void;
}

const measureEveryMs = { min: 5, max: 1_000 };
/** No database grows faster, so the room cannot run out between two readings. */
const growthBytesPerMs = 2 ** 20;
const ampleBytes = measureEveryMs.max * growthBytesPerMs;
const peerReadingMs = 3 * measureEveryMs.max;

export class DiskGuard implements DiskRoom {
  growthBytes = Number.POSITIVE_INFINITY;
  readonly #parts: DiskGuardParts;
  /** Only of the nodes without ample room, including this one. */
  readonly #readings = new Map<NodeId, DiskReading & { readonly untilMs: number }>();
  #problem: string | undefined;
  #isFull = false;
  #measureAtMs = Number.NEGATIVE_INFINITY;
  #isMeasuring = false;

  constructor(parts: DiskGuardParts) {
    this.#parts = parts;
    parts.context.timers.every(measureEveryMs.max, () => {
      void this.#measure();
      parts.onTick?.();
    });
  }

  /** Brings {@link check} up to date. */
  examine(): Promise<void> {
    return this.#measure(true);
  }

  review(): void {
    if (this.#parts.context.clock.nowMs() >= this.#measureAtMs) void this.#measure();
  }

  check(): Pick<NodeRoles, 'problems' | 'hasUnfitDisk'> {
    return this.#problem === undefined ? {} : { problems: [this.#problem], hasUnfitDisk: this.#isFull };
  }

  /** @throws CodedError ERR_FRAME_INVALID */
  heard(node: NodeId, reading: DiskReading, validMs = peerReadingMs): void {
    const growthBytes = finite(reading.growthBytes, 'growthBytes');
    const reuseBytes = finite(reading.reuseBytes, 'reuseBytes');
    if (growthBytes >= ampleBytes) this.#readings.delete(node);
    else
      this.#readings.set(node, {
        growthBytes,
        reuseBytes,
        untilMs: this.#parts.context.clock.nowMs() + validMs,
      });
  }

  findLacking(members: readonly NodeId[], room: keyof DiskReading, bytes: number): NodeId | undefined {
    for (const [node, reading] of this.#readings) {
      if (this.#parts.context.clock.nowMs() >= reading.untilMs) this.#readings.delete(node);
      else if (reading[room] < bytes && members.includes(node)) return node;
    }
    return undefined;
  }

  async #measure(isAsked = false): Promise<void> {
    if (this.#isMeasuring) return;
    const { context, replicas } = this.#parts;
    const databases = Array.from(replicas(), ({ state }) => state).filter(({ pages }) => pages !== undefined);
    if (databases.length === 0 && !isAsked) return;
    this.#isMeasuring = true;
    const space = await this.#parts.space();
    this.#isMeasuring = false;
    if (databases.length === 0) {
      this.#problem = space && this.#problemWith(space, databases);
      return;
    }
    if (space !== undefined) this.#judge(space, databases);
    const pauseMs = Math.max(measureEveryMs.min, this.growthBytes / growthBytesPerMs);
    this.#measureAtMs = context.clock.nowMs() + pauseMs;
  }

  #judge(space: DiskSpace, databases: readonly ReplicatedState[]): void {
    const { context, nodesOnDisk } = this.#parts;
    const unsavedBytes = databases.reduce((sum, { pages }) => sum + (pages?.unmergedBytes ?? 0), 0);
    const freeBytes = space.freeBytes - (databases[0]?.folder?.space.reservedBytes ?? 0);
    const disk: DiskReading = {
      // A changed page is written to a snapshot, and may also extend the file.
      growthBytes: (freeBytes - marginBytesOf(space)) / nodesOnDisk() - 2 * unsavedBytes,
      reuseBytes: (freeBytes - marginBytesOf(space) / 2) / nodesOnDisk() - unsavedBytes,
    };
    const isNews = Math.min(this.growthBytes, disk.growthBytes) < ampleBytes;
    this.growthBytes = disk.growthBytes;
    this.heard(context.node, disk, Number.POSITIVE_INFINITY);
    this.#problem = this.#problemWith(space, databases);
    if (this.#isFull) void databases[0]?.folder?.space.restoreMargin();
    if (!isNews) return;
    for (const peer of new Set(databases.flatMap(({ epoch }) => epoch.members))) {
      if (peer !== context.node)
        context.actor<ReportMessage>(`${peer}/${nodeActorName}`).tell({ type: 'report-roles', disk });
    }
  }

  #problemWith(space: DiskSpace, databases: readonly ReplicatedState[]): string | undefined {
    const marginBytes = marginBytesOf(space);
    // The log allocates and frees whole segments, which must not make the problem come and go.
    const freeBytes = space.freeBytes - (this.#problem === undefined ? 0 : marginBytes / 2);
    const beginning = `is low on disk space: ${mebibytes(space.freeBytes)} are free`;
    this.#isFull = freeBytes < 1.5 * marginBytes || (databases.length > 0 && this.growthBytes <= 0);
    const kind = databases.some(({ isSql }) => isSql) ? 'SQL' : databases.length > 0 ? 'actor' : 'file';
    if (this.#isFull)
      return `${beginning}, and ${kind} writes stop before the last ${mebibytes(marginBytes)}. Enlarge the disk`;
    if (databases.length === 0) return undefined;
    // A transfer in progress has its second copy on the disk already.
    if (databases.some(({ folder, pages }) => pages?.hasSecondCopy || folder?.space.reservedBytes))
      return undefined;
    const pagesMax = databases.reduce(
      (most, { epoch, pages }) => Math.max(most, epoch.members.length > 1 ? (pages?.count ?? 0) : 0),
      0,
    );
    const neededBytes = transferBytesOf(pagesMax * pageBytes, space);
    if (freeBytes >= neededBytes) return undefined;
    return `${beginning}, and catching up with its largest database after an outage takes ${mebibytes(neededBytes)}. Enlarge the disk`;
  }
}
