/**
 * Reads the metrics that etcd serves on its client port. Before version 3.6 it tells its quota only there, and versions
 * 3.6.0 to 3.6.11 tell their sizes only there to a role other than root.
 */
import type { IncomingMessage } from 'node:http';
import { systemClock } from '@quorate/core';
import type { EtcdOptions } from '../etcd-options.ts';
import type { Space } from '../store.ts';
import { readTlsFile } from '../store-credentials.ts';

/** The quota changes only when etcd restarts. */
const readEveryMs = 30_000;
const answerMs = 2_000;
const metricsBytesMax = 4 * 2 ** 20;

export class PublishedMetrics {
  readonly #tls: EtcdOptions['tls'];
  #bytes = Promise.resolve(0);
  #readAtMs = Number.NEGATIVE_INFINITY;
  readonly #readings = new Set<AbortController>();

  constructor(tls: EtcdOptions['tls']) {
    this.#tls = tls;
  }

  /** Resolves with the last known value if the metrics cannot be read, or else with 0. */
  quotaBytesAt(endpoint: string): Promise<number> {
    const nowMs = systemClock.nowMs();
    if (nowMs >= this.#readAtMs) {
      const known = this.#bytes;
      this.#readAtMs = nowMs + readEveryMs;
      this.#bytes = this.#read(endpoint).then(
        (text) => metricIn(text, 'etcd_server_quota_backend_bytes'),
        () => known,
      );
    }
    return this.#bytes;
  }

  /** Undefined if the metrics cannot be read, or lack the sizes. */
  async sizesAt(endpoint: string): Promise<Pick<Space, 'sizeBytes' | 'usedBytes'> | undefined> {
    const text = await this.#read(endpoint).catch(() => '');
    const sizeBytes = metricIn(text, 'etcd_mvcc_db_total_size_in_bytes');
    const usedBytes = metricIn(text, 'etcd_mvcc_db_total_size_in_use_in_bytes');
    return sizeBytes > 0 && usedBytes > 0 ? { sizeBytes, usedBytes } : undefined;
  }

  close(): void {
    this.#readAtMs = Number.POSITIVE_INFINITY;
    for (const reading of this.#readings) reading.abort();
  }

  async #read(endpoint: string): Promise<string> {
    const [ca, key, cert] = (['ca', 'key', 'cert'] as const).map(
      (file) => readTlsFile(this.#tls, file) ?? undefined,
    );
    const reading = new AbortController();
    this.#readings.add(reading);
    const deadline = systemClock.after(answerMs, () => reading.abort());
    try {
      // A static import would take heap in every node, including those that do not use etcd.
      const { get } = await (endpoint.startsWith('https:') ? import('node:https') : import('node:http'));
      const options = { ca, key, cert, agent: false, signal: reading.signal };
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        get(`${endpoint}/metrics`, options, resolve).on('error', reject),
      );
      let text = '';
      for await (const chunk of response) {
        text += chunk;
        if (text.length > metricsBytesMax) return '';
      }
      return text;
    } finally {
      deadline.cancel();
      this.#readings.delete(reading);
    }
  }
}

/** 0 if it is missing. */
function metricIn(text: string, name: string): number {
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1]) || 0;
}
