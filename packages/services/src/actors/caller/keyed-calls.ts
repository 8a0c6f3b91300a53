/** The caller's part of a call with an idempotency key. */
import { createHash } from 'node:crypto';
import type { CallOptions } from '@quorate/consensus';
import { type Clock, CodedError, decodeCopy, encodeWithin, hasCode } from '@quorate/core';
import { pause, typedLimits } from '@quorate/core/internal';
import { checkName, invalid } from '../../format/limits.ts';
import {
  type ActorGroup,
  actorCommandKind,
  type CallCommand,
  type KeyedCall,
  keysAwaitUpgrade,
} from '../message.ts';
import { idempotencyKeyBytesMax } from '../replicated/pages/idempotency-keys.ts';

const [askAgainMsMin, askAgainMsMax] = [10, 250];

/** @throws CodedError ERR_OPTION_INVALID */
export function withKey([, id, method, args]: CallCommand, key: unknown, hasVersion: boolean): KeyedCall {
  if (hasVersion)
    throw invalid(
      'idempotencyKey',
      key,
      'a definition without version',
      'idempotencyKey cannot be used with version',
    );
  checkName('idempotencyKey', key, 1, idempotencyKeyBytesMax);
  return [actorCommandKind.keyedCall, id, method, args, 0, key, fingerprintOf(method, args)];
}

/** It is stored, so every release has to compute the same. It covers the arguments as the handler receives them. */
function fingerprintOf(method: string, args: readonly unknown[]): string {
  const received = decodeCopy(encodeWithin(typedLimits, args), typedLimits);
  const bytes = encodeWithin(typedLimits, [method, withSortedFields(received)]);
  return createHash('sha256').update(bytes).digest().toString('base64url', 0, 16);
}

function withSortedFields(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withSortedFields);
  if (value instanceof Set) return new Set(Array.from(value, withSortedFields));
  if (value instanceof Map) return new Map(Array.from(value, withSortedFields) as [unknown, unknown][]);
  if (value instanceof Date || ArrayBuffer.isView(value)) return value;
  const fields = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(fields.map(([name, field]) => [name, withSortedFields(field)]));
}

/**
 * Waits until the group keeps idempotency keys. An earlier release would reject the call, but would also print its
 * arguments in a warning, and fail the other calls in the batch of a restricted client.
 * @param reserveMs what the call itself needs of the time until `deadlineMs`
 * @throws CodedError ERR_UPGRADE_PENDING, or the errors of a query
 */
export async function untilKeysAreKept(
  group: ActorGroup,
  clock: Clock,
  options: CallOptions,
  deadlineMs: number,
  reserveMs: number,
): Promise<void> {
  const leftMs = (): number => deadlineMs - clock.nowMs();
  // It is a form of `name`, because an earlier release would warn of a new query too.
  const ask = () => group.query(['name', true], { ...options, timeoutMs: Math.max(1, leftMs()) });
  let answer = await ask();
  for (let pauseMs = askAgainMsMin; answer !== true; pauseMs = Math.min(2 * pauseMs, askAgainMsMax)) {
    if (leftMs() < pauseMs + reserveMs)
      throw new CodedError('ERR_UPGRADE_PENDING', `the call had no effect: ${keysAwaitUpgrade}`, {});
    await pause(clock, pauseMs, options.signal);
    // If the deadline cuts a question short, the previous answer names the cause.
    answer = await ask().catch((error: unknown) => {
      if (!hasCode(error, 'ERR_NO_QUORUM')) throw error;
    });
  }
}
