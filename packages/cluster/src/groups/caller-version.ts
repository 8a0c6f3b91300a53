/** Checks the option `version`, under which a process calls a group. */
import { optionInvalid } from '@quorate/core';
import { checkWhole } from '@quorate/core/internal';

/** Checks a caller's option `version` before its module is known. @throws CodedError ERR_OPTION_INVALID */
export function checkCallerVersion(version: number | undefined): void {
  if (version !== undefined) checkWhole('version', version, 1);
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
