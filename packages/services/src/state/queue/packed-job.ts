/**
 * The compact form in which most jobs are kept in memory. It is never stored. In V8 a `Uint8Array` costs about 200 bytes
 * and a date 24, so a job's numbers and a short encoded value share one Latin-1 string.
 */
import type { StoredValue } from '../../format/value.ts';
import { isRemnantCode, noProgress, type QueuedJob, stateCodeOf, stateOfCode } from './queued-job.ts';

export interface PackedJob extends Pick<QueuedJob, 'id' | 'hash' | 'terms'> {
  readonly text: string;
  /** Undefined if it is part of `text`. */
  readonly value: StoredValue | undefined;
  readonly trace?: string;
}

const offsets = { enqueuedAtMs: 0, atMs: 8, state: 16, attempts: 17, value: 21 };
/** The bytes of an array are outside the heap, so a longer value would need more heap as a string. */
const valueBytesMax = 192;
const scratch = Buffer.alloc(offsets.value + valueBytesMax);

/** Returns the job itself if it is about to change, or has fields that the compact form lacks. */
export function pack(job: QueuedJob): QueuedJob | PackedJob {
  const { id, hash, terms, state, value, trace } = job;
  if (state === 'running' || job.failure !== null || job.failures + job.losses + job.progress.length > 0)
    return job;
  scratch.writeDoubleLE(job.enqueuedAtMs, offsets.enqueuedAtMs);
  scratch.writeDoubleLE(job.atMs, offsets.atMs);
  scratch.writeUInt8(stateCodeOf(job), offsets.state);
  scratch.writeUInt32LE(job.attempts, offsets.attempts);
  const isInText = value instanceof Uint8Array && value.length <= valueBytesMax;
  if (isInText) scratch.set(value, offsets.value);
  const text = scratch.toString('latin1', 0, offsets.value + (isInText ? value.length : 0));
  const packed = { id, hash, terms, text, value: isInText ? undefined : value };
  return trace === undefined ? packed : { ...packed, trace };
}

export function unpack(number: number, job: QueuedJob | PackedJob): QueuedJob {
  if (!('text' in job)) return job;
  const end = scratch.write(job.text, 'latin1');
  const code = scratch.readUInt8(offsets.state);
  return {
    number,
    id: job.id,
    hash: job.hash,
    terms: job.terms,
    state: stateOfCode(code),
    isRemnant: isRemnantCode(code),
    value: job.value === undefined ? new Uint8Array(scratch.subarray(offsets.value, end)) : job.value,
    enqueuedAtMs: scratch.readDoubleLE(offsets.enqueuedAtMs),
    atMs: scratch.readDoubleLE(offsets.atMs),
    attempts: scratch.readUInt32LE(offsets.attempts),
    failures: 0,
    losses: 0,
    progress: noProgress,
    failure: null,
    trace: job.trace,
  };
}

export function* unpackAll(
  jobs: Iterable<readonly [number, QueuedJob | PackedJob]>,
): Generator<readonly [number, QueuedJob]> {
  for (const { 0: number, 1: job } of jobs) yield [number, unpack(number, job)];
}
