/**
 * Keeps a new or replaced member from copying a group until it has reserved the room. Such a member learns from its start,
 * which may be long before the caller of a change asks it.
 */

import { describeGroup, nodeActorName } from '@quorate/consensus/format/names';
import type { Lack, RoomAnswer, RoomMessage } from '@quorate/consensus/format/room-message';
import type { ActorContext, NodeId } from '@quorate/core';
import type { ReplicaRoom } from './replica-room.ts';

type Context = Pick<ActorContext, 'actor' | 'clock' | 'log'>;

/** A question is repeated after this time, because it may be lost or room may have been freed. */
const askAgainMs = 1_000;
const answerMs = 30_000;

export class CopyAdmission {
  readonly #context: Context;
  readonly #room: ReplicaRoom;
  /** By group and source: when to ask again, or `unchecked` if the source cannot tell the size. */
  readonly #asked = new Map<string, number | 'unchecked'>();
  /** The latest refusal. It is repeated for as long as its group waits. */
  #wait: { readonly group: number; readonly lack: Lack; readonly atMs: number } | undefined;

  constructor(context: Context, room: ReplicaRoom) {
    this.#context = context;
    this.#room = room;
  }

  /** For the health, as the rest of a sentence that begins with the node's name. */
  get problems(): string[] {
    if (this.#wait === undefined) return [];
    const { group, lack, atMs } = this.#wait;
    if (this.#room.admitted.has(group) || this.#context.clock.nowMs() > atMs + answerMs) return [];
    return [`waits for room to copy the data: ${lack.description}`];
  }

  /** Whether a learner may ask `source` for entries or a snapshot. It repeats a request that is held back. */
  admits(group: number, source: NodeId): boolean {
    if (this.#room.admitted.has(group)) return true;
    const [key, nowMs] = [`${group} ${source}`, this.#context.clock.nowMs()];
    const asked = this.#asked.get(key) ?? nowMs;
    if (asked === 'unchecked') return this.#asked.delete(key);
    if (nowMs < asked) return false;
    this.#asked.set(key, nowMs + askAgainMs);
    // The source is down, or has no link yet.
    this.#reserve(group, source, key).catch(() => this.#asked.delete(key));
    return false;
  }

  async #reserve(group: number, source: NodeId, key: string): Promise<void> {
    const measured = await this.#context
      .actor<RoomMessage, RoomAnswer>(`${source}/${nodeActorName}`)
      .ask({ type: 'report-roles', room: { type: 'measure', group } }, { timeoutMs: answerMs });
    if (this.#room.admitted.has(group)) return;
    // A source without a vote sends no entries, but it may be the only one that can name the current epoch.
    if (measured.type !== 'size') return void this.#asked.set(key, 'unchecked');
    const answer = await this.#room.answer({ type: 'reserve', group, size: measured.size, purpose: 'fill' });
    if (answer.type !== 'lack') return;
    const isNew = answer.resource !== this.#wait?.lack.resource;
    this.#wait = { group, lack: answer, atMs: this.#context.clock.nowMs() };
    if (isNew)
      this.#context.log.warn(
        `this node waits for room to copy ${describeGroup(group)}: ${answer.description}`,
      );
  }
}
