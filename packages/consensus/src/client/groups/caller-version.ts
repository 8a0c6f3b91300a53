/** Checks the option `version`, under which a process calls a group. */
import { optionInvalid } from '@quorate/core';

/** Checks a caller's option `version` before its module is known. @throws CodedError ERR_OPTION_INVALID */
export function checkCallerVersion(version: number | undefined): void {
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 1))
    throw optionInvalid('version', version, 'a whole number >= 1');
}

/**
 * @param served the versions whose callers the caller's module serves
 * @throws CodedError ERR_OPTION_INVALID if calls under `version` would fail once that module is in force
 */
export function requireServed(version: number, served: readonly number[]): void {
  if (served.includes(version)) return;
  const hint = served.length === 1 ? '; its previous version needs servesPrevious: true' : '';
  throw optionInvalid('version', version, `${served.join(' or ')}, which the state machine serves${hint}`);
}

export interface CallerVersions {
  /** For an `openGroup` without `version`. An app may open a service's group too, and all handles need the same version. */
  readonly initial: number;
  /** A version that every release with level 3 has. */
  readonly atLevel3: number;
}
