/** Recognizes the processes whose release is too old to run beside this one, and says what to do about them. */
import { oldestPeer, servicesKey } from '@quorate/consensus/format/formats';
import { CodedError, printable } from '@quorate/core';
import type { Hello } from '@quorate/core/internal';
import type { Versions } from './guest-versions.ts';

function rankOf(release: string): number {
  return release.split('.').reduce((rank, part) => 1_000 * rank + Number.parseInt(part, 10), 0);
}

export function isBelowFloor(release: string): boolean {
  return rankOf(release) < rankOf(oldestPeer.release);
}

/** For a process of a shared directory whose hello names no release. Its first entry for the services is that of its release. */
export function hasFormatsBelowFloor(versions: Versions): boolean {
  return (versions.find(([key]) => key === servicesKey)?.[1] ?? 0) < oldestPeer.services;
}

/** The old process shows this text too, so it does not speak of "this" process. @param who the subject of the sentence */
export function belowFloor(who: string, release?: string): CodedError {
  const floor = oldestPeer.release;
  const line =
    `${who} runs ${release === undefined ? `a release of Quorate before ${floor}` : `Quorate ${release}`}, which cannot be a ` +
    `peer of the releases after ${floor}. Update every process to ${floor} first, or stop all old processes before you start the new release`;
  return new CodedError('ERR_INCOMPATIBLE', printable(line));
}

/** @throws CodedError ERR_INCOMPATIBLE if the hello names a release that is too old */
export function requireFloor({ name, release }: Hello): void {
  if (release !== undefined && isBelowFloor(release)) throw belowFloor(name, release);
}
