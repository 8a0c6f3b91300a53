/**
 * The format of the batches that the threads of the limit exchange: a header and the commands, in one buffer.
 *
 * The client encodes a batch once, and every replica writes the same bytes to its disk. The header has three 32-bit
 * little-endian numbers: that of the batch, from 1; that of the last batch that is known to be committed; and how many
 * commands follow.
 */
import { Packr, Unpackr } from 'msgpackr';

const headerBytes = 12;

/** `opaque`: replicas only count the commands. `decoded`: they unpack them with msgpackr, and apply each. */
export type LimitMode = 'opaque' | 'decoded';

export const limitModes: readonly LimitMode[] = ['opaque', 'decoded'];

export interface BatchHeader {
  readonly number: number;
  readonly committed: number;
  readonly count: number;
}

// The same settings as on Quorate's own wire, so that the rows can be compared with its runs.
const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

export function readHeader(batch: Buffer): BatchHeader {
  return { number: batch.readUInt32LE(0), committed: batch.readUInt32LE(4), count: batch.readUInt32LE(8) };
}

/** A buffer with memory of its own, so that it can be transferred to another thread. */
function ownedBuffer(bytes: number): Buffer {
  return Buffer.from(new ArrayBuffer(bytes));
}

function writeHeader(batch: Buffer, header: BatchHeader): void {
  batch.writeUInt32LE(header.number, 0);
  batch.writeUInt32LE(header.committed, 4);
  batch.writeUInt32LE(header.count, 8);
}

/** The texts of the commands, each with its length in front. */
export function encodeOpaque(number: number, commands: readonly string[]): Buffer {
  let bytes = headerBytes;
  for (const command of commands) bytes += 4 + command.length;
  const batch = ownedBuffer(bytes);
  writeHeader(batch, { number, committed: 0, count: commands.length });
  let at = headerBytes;
  for (const command of commands) {
    at = batch.writeUInt32LE(command.length, at);
    at += batch.write(command, at, 'latin1');
  }
  return batch;
}

/** The commands as one MessagePack array. */
export function encodeDecodable(number: number, commands: readonly string[]): Buffer {
  return packBehindHeader({ number, committed: 0, count: commands.length }, commands);
}

export function decodeCommands(batch: Buffer): readonly string[] {
  return unpackr.unpack(batch.subarray(headerBytes)) as readonly string[];
}

/** The reply to a batch: its number and count, and in decoded mode the results of its commands. */
export function encodeReply(number: number, count: number, results: readonly number[] | undefined): Buffer {
  const header = { number, committed: number, count };
  if (results !== undefined) return packBehindHeader(header, results);
  const reply = ownedBuffer(headerBytes);
  writeHeader(reply, header);
  return reply;
}

/** Undefined where the reply carries no results. */
export function decodeResults(reply: Buffer): readonly number[] | undefined {
  if (reply.byteLength === headerBytes) return undefined;
  return unpackr.unpack(reply.subarray(headerBytes)) as readonly number[];
}

/** Copies what `pack` returns: it lies in memory that other messages share, which must not be transferred. */
function packBehindHeader(header: BatchHeader, body: unknown): Buffer {
  const packed = packr.pack(body);
  const batch = ownedBuffer(headerBytes + packed.byteLength);
  writeHeader(batch, header);
  batch.set(packed, headerBytes);
  return batch;
}
