/**
 * How the store grows with its keys of 100 bytes: the time for each key, and the longest time for which the thread was held.
 * `list` reads from a cluster, as an app does. The others run one replica's state in this thread, with snapshots on a real
 * disk. After a build:
 * `npx tsx packages/bench/scripts/measure-scale.ts`.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';
import { encodeValue } from '@quorate/core';
import { Kv } from '@quorate/services';
import { nodeFileSystem, SnapshotStore } from '@quorate/storage';
import { pagesOf } from '../../services/src/client/pages.ts';
import { commandKind, type EntryRow, type Page } from '../../services/src/message.ts';
import { defaultHistoryLimits } from '../../services/src/state/history.ts';
import { ServicesState } from '../../services/src/state/services-state.ts';

const sizes = [100_000, 1_000_000];
const rounds = 5;
const stepBytes = 256 * 1024;
const directory = mkdtempSync(join(tmpdir(), 'quorate-scale-'));
const snapshots = await SnapshotStore.open({
  fileSystem: nodeFileSystem(),
  directory: join(directory, 'snapshots'),
});
const position = { group: 0, epoch: 1, index: 1, reign: 1 };
let state: ServicesState;
let kv: Kv;

/** In an order that is far from that of the keys. */
function entryAt(at: number, keys: number): [key: string, value: string] {
  const key = `key/${10 ** 7 + ((at * 7_919) % keys)}`;
  return [key, Buffer.alloc(100, key).toString()];
}

function fill(keys: number): void {
  const context = { leaseTimeMs: 0, notify: () => undefined };
  state = new ServicesState(defaultHistoryLimits);
  for (let at = 0; at < keys; at++) state.apply([commandKind.put, ...entryAt(at, keys)], context);
}

async function list(keys: number): Promise<void> {
  let listed = 0;
  for await (const _ of kv.list('')) listed += 1;
  assert.equal(listed, keys);
}

/** The replica's part of a list. */
async function pages(keys: number): Promise<void> {
  let listed = 0;
  for await (const page of pagesOf((after) =>
    setImmediate(state.query(['list', '', after]) as Page<EntryRow>),
  )) {
    encodeValue(page);
    listed += page.rows.length;
  }
  assert.equal(listed, keys);
}

async function snapshot(): Promise<void> {
  position.index += 1;
  const writer = await snapshots.create(position);
  for await (const chunk of state.snapshot()) await writer.append(chunk);
  await writer.commit();
}

async function recover(keys: number): Promise<void> {
  const reader = await snapshots.reader(position);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let offset = 0; offset < reader.sizeBytes; offset += stepBytes)
      yield await reader.read(offset, stepBytes);
  }
  state = new ServicesState(defaultHistoryLimits);
  await state.restore(chunks());
  await reader.close();
  assert.equal(state.revision, keys);
}

async function measure(work: (keys: number) => Promise<void>, keys: number): Promise<object> {
  const stalls = monitorEventLoopDelay({ resolution: 1 });
  const timesMs: number[] = [];
  stalls.enable();
  for (let round = 0; round < rounds; round++) {
    // The monitor measures from one of its timers to the next.
    await setTimeout(5);
    const beganMs = performance.now();
    await work(keys);
    timesMs.push(performance.now() - beganMs);
    await snapshots.prune(position);
  }
  stalls.disable();
  const medianMs = timesMs.sort((one, other) => one - other)[rounds >> 1] as number;
  return {
    work: work.name,
    keys,
    'µs per key': Number(((1_000 * medianMs) / keys).toFixed(2)),
    'longest stall ms': Math.round(stalls.max / 1e6),
  };
}

try {
  for (const keys of sizes) {
    await using cluster = await Cluster.start({ storage: { directory: join(directory, `cluster-${keys}`) } });
    kv = await Kv.open(cluster);
    for (let from = 0; from < keys; from += 1_000)
      await Promise.all(
        Array.from({ length: 1_000 }, (_, at) => kv.put(...entryAt(from + at, keys), { timeoutMs: 60_000 })),
      );
    console.table([await measure(list, keys)]);
  }
  for (const keys of sizes) {
    fill(keys);
    console.table([await measure(pages, keys), await measure(snapshot, keys), await measure(recover, keys)]);
  }
} finally {
  rmSync(directory, { recursive: true });
}
