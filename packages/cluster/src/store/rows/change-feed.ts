/**
 * Tells watchers of changes. Each commit lists hashes of its actors, so the cost follows the commits and not the watches.
 *
 * Invariant: a watch is either waiting to be compared with its row, or every later change of that row is in a commit of
 * this instance or behind the cursors.
 */
import { hash as digest } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { pause } from '@quorate/core/internal';
import { bytea } from './contents-json.ts';
import type { PrefixLink } from './prefix-link.ts';

interface Watch {
  readonly kind: number;
  readonly id: string;
  readonly revision: number;
  readonly onChange: () => void;
  /** It takes the place of the actor's hash. */
  readonly topic?: number;
}

interface Changes {
  readonly cursors: Record<string, number>;
  /** Null if some commits are gone. */
  readonly hashes: string | null;
  /** Of the first watches that were to be compared. */
  readonly revisions: readonly number[];
}

/** The pause between two looks: after a change of a watched actor, while others commit, and at most. */
const pauseMs = { min: 10, busy: 50, max: 300 };
/** A writer leaves the list after a quiet minute, so an instance that was cut off may never have seen it. */
const compareEveryMs = 50_000;
const comparedMax = 1_024;

export class ChangeFeed {
  readonly #link: PrefixLink;
  readonly #byHash = new Map<number, Set<Watch>>();
  readonly #uncompared = new Set<Watch>();
  /** The latest commit of each writer that has been looked at. */
  #cursors: Record<string, number> = {};
  #compareAtMs = 0;
  #isFollowing = false;
  /** Ends the current pause. */
  #hurry: AbortController | undefined;

  constructor(link: PrefixLink) {
    this.#link = link;
  }

  /** @returns a function that ends the watch */
  add(watch: Watch): () => void {
    const hash = watch.topic ?? hashOf(watch.kind, watch.id);
    const watches = this.#byHash.get(hash) ?? new Set();
    this.#byHash.set(hash, watches.add(watch));
    this.#uncompared.add(watch);
    this.#hurry?.abort(null);
    if (!this.#isFollowing) void this.#follow();
    return () => {
      this.#uncompared.delete(watch);
      if (watches.delete(watch) && watches.size === 0) this.#byHash.delete(hash);
      if (this.#byHash.size === 0) this.#hurry?.abort(null);
    };
  }

  /** @param hashes from `hashesOf` */
  note(hashes: Buffer): void {
    for (let at = 0; at < hashes.length && this.#byHash.size > 0; at += 4)
      for (const { onChange } of this.#byHash.get(hashes.readUInt32BE(at)) ?? []) onChange();
  }

  async #follow(): Promise<void> {
    const link = this.#link;
    const { clock, ended } = link;
    this.#isFollowing = true;
    this.#cursors = Object.fromEntries(link.counts);
    for (let waitMs = pauseMs.min; !ended.aborted; waitMs = Math.min(pauseMs.max, 1.25 * waitMs)) {
      await pause(clock, pauseMs.min, ended);
      if (this.#byHash.size === 0) break;
      if (clock.nowMs() >= this.#compareAtMs) this.compareAll();
      const [before, hasNewWatches] = [this.#cursors, this.#uncompared.size > 0];
      const hasNews = (except?: string): boolean =>
        link.counts.some(([writer, number]) => writer !== except && number > (before[writer] ?? 0));
      // Every answer brings the counts, so a recent one without news of other writers saves this statement.
      if (hasNewWatches || hasNews(link.writer) || clock.nowMs() - link.answeredAtMs >= 0.8 * waitMs)
        await this.#look().catch(() => pause(clock, pauseMs.max, ended));
      if (hasNewWatches) waitMs = pauseMs.min;
      else if (hasNews()) waitMs = Math.min(waitMs, pauseMs.busy);
      if (this.#uncompared.size > 0 || this.#byHash.size === 0) continue;
      this.#hurry = new AbortController();
      const leftMs = link.answeredAtMs + waitMs - pauseMs.min - clock.nowMs();
      if (leftMs > 0) await pause(clock, Math.ceil(leftMs), this.#hurry.signal);
    }
    this.#isFollowing = false;
  }

  async #look(): Promise<void> {
    const compared: Watch[] = [];
    for (const watch of this.#uncompared) if (compared.push(watch) >= comparedMax) break;
    const wanted = compared.map(({ kind, id }) => ({ kind, id: bytea(id) }));
    const { cursors, hashes, revisions } = await this.#link.send<Changes>({
      routine: 'changes',
      request: { cursors: this.#cursors, wanted },
    });
    this.#cursors = cursors;
    if (hashes === null) this.compareAll();
    else this.note(Buffer.from(hashes, 'base64'));
    revisions.forEach((revision, at) => {
      const watch = compared[at] as Watch;
      if (this.#uncompared.delete(watch) && revision !== watch.revision) watch.onChange();
    });
  }

  /** For when some changes are unknown. */
  compareAll(): void {
    this.#compareAtMs = this.#link.clock.nowMs() + compareEveryMs;
    for (const watches of this.#byHash.values()) for (const watch of watches) this.#uncompared.add(watch);
  }
}

/** The column `changed` of a commit. This is a stored format. */
export function hashesOf(kind: number, actors: readonly { readonly id: string }[]): Buffer {
  const hashes = Buffer.allocUnsafe(4 * actors.length);
  for (const [at, { id }] of actors.entries()) hashes.writeUInt32BE(hashOf(kind, id), 4 * at);
  return hashes;
}

/** What the routines add to `changed` when a key with this prefix comes or goes. The prefix 0xff stands for any range. */
export function indexTopicOf(kind: number, identity: string, prefix: string): number {
  const name = Buffer.from(`\0\0\0\0${identity}${prefix}`, 'latin1');
  name.writeInt32BE(kind);
  return digest('sha256', name, 'buffer').readUInt32BE();
}

function hashOf(kind: number, id: string): number {
  return crc32(`${kind} ${id}`);
}
