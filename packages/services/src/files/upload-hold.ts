/**
 * Protects the blocks of one upload from garbage collection until its manifest names them.
 *
 * At first the mark of a shared lease does that. While a mark is open it also keeps the blocks of the other uploads that
 * share it, and a node that has restarted removes nothing at all. So an upload that lasts takes a lease of its own, and
 * makes a checkpoint every few seconds: one command pins the blocks stored so far, as a reader does, and opens a new mark.
 */
import { CodedError, type Timer } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { commandKind, type Write } from '../format/message.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import { type Block, encodeManifest, keyPrefix, manifestOf } from './manifest.ts';
import type { UploadLease, UploadLeases } from './upload-leases.ts';

const checkpointEveryMs = 5_000;

export interface UploadHoldParts {
  readonly group: ServiceGroup;
  readonly uploadLeases: UploadLeases;
  readonly replicas: number;
}

export class UploadHold implements Disposable {
  readonly #parts: UploadHoldParts;
  readonly #call: Call;
  readonly #storing = new Set<Promise<Block>>();
  /** Stored since the last checkpoint. */
  readonly #unpinned: Block[] = [];
  #share: ReturnType<UploadLeases['share']> | undefined;
  #ownKeeper: LeaseKeeper | undefined;
  #lease: UploadLease | undefined;
  #stopWatchingLease: (() => void) | undefined;
  #timer: Timer | undefined;
  /** Set while a checkpoint is in progress. It never rejects. */
  #checkpoint: Promise<void> | undefined;
  #makesCheckpoints = true;

  /** The call is aborted if the blocks lose their protection. */
  constructor(parts: UploadHoldParts, call: Call) {
    this.#parts = parts;
    this.#call = call;
  }

  /** Undefined until the first block is stored. It can change until `endCheckpoints` has resolved. */
  get lease(): UploadLease | undefined {
    return this.#lease;
  }

  /** Runs `put` with a mark that stays open until its block is pinned, or the hold is disposed of. */
  async store(put: (mark: number) => Promise<Block>): Promise<Block> {
    const first = this.#lease ?? (await this.#takeShare());
    while (this.#checkpoint !== undefined) await this.#checkpoint;
    const storing = put((this.#lease ?? first).mark).then((block) => {
      this.#unpinned.push(block);
      return block;
    });
    this.#storing.add(storing);
    try {
      return await storing;
    } finally {
      this.#storing.delete(storing);
    }
  }

  /** Must precede the commit of the manifest, which would fail if the lease that it names were replaced meanwhile. */
  async endCheckpoints(): Promise<void> {
    this.#makesCheckpoints = false;
    this.#timer?.cancel();
    await this.#checkpoint;
  }

  [Symbol.dispose](): void {
    void this.endCheckpoints();
    this.#stopWatchingLease?.();
    this.#dropShare();
    if (this.#ownKeeper !== undefined) this.#parts.uploadLeases.revoke(this.#ownKeeper);
    this.#ownKeeper = undefined;
  }

  async #takeShare(): Promise<UploadLease> {
    const lease = await this.#call.unlessAborted(() => {
      this.#share ??= this.#parts.uploadLeases.share();
      return this.#share.lease;
    });
    this.#call.throwIfAborted();
    if (this.#lease === undefined) {
      this.#use(lease);
      this.#scheduleCheckpoint();
    }
    return lease;
  }

  #dropShare(): void {
    this.#share?.[Symbol.dispose]();
    this.#share = undefined;
  }

  #use(lease: UploadLease): void {
    const { ended } = lease.keeper;
    this.#lease = lease;
    this.#stopWatchingLease?.();
    this.#stopWatchingLease = whenAborted(ended, () => this.#call.abort(ended.reason));
  }

  #scheduleCheckpoint(): void {
    if (!this.#makesCheckpoints) return;
    this.#timer = this.#parts.group.clock.after(checkpointEveryMs, () => {
      this.#checkpoint = this.#makeCheckpoint()
        .catch((error: unknown) => this.#call.abort(error))
        .then(() => {
          this.#checkpoint = undefined;
          this.#scheduleCheckpoint();
        });
    });
  }

  async #makeCheckpoint(): Promise<void> {
    const { uploadLeases } = this.#parts;
    // If no lease can be had now, the current mark still protects the blocks until the next attempt.
    this.#ownKeeper ??= await uploadLeases.grantOwn(this.#call).catch(() => undefined);
    const [keeper, current] = [this.#ownKeeper, this.#lease];
    if (keeper === undefined || current === undefined) return;
    if (this.#call.signal.aborted) return this[Symbol.dispose]();
    // A block in flight carries the current mark, which must not close before that block is pinned.
    await Promise.all(this.#storing);
    const mark = await this.#pin(this.#unpinned.splice(0), current, keeper);
    this.#call.throwIfAborted();
    this.#use({ keeper, mark });
    this.#dropShare();
  }

  /** Pins the blocks under the lease of `keeper`, provided that `current` still protects them. @returns the new mark */
  async #pin(blocks: readonly Block[], current: UploadLease, keeper: LeaseKeeper): Promise<number> {
    const { group, replicas } = this.#parts;
    const markKey = keyPrefix.upload + keeper.id;
    const writes: Write[] = [[markKey, null, keeper.id]];
    if (blocks.length > 0) {
      const pinned = encodeManifest(manifestOf(blocks, replicas, 0));
      writes.push([`${keyPrefix.reader}${keeper.id}/${current.mark}`, pinned, keeper.id]);
    }
    const reads = { keys: [[markKey, current.keeper === keeper ? current.mark : 0] as const], ranges: [] };
    const command = [commandKind.commit, reads, writes, { lease: current.keeper.id }] as const;
    try {
      return await this.#call.step((options) => group.proposeUntilKnown<number>(command, options));
    } catch (error) {
      // Only this upload writes the key, so a conflict means that an earlier attempt of this command was applied.
      const revision =
        error instanceof CodedError && error.code === 'ERR_CONFLICT' && error.details['revision'];
      if (typeof revision === 'number' && revision > current.mark) return revision;
      throw error;
    }
  }
}
