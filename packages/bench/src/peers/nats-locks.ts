/**
 * Locks on JetStream, which has none of its own. A lock is a key: who sets it at the revision at which it was free holds
 * it, and the new revision is the token. One standing watch tells all waiters of a release. There is no queue and no lease.
 *
 * The `create()` of `nats` would be unfair to JetStream: it takes three requests for a key that was used before. As with
 * `Locks`, a free lock costs one write to acquire and one to release.
 */
import { EventEmitter, once } from 'node:events';
import { CodedError, hasCode, systemClock } from '@quorate/core';
import { unhurried } from '../workloads/kind.ts';
import type { LockService } from '../workloads/lock.ts';
import { type Bucket, throwCoded } from './nats-bucket.ts';

const held = 'held';
const free = '';

/** The watch ends with the connection of the bucket. */
export async function natsLocks(bucket: Bucket): Promise<LockService> {
  // A write that was given up at the caller's deadline could still take the lock, and nobody would release it.
  const kv = await bucket(unhurried);
  const set = (name: string, value: string, previousSeq: number): Promise<number> =>
    kv.put(name, value, { previousSeq }).catch(throwCoded);
  const neverLost = new AbortController().signal;
  const releases = new Releases();
  const watch = await kv.watch().catch(throwCoded);
  void (async () => {
    for await (const { key, value, revision } of watch) releases.note(key, revision, value.length === 0);
    // Without the watch waiters reach their deadlines, and the row counts those errors.
  })().catch(() => {});

  return {
    async acquire(name, { timeoutMs }) {
      const deadlineMs = systemClock.nowMs() + timeoutMs;
      for (let tried = -1; ; ) {
        tried = await releases.after(name, tried, deadlineMs);
        try {
          const token = await set(name, held, tried);
          const release = async (): Promise<void> => releases.note(name, await set(name, free, token), true);
          return { token, signal: neverLost, release };
        } catch (error) {
          if (!hasCode(error, 'ERR_CONFLICT')) throw error;
        }
      }
    },
  };
}

/** The revisions at which locks are thought to be free. Only the server decides who gets one. */
class Releases {
  readonly #latest = new Map<string, { readonly revision: number; readonly isFree: boolean }>();
  readonly #events = new EventEmitter().setMaxListeners(0);

  note(name: string, revision: number, isFree: boolean): void {
    if (revision <= (this.#latest.get(name)?.revision ?? 0)) return;
    this.#latest.set(name, { revision, isFree });
    if (isFree) this.#events.emit(name);
  }

  /** Waits until the lock is free at a revision after `tried`. @throws CodedError `ERR_LOCK_HELD` at the deadline */
  async after(name: string, tried: number, deadlineMs: number): Promise<number> {
    for (;;) {
      const leftMs = Math.ceil(deadlineMs - systemClock.nowMs());
      if (leftMs <= 0) throw new CodedError('ERR_LOCK_HELD', `${name} was still held at the deadline`);
      const { revision, isFree } = this.#latest.get(name) ?? { revision: 0, isFree: true };
      if (isFree && revision > tried) return revision;
      await once(this.#events, name, { signal: AbortSignal.timeout(leftMs) }).catch(() => {});
    }
  }
}
