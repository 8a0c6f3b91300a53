/** The option `restart` of a cluster, and its check. */
import { optionInvalid } from '@quorate/core';
import { checkWhole, isRecord, optionUnknown } from '@quorate/core/internal';

/** The backoff for restarting a node whose thread has died. All values are whole numbers. */
export interface RestartOptions {
  /** The delay before the first attempt, which doubles with each further one. 0 to 86,400,000. Default 1,000. */
  readonly delayMs?: number;
  /** The maximum delay; `delayMs` to 86,400,000. Default 30,000, or `delayMs` if that is longer. */
  readonly delayMsMax?: number;
  /** The maximum number of consecutive attempts; 1 to 1,000,000. Default 5. */
  readonly max?: number;
  /** How long a node must run for its attempts to be reset; 1 to 86,400,000. Default 600,000. */
  readonly resetAfterMs?: number;
}

const names = ['delayMs', 'delayMsMax', 'max', 'resetAfterMs'];
const dayMs = 86_400_000;

/** @returns undefined if nodes are not restarted. @throws CodedError ERR_OPTION_INVALID */
export function checkRestart(restart: boolean | RestartOptions = true): Required<RestartOptions> | undefined {
  if (restart === false) return undefined;
  if (restart !== true && !isRecord(restart))
    throw optionInvalid('restart', restart, `true, false, or an object with ${names.join(', ')}`);
  const given: RestartOptions = restart === true ? {} : restart;
  for (const name of Object.keys(given))
    if (!names.includes(name)) throw optionUnknown(`restart.${name}`, names.join(', '));
  const delayMs = checkWhole('restart.delayMs', given.delayMs ?? 1_000, 0, dayMs);
  return {
    delayMs,
    delayMsMax: checkWhole(
      'restart.delayMsMax',
      given.delayMsMax ?? Math.max(30_000, delayMs),
      delayMs,
      dayMs,
    ),
    max: checkWhole('restart.max', given.max ?? 5, 1, 1_000_000),
    resetAfterMs: checkWhole('restart.resetAfterMs', given.resetAfterMs ?? 600_000, 1, dayMs),
  };
}
