/** The options of `reconfigure` and `replace`, which can take minutes because they copy data. */

import { type CallOptions, callTimeoutMsMax, checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { optionInvalid } from '@quorate/core';
import { callApart } from '@quorate/core/internal';

/** One report of a change in progress. `done` and `total` count within one `phase` and `name`. */
export interface ChangeProgress {
  /** `catch-up`: new members copy the log of a group. The others are the phases of a `HandOver`. */
  readonly phase: 'copy' | 'catch-up' | 'leave' | 'fill';
  /** The group or the service that is being copied. */
  readonly name: string;
  readonly done: number;
  readonly total: number;
}

/** The options of `reconfigure` and `replace`. There is no deadline unless `timeoutMs` is given. */
export interface ChangeOptions extends CallOptions {
  /** The change fails when it has made no progress for this long. Default: 30,000, or no limit if `timeoutMs` is given. */
  readonly stallTimeoutMs?: number;
  readonly onProgress?: (progress: ChangeProgress) => void;
  /**
   * Continues with a `warning` when a node cannot hand over its data, which is then lost, or when copies are still
   * missing at the end. Default false.
   */
  readonly force?: boolean;
}

/** What an operation with `ChangeOptions` needs beyond its deadline and signal. */
export interface ChangeTerms {
  readonly stallTimeoutMs: number;
  readonly onProgress: (progress: ChangeProgress) => void;
  readonly force: boolean;
}

const stallTimeoutMsDefault = 30_000;
const optionNames = ['timeoutMs', 'stallTimeoutMs', 'signal', 'onProgress', 'force'];

/** @throws CodedError ERR_OPTION_INVALID */
export function checkChangeOptions(options: ChangeOptions): { limits: CallOptions; terms: ChangeTerms } {
  checkOptionNames(options, optionNames);
  const { timeoutMs, signal, onProgress, force = false } = options;
  const { stallTimeoutMs = timeoutMs === undefined ? stallTimeoutMsDefault : callTimeoutMsMax } = options;
  if (!(typeof stallTimeoutMs === 'number' && stallTimeoutMs > 0 && stallTimeoutMs <= callTimeoutMsMax))
    throw optionInvalid('stallTimeoutMs', stallTimeoutMs, 'a number of milliseconds > 0 and at most 2^31');
  if (onProgress !== undefined && typeof onProgress !== 'function')
    throw optionInvalid('onProgress', onProgress, 'a function');
  if (typeof force !== 'boolean') throw optionInvalid('force', force, 'true, false');
  return {
    limits: { timeoutMs: timeoutMs ?? callTimeoutMsMax, ...(signal === undefined ? {} : { signal }) },
    terms: { stallTimeoutMs, force, onProgress: (progress) => callApart(onProgress, progress) },
  };
}
