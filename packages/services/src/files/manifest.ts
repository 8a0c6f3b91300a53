/** What the cluster keeps of a file beside its blocks. Its keys and its encoding are a stored format. */
import { createHash } from 'node:crypto';
import { type Clock, CodedError } from '@quorate/core';
import { fromStored, type StoredValue, toStored } from '../format/value.ts';

export interface Block {
  /** The SHA-256 of its bytes, in hexadecimal. */
  readonly name: string;
  readonly size: number;
}

export interface Manifest {
  readonly size: number;
  readonly mtimeMs: number;
  /** 0 for a small file, whose only block is in the replicated state. */
  readonly replicas: number;
  /** For each block the 32 bytes of its name, then its size in 4 bytes, big-endian. */
  readonly blocks: Uint8Array;
}

export const keyPrefix = {
  /** With the path; the value is the manifest. */
  file: 'file:',
  /**
   * With the lease of an open reader; the value is a manifest of the blocks that it needs. A long upload pins its blocks
   * in the same way, with `<lease>/<mark>` for those that it has stored under that mark.
   */
  reader: 'reader:',
  /** With the lease of open uploads. The revision of this key is their mark. */
  upload: 'upload:',
} as const;

/** So that a manifest is a value of less than 1 MiB. */
export const blocksMax = 25_000;

/** No release writes a larger small file. */
export const smallFileBytesMax = 2 ** 16;

const nameBytes = 32;
const rowBytes = nameBytes + 4;
const hashedAtOnceBytes = 2 ** 19;

/** Lets the thread do other work between the parts of a large block. */
export async function blockNameOf(bytes: Uint8Array, clock: Clock): Promise<string> {
  const hash = createHash('sha256');
  for (let at = 0; at < bytes.length; at += hashedAtOnceBytes) {
    if (at > 0) await new Promise<void>((resolve) => clock.defer(resolve));
    hash.update(bytes.subarray(at, at + hashedAtOnceBytes));
  }
  return hash.digest('hex');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkBlockCount(count: number): void {
  if (count <= blocksMax) return;
  const allowed = `at most ${blocksMax} blocks`;
  throw new CodedError(
    'ERR_OPTION_INVALID',
    `the file is too large; allowed: ${allowed}. Increase blockBytes`,
    {
      option: 'data',
      allowed,
    },
  );
}

/** @throws CodedError ERR_OPTION_INVALID */
export function manifestOf(blocks: readonly Block[], replicas: number, mtimeMs: number): Manifest {
  checkBlockCount(blocks.length);
  const rows = Buffer.alloc(blocks.length * rowBytes);
  for (const [at, { name, size }] of blocks.entries()) {
    rows.write(name, at * rowBytes, 'hex');
    rows.writeUInt32BE(size, at * rowBytes + nameBytes);
  }
  return { size: sizeOfBlocks(blocks), mtimeMs, replicas, blocks: rows };
}

export function sizeOfBlocks(blocks: readonly Block[]): number {
  return blocks.reduce((sum, { size }) => sum + size, 0);
}

export function isSmallFile({ replicas }: Manifest): boolean {
  return replicas === 0;
}

export function blocksOf({ blocks }: Manifest): Block[] {
  const rows = Buffer.from(blocks.buffer, blocks.byteOffset, blocks.length);
  return Array.from({ length: rows.length / rowBytes }, (_, at) => ({
    name: rows.toString('hex', at * rowBytes, at * rowBytes + nameBytes),
    size: rows.readUInt32BE(at * rowBytes + nameBytes),
  }));
}

export function encodeManifest({ size, mtimeMs, replicas, blocks }: Manifest): StoredValue {
  // Not as a Buffer, which earlier releases cannot decode.
  const rows = new Uint8Array(blocks.buffer, blocks.byteOffset, blocks.length);
  return toStored([size, mtimeMs, replicas, rows]);
}

export function decodeManifest(stored: StoredValue): Manifest {
  const [size, mtimeMs, replicas, blocks] = fromStored<[number, number, number, Uint8Array]>(stored);
  return { size, mtimeMs, replicas, blocks };
}
