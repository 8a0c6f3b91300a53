/**
 * A node has proof that committed entries were lost or replaced. No crash and no network does that. Folders that were put
 * back to an old copy do, so the error tells an operator which side has the newer data.
 */
import { CodedError } from '@quorate/core';

const advice = {
  here:
    'Probably this node and others were put back to an old copy of their folders. Stop the cluster and keep all ' +
    'folders. A node that was not put back has the newer history: once it leads, replace() the others',
  elsewhere:
    'Probably the other nodes were put back to an old copy of their folders, and this one has the newer history. ' +
    'Stop the cluster and keep all folders. To continue from the old copy, replace() this node',
};

/**
 * @param finding the rule that was broken, and how
 * @param lost whether this node lacks what was committed, or others do
 */
export function lostCommits(finding: string, lost: keyof typeof advice): CodedError {
  return new CodedError('ERR_STATE_DIVERGED', `${finding}. ${advice[lost]}`, { lost });
}
