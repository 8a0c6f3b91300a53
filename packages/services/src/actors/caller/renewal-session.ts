/** The renewals of a workflow's leases have a session of their own, so that they do not queue behind the app's calls. */
import type { Group } from '@quorate/consensus';
import { hasCode } from '@quorate/core';
import { onePer } from '../../collections/one-per.ts';
import type { CalledGroup } from './call-queue.ts';

/** On rows there are no sessions, and the rounds take the renewals first. */
export type RenewingGroup = CalledGroup & Partial<Pick<Group, 'session'>>;

export const forRenewals = onePer((group: RenewingGroup): CalledGroup => {
  const session = group.session?.() ?? group;
  return {
    propose: (...given) =>
      session.propose(...given).catch((error: unknown) => {
        // The next command reopens the session.
        if (!hasCode(error, 'ERR_SESSION_EXPIRED')) throw error;
        return session.propose(...given);
      }),
    query: (...given) => group.query(...given),
    status: () => group.status(),
  };
});
