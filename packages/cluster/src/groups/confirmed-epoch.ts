/** Reads the epoch of a group linearizably. The reports of replicas may be out of date. */

import type { Client } from '@quorate/consensus/client/client';
import { unanswered } from '@quorate/consensus/client/waiting-call';
import { describeGroup } from '@quorate/consensus/format/names';
import { CodedError, invariant } from '@quorate/core';
import type { AdminOperation } from './admin-operation.ts';
import { changeTo, type PresentForm } from './epoch-order.ts';

/** What a change of epoch needs of a group's client. */
export type GroupClient = Pick<
  Client,
  'epoch' | 'statuses' | 'leaderIn' | 'outages' | 'establishedIn' | 'reconfigure' | 'barrier'
> &
  Partial<Pick<Client, 'isRemoved' | 'leader' | 'watch'>>;

/** A group on which an admin operation works. */
export interface ChangedGroup {
  readonly group: number;
  /** The group's number, if it has no name. */
  readonly name: string;
  /** Default: false. */
  readonly isPlaced?: boolean;
  readonly client: GroupClient;
  readonly operation: AdminOperation;
}

/** The pause before another look at the reports. */
export const lookAgainMs = 200;

/** Whether a leader has rejected a change because it was meant for another epoch. */
export function isForOtherEpoch(error: unknown): boolean {
  return error instanceof CodedError && (error.details['code'] ?? error.code) === 'ERR_EPOCH_CHANGED';
}

/** The epoch as it was last reported; waits until it has a leader. @throws CodedError ERR_NO_QUORUM */
export async function reportedEpoch({ group, name, client, operation }: ChangedGroup): Promise<PresentForm> {
  await operation.wait(
    () => client.leaderIn(0, Number.POSITIVE_INFINITY, operation.signal).catch(unlessGivenUp(operation)),
    () =>
      unanswered(
        'ERR_NO_QUORUM',
        `no leader of ${describeGroup(group === 0 ? 0 : name)} is known`,
        client.outages(),
        {
          group,
          name,
        },
      ),
  );
  invariant(client.epoch !== undefined, 'an epoch that has a leader is known');
  return client.epoch;
}

/**
 * Asks the leader for the epoch as it is. The leader answers when a quorum has confirmed it and no change is in progress.
 * @throws CodedError ERR_NO_QUORUM
 */
export async function confirmedEpoch(changed: ChangedGroup): Promise<PresentForm> {
  const { group, name, client, operation } = changed;
  const line = `${describeGroup(group === 0 ? 0 : name)} has no quorum, or another change of it is in progress`;
  for (;;) {
    const present = await reportedEpoch(changed);
    const epoch = await operation.wait(
      () =>
        client
          .reconfigure(changeTo(present, present), operation.untilGivenUp())
          .catch((error: unknown) => (isForOtherEpoch(error) ? 0 : unlessGivenUp(operation)(error))),
      () => unanswered('ERR_NO_QUORUM', line, client.outages(), { group, name }),
    );
    if (epoch === present.epoch) return present;
    await operation.pause(lookAgainMs);
  }
}

/** A call fails when its operation is abandoned, and then the error of the operation says more. */
function unlessGivenUp(operation: AdminOperation): (error: unknown) => never {
  return (error) => {
    operation.check();
    throw error;
  };
}
