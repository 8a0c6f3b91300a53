/** Adds a node to a cluster under load, rebalances its store, and measures the load before and meanwhile. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '@quorate/cluster';
import { CodedError, systemClock } from '@quorate/core';
import type { Kv } from '@quorate/services';
import { LatencyHistogram } from '../../measurement/histogram.ts';
import { failedMs } from '../../measurement/latencies.ts';
import type { Meter } from '../../measurement/load/workload.ts';
import type { MigrationRecord } from '../../measurement/result.ts';
import { countCopies } from '../../measurement/shard-copies.ts';
import { type Migration, unhurried } from '../kind.ts';
import { ShardWatch } from './shard-watch.ts';

const newNode = 'new';
/** For the join, and again for the move. */
const deadline = { timeoutMs: 300_000 };

export class Rebalancing implements Migration {
  readonly #cluster: Cluster;
  readonly #kv: Kv;
  readonly #watch: ShardWatch;
  readonly #calm = new LatencyHistogram();
  readonly #moving = new LatencyHistogram();
  #beganMs = Number.POSITIVE_INFINITY;
  #orderedMs = Number.POSITIVE_INFINITY;
  #doneMs = Number.POSITIVE_INFINITY;
  #failure: string | undefined;

  constructor(cluster: Cluster, kv: Kv) {
    this.#cluster = cluster;
    this.#kv = kv;
    this.#watch = new ShardWatch(kv, () => systemClock.nowMs() - this.#beganMs);
  }

  metering(meter: Meter): Meter {
    return {
      record: (outcome, startedMs, endedMs, isRead, sentMs) => {
        meter.record(outcome, startedMs, endedMs, isRead, sentMs);
        if (endedMs < this.#beganMs || startedMs > this.#doneMs) return;
        const latencyMs = outcome === 'ok' ? endedMs - startedMs : failedMs;
        (endedMs < this.#orderedMs ? this.#calm : this.#moving).record(latencyMs);
      },
    };
  }

  async run(calmMs: number, onMoved?: (group: string) => void): Promise<void> {
    const watch = this.#watch;
    const done = new AbortController();
    this.#beganMs = systemClock.nowMs();
    await watch.look(unhurried);
    await Promise.all([
      watch.lookUntil(done.signal, () => {
        const moved = watch.placements.at(-1)?.find(({ members }) => members.includes(newNode));
        if (moved !== undefined) onMoved?.(moved.group);
      }),
      sleep(calmMs)
        .then(() => this.#move())
        .finally(() => done.abort()),
    ]);
    if (this.#failure === undefined) await watch.look(unhurried);
  }

  async #move(): Promise<void> {
    this.#orderedMs = systemClock.nowMs();
    try {
      await this.#cluster.reconfigure({ members: [...this.#cluster.status().members, newNode] }, deadline);
      await this.#kv.rebalance(deadline);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#failure = `${error.code}: ${error.message}`;
    }
    this.#doneMs = systemClock.nowMs();
  }

  async conclude(): Promise<MigrationRecord> {
    if (this.#failure === undefined) await this.#watch.look(unhurried);
    return {
      newNode,
      atMs: this.#orderedMs - this.#beganMs,
      tookMs: this.#doneMs - this.#orderedMs,
      copies: countCopies(this.#watch.placements, newNode),
      calmLatencyMs: this.#calm.summary(),
      movingLatencyMs: this.#moving.summary(),
      samples: this.#watch.samples,
      ...(this.#failure === undefined ? {} : { failure: this.#failure }),
    };
  }
}
