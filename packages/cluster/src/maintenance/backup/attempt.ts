/** One attempt of a backup, as its client talks to the nodes. `node/backup-source.ts` is their side. */

import { type ActorRef, type Clock, hasCode, type NodeId, type Timer } from '@quorate/core';
import { askPatiently, backoffMs } from '@quorate/core/internal';
import {
  abandonedAfterMs,
  type BackupRequest,
  encodeBackupRequest,
  type Part,
  partSchema,
  type StreamName,
} from '../../format/backup-message.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';

export interface AttemptParts {
  readonly clock: Clock;
  readonly nodeActor: (node: NodeId) => ActorRef;
  /** A fresh random string on each call. */
  readonly nonce: () => string;
}

/** A node that has not answered by then is left out. */
const beginMsMax = 2_000;
/** For what may wait for a disk, or for a large state. */
export const slowAnswerMsMax = 30_000;
const repeatAfterMsMin = 100;

export class Attempt {
  readonly #parts: AttemptParts;
  readonly #operation: AdminOperation;
  readonly #id: string;
  readonly #asked: NodeId[] = [];
  #renewal: Timer | undefined;
  /** The nodes that have kept the files of their service actors since `begin`. */
  readonly present = new Set<NodeId>();

  constructor(parts: AttemptParts, operation: AdminOperation) {
    this.#parts = parts;
    this.#operation = operation;
    this.#id = parts.nonce();
  }

  async begin(nodes: readonly NodeId[]): Promise<void> {
    this.#asked.push(...nodes);
    this.#renewSoon();
    const begin = (node: NodeId) => this.ask(node, ['begin'], beginMsMax).then(() => this.present.add(node));
    await Promise.allSettled(nodes.map(begin));
    this.#operation.check();
  }

  wasAsked(node: NodeId): boolean {
    return this.#asked.includes(node);
  }

  /** Repeats the request at growing intervals, since a link may lose it. */
  async ask(node: NodeId, request: BackupRequest, withinMs: number): Promise<unknown> {
    const { clock } = this.#parts;
    const untilMs = clock.nowMs() + withinMs;
    for (let round = 0; ; round++) {
      const timeoutMs = Math.max(1, backoffMs([repeatAfterMsMin, untilMs - clock.nowMs()], round));
      try {
        this.#operation.check();
        return await this.#send(node, request, { timeoutMs, signal: this.#operation.signal });
      } catch (error) {
        if (!hasCode(error, 'ERR_ASK_TIMEOUT') || clock.nowMs() >= untilMs) throw error;
      }
    }
  }

  /** Passing `true` to `next` declines the file that was just offered. */
  async *parts(node: NodeId, stream: StreamName): AsyncGenerator<Part> {
    for (let number = 0, skips = false; ; number++) {
      const request: BackupRequest = skips ? ['skip', number] : ['read', stream, number];
      const part = partSchema(await this.ask(node, request, slowAnswerMsMax), 'part');
      if (part === undefined) return;
      skips = (yield part) === true;
    }
  }

  /** Does not wait: a node that misses it ends the attempt by its own timers. */
  end(): void {
    this.#renewal?.cancel();
    this.#tellAll(['end']);
  }

  #renewSoon(): void {
    this.#renewal = this.#parts.clock.after(abandonedAfterMs / 6, () => {
      this.#tellAll(['renew']);
      this.#renewSoon();
    });
  }

  #tellAll(request: BackupRequest): void {
    for (const node of this.#asked)
      this.#send(node, request, { timeoutMs: beginMsMax }).catch(() => undefined);
  }

  async #send(
    node: NodeId,
    request: BackupRequest,
    options: Parameters<ActorRef['ask']>[1],
  ): Promise<unknown> {
    return askPatiently(this.#parts.nodeActor(node), encodeBackupRequest(this.#id, request), options);
  }
}
