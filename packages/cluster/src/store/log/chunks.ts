/** Stores the bytes of a snapshot as chunks that fit into a request, and reads them back. */
import { createHash } from 'node:crypto';
import { chunkKey, chunksOf, type Keys } from '@quorate/storage/stores/keys';
import type { Operation, StoreRequests } from '@quorate/storage/stores/store';
import { chunkBytes, type SnapshotInfo } from '../format/values.ts';
import { Spool } from './spool.ts';

/** Holds one chunk in memory at a time. @param write is called for each chunk, after the previous call has resolved */
export async function writeChunks(
  keys: Keys,
  claim: number,
  parts: AsyncIterable<Uint8Array>,
  write: (put: Operation) => Promise<unknown>,
): Promise<Omit<SnapshotInfo, 'place'>> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const value of inChunks(parts)) {
    await write({ put: chunkKey(keys, claim, sizeBytes / chunkBytes), value });
    hash.update(value);
    sizeBytes += value.byteLength;
  }
  return { claim, sizeBytes, sha256: hash.digest('hex') };
}

async function* inChunks(parts: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let pieces: Uint8Array[] = [];
  let room = chunkBytes;
  for await (let part of parts) {
    while (part.byteLength >= room) {
      yield Buffer.concat([...pieces, part.subarray(0, room)]);
      [part, pieces, room] = [part.subarray(room), [], chunkBytes];
    }
    // A state machine may reuse its buffer for the next part.
    pieces.push(Buffer.from(part));
    room -= part.byteLength;
  }
  if (room < chunkBytes) yield Buffer.concat(pieces);
}

/**
 * Reads and verifies the whole snapshot first, so that damaged bytes never reach a state machine.
 * @returns bytes that can be read once, and are released meanwhile; undefined if a chunk is missing or changed
 */
export async function readChunks(
  store: StoreRequests,
  keys: Keys,
  info: SnapshotInfo,
  spool: Spool = new Spool(),
): Promise<AsyncIterable<Uint8Array> | undefined> {
  spool.clear();
  return (await isIntact(store, keys, info, spool)) ? spool.drained() : undefined;
}

/** Whether no chunk is missing or changed. Without a spool it keeps none of them. */
export async function isIntact(
  store: StoreRequests,
  keys: Keys,
  { claim, sha256 }: SnapshotInfo,
  spool?: Spool,
): Promise<boolean> {
  const hash = createHash('sha256');
  for await (const { value } of store.scan(chunksOf(keys, claim), { pageKeys: 4, isBulk: true })) {
    hash.update(value);
    const adding = spool?.add(value);
    if (adding !== undefined) await adding;
  }
  return hash.digest('hex') === sha256;
}
