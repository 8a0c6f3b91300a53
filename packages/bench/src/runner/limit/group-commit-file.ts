/**
 * A file with group commit: all that is appended during one `fdatasync` becomes durable with the next.
 *
 * The file has its full size from the start, so that an `fdatasync` has no metadata to write. At its end, writing
 * goes on at the front. Nobody reads the file: the limit has no recovery.
 */
import { closeSync, fdatasync, fsyncSync, openSync, writeSync, writev } from 'node:fs';
import { invariant } from '@quorate/core';

const preallocatedBytesMin = 64 * 2 ** 20;

/** Where a replica of the limit stores its batches. */
export interface BatchStore {
  /** The bytes must not change until they are durable. */
  append(batch: Uint8Array): void;
}

/** For rows without a disk: stores nothing, and reports every batch as durable at once. */
export function memoryStore(onDurable: (batches: number) => void): BatchStore {
  return { append: () => onDurable(1) };
}

/**
 * @param options.groupBytesMax the most bytes that can be queued at once
 * @param options.onDurable called with the number of batches that became durable, in the order of appending
 * @param options.onError called once when the disk fails; nothing becomes durable after it
 */
export function groupCommitFile(options: {
  readonly path: string;
  readonly groupBytesMax: number;
  readonly onDurable: (batches: number) => void;
  readonly onError: (error: Error) => void;
}): BatchStore {
  const { path, groupBytesMax, onDurable, onError } = options;
  const preallocatedBytes = Math.max(preallocatedBytesMin, 2 * groupBytesMax);
  const descriptor = preallocate(path, preallocatedBytes);
  let queued: Uint8Array[] = [];
  let isWriting = false;
  let position = 0;

  const commitQueued = (): void => {
    isWriting = true;
    const group = queued;
    queued = [];
    const bytes = group.reduce((sum, batch) => sum + batch.byteLength, 0);
    invariant(bytes <= preallocatedBytes, 'one group of batches fits the preallocated file');
    if (position + bytes > preallocatedBytes) position = 0;
    writev(descriptor, group, position, (writeError, written) => {
      if (writeError !== null) return onError(writeError);
      if (written !== bytes) return onError(new Error(`wrote ${written} of ${bytes} bytes`));
      fdatasync(descriptor, (syncError) => {
        if (syncError !== null) return onError(syncError);
        isWriting = false;
        if (queued.length > 0) commitQueued();
        onDurable(group.length);
      });
    });
    position += bytes;
  };

  return {
    append(batch) {
      queued.push(batch);
      if (!isWriting) commitQueued();
    },
  };
}

function preallocate(path: string, bytes: number): number {
  const descriptor = openSync(path, 'w');
  try {
    const zeroes = new Uint8Array(1024 * 1024);
    for (let at = 0; at < bytes; at += zeroes.byteLength) {
      writeSync(descriptor, zeroes, 0, zeroes.byteLength, at);
    }
    fsyncSync(descriptor);
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}
