/**
 * Keeps values with types, such as a Date, away from members of an earlier release, whose apps could not read them.
 *
 * The store has no log and so no level. Instead the members are asked, until none of those that answer is an earlier one.
 */

import type { Clock } from '@quorate/core';
import { anything, CodedError, hasCode, inTime, messageOf } from '@quorate/core';
import { BytesWithTypes, withoutTypes } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { StoredValue } from '../value.ts';
import type { NodeCalls } from './node-calls.ts';

/** A write has to succeed without the other members, so it waits only briefly for them. */
const answerMs = 400;

export class TypesCheck {
  readonly #calls: NodeCalls;
  readonly #clock: Clock;
  #isAllowed: boolean;

  /** @param hasRemoteMembers false if all members run in one process, and so the same release */
  constructor(calls: NodeCalls, clock: Clock, hasRemoteMembers: boolean) {
    this.#calls = calls;
    this.#clock = clock;
    this.#isAllowed = !hasRemoteMembers;
  }

  isDueFor(stored: StoredValue): boolean {
    return !this.#isAllowed && stored instanceof BytesWithTypes;
  }

  /**
   * @returns the value as every member can decode it
   * @throws CodedError ERR_UPGRADE_PENDING for a type other than Buffer beside an earlier release
   */
  async readable(call: Call, stored: StoredValue): Promise<StoredValue> {
    const earlier: string[] = [];
    const ask = (node: string) =>
      this.#calls.askOnce(call, node, ['types'], anything).catch((error: unknown) => {
        if (hasCode(error, 'ERR_FRAME_INVALID')) earlier.push(node);
      });
    await inTime(this.#clock, answerMs, Promise.all(this.#calls.nodes.map(ask)), () => undefined);
    call.throwIfAborted();
    this.#isAllowed = earlier.length === 0;
    try {
      return this.#isAllowed ? stored : (withoutTypes(stored) as StoredValue);
    } catch (cause) {
      const line = `${messageOf(cause)} while an earlier release runs on ${earlier.join(', ')}`;
      throw new CodedError('ERR_UPGRADE_PENDING', line, { nodes: earlier }, { cause });
    }
  }
}
