/** Recognizes the processes whose release is too old to run beside this one, and says what to do about them. */
import { oldestPeer } from '@quorate/consensus/format/formats';
import { CodedError, printable } from '@quorate/core';
import type { Hello } from '@quorate/core/internal';

function rankOf(release: string): number {
  return release.split('.').reduce((rank, part) => 1_000 * rank + Number.parseInt(part, 10), 0);
}

/**
 * The error for the sender of a hello, if its release is too old. The old process shows this text too, so it does not
 * speak of "this" process.
 * @param who the subject of the sentence
 */
export function floorErrorOf({ release }: Hello, who: string): CodedError | undefined {
  const floor = oldestPeer.release;
  if (release !== undefined && rankOf(release) >= rankOf(floor)) return undefined;
  const line =
    `${who} runs ${release === undefined ? `a release of Quorate before ${floor}` : `Quorate ${release}`}, which cannot be a ` +
    `peer of the releases after ${floor}. Update every process to ${floor} first, or stop all old processes before you start the new release`;
  return new CodedError('ERR_INCOMPATIBLE', printable(line));
}

/** @throws CodedError ERR_INCOMPATIBLE, see {@link floorErrorOf} */
export function requireFloor(hello: Hello, who: string): void {
  const error = floorErrorOf(hello, who);
  if (error !== undefined) throw error;
}
