/** Looks at the shards of a store again and again: where they are, and how many keys each node holds. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { CodedError } from '@quorate/core';
import type { Kv } from '@quorate/services';
import type { KeysSample } from '../../measurement/result.ts';

const pauseMs = 100;
/** A shard without a leader holds up a look no longer than this. */
const lookMsMax = 1_000;

export class ShardWatch {
  /** Each differs from the one before. */
  readonly placements: { readonly group: string; readonly members: readonly string[] }[][] = [];
  readonly samples: KeysSample[] = [];
  readonly #kv: Pick<Kv, 'shards'>;
  readonly #elapsedMs: () => number;
  /** By shard. One that does not answer keeps its last count. */
  readonly #keys: number[] = [];

  constructor(kv: Pick<Kv, 'shards'>, elapsedMs: () => number) {
    this.#kv = kv;
    this.#elapsedMs = elapsedMs;
  }

  async look(options: { readonly timeoutMs: number }): Promise<void> {
    const shards = await this.#kv.shards(options);
    const keysByNode: Record<string, number> = {};
    for (const { shard, members, keys = this.#keys[shard] ?? 0 } of shards) {
      this.#keys[shard] = keys;
      for (const node of members) keysByNode[node] = (keysByNode[node] ?? 0) + keys;
    }
    this.samples.push({ atMs: this.#elapsedMs(), keysByNode });
    const placement = shards.map(({ group, members }) => ({ group, members }));
    if (!isDeepStrictEqual(placement, this.placements.at(-1))) this.placements.push(placement);
  }

  /** A look that a fault spoils is left out. */
  async lookUntil(signal: AbortSignal, onLook: () => void): Promise<void> {
    while (!signal.aborted) {
      await sleep(pauseMs);
      await this.look({ timeoutMs: lookMsMax }).then(onLook, (error: unknown) => {
        if (!(error instanceof CodedError)) throw error;
      });
    }
  }
}
