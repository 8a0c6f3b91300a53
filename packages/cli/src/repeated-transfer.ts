/** A transfer of leadership that outlasts a slow successor or a lost message. */
import type { Group } from '@quorate/cluster';
import { hasCode } from '@quorate/core';

const attemptsMax = 3;

/**
 * The leader gives up after one election timeout, although a slow successor may still win. A repetition finds that out,
 * or else begins the transfer again.
 * @throws CodedError as `Group.transferLeadership`
 */
export async function transferRepeatedly(
  group: Pick<Group, 'transferLeadership'>,
  ...call: Parameters<Group['transferLeadership']>
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await group.transferLeadership(...call);
    } catch (error) {
      if (attempt === attemptsMax || !hasCode(error, 'ERR_NO_QUORUM')) throw error;
    }
  }
}
