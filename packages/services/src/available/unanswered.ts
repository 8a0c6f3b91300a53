/** The failures of an ask that say nothing about the request, so that it is worth sending again. */
import { type ErrorCode, hasCode } from '@quorate/core';
import { isMemoryFull } from '../format/adds-data.ts';

const codes: readonly ErrorCode[] = [
  'ERR_ASK_TIMEOUT',
  'ERR_DEAD_LETTER',
  'ERR_OVERLOADED',
  'ERR_STOPPED',
  'ERR_ACTOR_FAILED',
];

export function isUnanswered(error: unknown): boolean {
  return codes.some((code) => hasCode(error, code)) && !isMemoryFull(error);
}
