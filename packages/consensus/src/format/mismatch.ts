/** How a replica tells the app that the replay of its log gave another state than before. */
import { type CodedError, hasCode } from '@quorate/core';

/** The option of `Cluster.start` that starts a group whose replicas do not compute the state that they had. */
export const acceptOption = 'acceptReplayedState';

/** Whether this is such an error. `replica/state-marks.ts` makes them. */
export function isMismatch(error: unknown): error is CodedError {
  return hasCode(error, 'ERR_STATE_DIVERGED') && (error as CodedError).details['option'] === acceptOption;
}
