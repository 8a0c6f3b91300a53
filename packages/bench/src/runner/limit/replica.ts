/**
 * What the nodes of the limit do with a batch: the leader sends it to the followers, all of them write it, and when a
 * quorum has done so, it is applied and the client has its reply.
 *
 * No protocol can do without these steps. There are no terms, no log matching and no elections: batches arrive in
 * order, none is lost, and the leader is always the same.
 */
import { invariant } from '@quorate/core';
import { registerOf } from '../../measurement/load/register-command.ts';
import { type BatchHeader, decodeCommands, encodeReply, type LimitMode, readHeader } from './batch.ts';
import type { BatchStore } from './group-commit-file.ts';

/** Moves the bytes: the sender must not use them again. */
export type SendBytes = (bytes: Buffer) => void;

/** The state machine of a replica. */
interface Applied {
  /** @returns the result of each command; undefined in opaque mode */
  apply(batch: Buffer, header: BatchHeader): readonly number[] | undefined;
}

function appliedState(mode: LimitMode): Applied {
  let applied = 0;
  if (mode === 'opaque') {
    return {
      apply: (_batch, header) => {
        applied += header.count;
        return undefined;
      },
    };
  }
  const held = new Map<number, string>();
  return {
    apply: (batch) => {
      const results: number[] = [];
      for (const command of decodeCommands(batch)) {
        held.set(registerOf(command), command);
        applied += 1;
        results.push(applied);
      }
      return results;
    },
  };
}

/**
 * The last batch that is durable on a quorum.
 * @param durable the last batch that is durable on each node
 */
export function durableOnQuorum(durable: readonly number[]): number {
  const descending = [...durable].sort((a, b) => b - a);
  const held = descending[Math.floor(durable.length / 2)];
  invariant(held !== undefined, 'a quorum is counted over at least one node');
  return held;
}

export class LimitLeader {
  readonly #store: BatchStore;
  readonly #followers: readonly SendBytes[];
  readonly #reply: SendBytes;
  readonly #state: Applied;
  /** The last durable batch of each node: of the leader first, then of the followers in order. */
  readonly #durable: number[];
  /** Batches that are not committed yet, from `#committed + 1` on. */
  #waiting: Buffer[] = [];
  #committed = 0;

  constructor(options: {
    readonly mode: LimitMode;
    readonly store: BatchStore;
    readonly followers: readonly SendBytes[];
    readonly reply: SendBytes;
  }) {
    this.#store = options.store;
    this.#followers = options.followers;
    this.#reply = options.reply;
    this.#state = appliedState(options.mode);
    this.#durable = [0, ...options.followers.map(() => 0)];
  }

  onBatch(batch: Buffer): void {
    batch.writeUInt32LE(this.#committed, 4);
    this.#waiting.push(batch);
    for (const send of this.#followers) send(Buffer.from(new Uint8Array(batch).buffer));
    this.#store.append(batch);
  }

  onOwnDurable(batches: number): void {
    this.#durable[0] = (this.#durable[0] ?? 0) + batches;
    this.#commit();
  }

  onAcknowledged(follower: number, upTo: number): void {
    this.#durable[follower + 1] = upTo;
    this.#commit();
  }

  #commit(): void {
    const held = durableOnQuorum(this.#durable);
    if (held <= this.#committed) return;
    const chosen = this.#waiting.splice(0, held - this.#committed);
    this.#committed = held;
    for (const batch of chosen) {
      const header = readHeader(batch);
      this.#reply(encodeReply(header.number, header.count, this.#state.apply(batch, header)));
    }
  }
}

export class LimitFollower {
  readonly #store: BatchStore;
  readonly #acknowledge: (upTo: number) => void;
  readonly #state: Applied;
  /** Batches that are not known to be committed, from `#applied + 1` on. */
  #waiting: Buffer[] = [];
  #applied = 0;
  #durable = 0;

  constructor(options: {
    readonly mode: LimitMode;
    readonly store: BatchStore;
    readonly acknowledge: (upTo: number) => void;
  }) {
    this.#store = options.store;
    this.#acknowledge = options.acknowledge;
    this.#state = appliedState(options.mode);
  }

  onBatch(batch: Buffer): void {
    this.#waiting.push(batch);
    this.#store.append(batch);
    const { committed } = readHeader(batch);
    for (const chosen of this.#waiting.splice(0, committed - this.#applied)) {
      this.#state.apply(chosen, readHeader(chosen));
    }
    this.#applied = committed;
  }

  onOwnDurable(batches: number): void {
    this.#durable += batches;
    this.#acknowledge(this.#durable);
  }
}
