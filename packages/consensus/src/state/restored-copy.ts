/** Restores a snapshot into a second instance of the state machine while the snapshot is being read, and compares the two. */
import { isDeepStrictEqual } from 'node:util';
import { CodedError, encodeValue, hasCode, messageOf } from '@quorate/core';
import { decodeSavedValue } from './saved-value.ts';
import { bodyOf } from './state-bytes.ts';
import type { TimeSlices } from './time-slices.ts';
import type { TriedState } from './tried-state.ts';

export interface RestoredCopyParts {
  /** A blank state, which receives the snapshot. */
  readonly copy: TriedState;
  /** Whether the machine gave a stream, and not a value. */
  readonly asBytes: boolean;
  /** Whether `null` is a plausible snapshot. After commands it usually means that `snapshot` is not implemented yet. */
  readonly allowsNull: boolean;
  readonly slices: TimeSlices;
}

/** The `code` of a warning about a failed trial. */
export const failedTrialCode = 'SNAPSHOT_TRIAL_FAILED';

const encodedNull = encodeValue(null);

/**
 * Passes the chunks on, so the reader sets the pace and a stream is never in memory as a whole.
 * @throws CodedError ERR_MODULE_INVALID after the last chunk, if the copy does not match
 */
export async function* restoringInto(
  { copy, asBytes, allowsNull, slices }: RestoredCopyParts,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const feed = new Feed();
  const restored = copy.restore(feed).finally(() => feed.close());
  // It is awaited below, unless the reader gives up first.
  restored.catch(() => undefined);
  const kept: Uint8Array[] = [];
  try {
    for await (const chunk of chunks) {
      if (!asBytes) kept.push(chunk);
      // A stream is copied, because `restore` may change the bytes that it gets.
      await feed.give(asBytes ? new Uint8Array(chunk) : chunk);
      yield chunk;
      await slices.pause();
    }
  } finally {
    feed.close();
  }
  const saved = asBytes ? undefined : await bodyOf(kept);
  if (saved !== undefined && !allowsNull && Buffer.compare(saved, encodedNull) === 0)
    throw trialFailed('snapshot() returned null although commands were applied (return {} for no state)');
  await restored.catch((error: unknown) => {
    const isOtherDigest = hasCode(error, 'ERR_STATE_DIVERGED');
    throw trialFailed(isOtherDigest ? differs('digest') : messageOf(error), error);
  });
  // Streams are not compared, because equal states may be split into different parts.
  if (saved === undefined) return;
  await slices.pause();
  const again = await bodyOf(copy.snapshot());
  if (Buffer.compare(again, saved) === 0) return;
  // The order of an object's keys may differ.
  await slices.pause();
  if (!isDeepStrictEqual(decodeSavedValue(again), decodeSavedValue(saved)))
    throw trialFailed(differs('snapshot'));
}

function differs(method: 'digest' | 'snapshot'): string {
  return `after restore(), ${method}() returns a different value than before`;
}

/** The error for a snapshot that does not bring the state back. */
export function trialFailed(why: string, cause?: unknown): CodedError {
  return new CodedError(
    'ERR_MODULE_INVALID',
    `a snapshot failed its trial on a second instance of the state machine: ${why}. snapshot() and restore() must ` +
      'carry the whole state. The log is kept, and grows until they are fixed',
    { method: 'restore', code: failedTrialCode },
    cause === undefined ? {} : { cause },
  );
}

export function isFailedTrial(error: unknown): boolean {
  return error instanceof CodedError && error.details['code'] === failedTrialCode;
}

/** Hands chunks to a reader, one at a time. */
class Feed implements AsyncIterable<Uint8Array> {
  #chunk: Uint8Array | undefined;
  #isClosed = false;
  /** Wakes whichever side waits. The two never wait at the same time. */
  #wake: () => void = () => undefined;

  /** Resolves when the reader has taken the chunk, or has finished. */
  async give(chunk: Uint8Array): Promise<void> {
    this.#chunk = chunk;
    this.#wake();
    while (this.#chunk !== undefined && !this.#isClosed) await this.#changed();
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    for (;;) {
      while (this.#chunk === undefined && !this.#isClosed) await this.#changed();
      const chunk = this.#chunk;
      if (chunk === undefined) return;
      this.#chunk = undefined;
      this.#wake();
      yield chunk;
    }
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}
