/**
 * Locks on JetStream, which has none of its own. Each turn at a lock is a key `name.turn`: who creates it holds the lock,
 * with the key's revision as token, and empties it to release. One standing watch tells all waiters that the next turn
 * may be created. There is no queue and no lease. As with `Locks`, a free lock costs one write to acquire and one to release.
 *
 * One key for each lock would need updates at a revision, of which several can succeed at once up to version 2.9.20
 * (nats-server #4320). Creating a key is safe there.
 */
import { EventEmitter, once } from 'node:events';
import { CodedError, hasCode, systemClock } from '@quorate/core';
import { unhurried } from '../../workloads/kind.ts';
import type { LockService } from '../../workloads/lock.ts';
import { type Bucket, throwCoded } from './nats-bucket.ts';

/** The watch ends with the connection of the bucket. */
export async function natsLocks(bucket: Bucket): Promise<LockService> {
  // A write that was given up at the caller's deadline could still take the lock, and nobody would release it.
  const kv = await bucket(unhurried);
  const neverLost = new AbortController().signal;
  const turns = new Turns();
  const watch = await kv.watch().catch(throwCoded);
  const follow = async (): Promise<void> => {
    for await (const { key, value } of watch) if (value.length === 0) turns.released(key);
  };
  // Without the watch waiters reach their deadlines, and the row counts those errors.
  follow().catch(() => {});

  return {
    async acquire(name, { timeoutMs }) {
      const deadlineMs = systemClock.nowMs() + timeoutMs;
      for (let turn = -1; ; ) {
        turn = await turns.after(name, turn, deadlineMs);
        const key = `${name}.${turn}`;
        try {
          const token = await kv.put(key, 'held', { previousSeq: 0 }).catch(throwCoded);
          const release = async (): Promise<void> => void (await kv.put(key, '').catch(throwCoded));
          return { token, signal: neverLost, release };
        } catch (error) {
          if (!hasCode(error, 'ERR_CONFLICT')) throw error;
        }
      }
    },
  };
}

/** For each lock, the turn after the last one that was released. Only the server decides who gets it. */
class Turns {
  readonly #next = new Map<string, number>();
  readonly #releases = new EventEmitter().setMaxListeners(0);

  released(key: string): void {
    const dot = key.lastIndexOf('.');
    const name = key.slice(0, dot);
    this.#next.set(name, Number(key.slice(dot + 1)) + 1);
    this.#releases.emit(name);
  }

  /** Waits for a turn after `tried`. @throws CodedError `ERR_LOCK_HELD` at the deadline */
  async after(name: string, tried: number, deadlineMs: number): Promise<number> {
    for (;;) {
      const leftMs = Math.ceil(deadlineMs - systemClock.nowMs());
      if (leftMs <= 0) throw new CodedError('ERR_LOCK_HELD', `${name} was still held at the deadline`);
      const turn = this.#next.get(name) ?? 0;
      if (turn > tried) return turn;
      await once(this.#releases, name, { signal: AbortSignal.timeout(leftMs) }).catch(() => {});
    }
  }
}
