/** The health that the overview shows. A check takes seconds to notice what a sample has already seen. */
import type { Member, Overview } from '../page/messages.ts';

type Health = Overview['health'];

export const unknownHealth: Health = { status: 'unknown', problems: [], warnings: [] };

/** @param checked the result of the latest check, which the sample may contradict */
export function currentHealth(
  checked: Health,
  members: readonly Pick<Member, 'role' | 'leads'>[],
  leader: string | undefined,
): Health {
  if (checked.status === 'unavailable') return checked;
  const answering = members.filter(({ leads }) => leads !== undefined).length;
  if (answering === 0 && members.every(({ role }) => role === 'down' || role === 'unreachable'))
    return { status: 'unavailable', problems: ['no node is up'], warnings: [] };
  const isOutdated =
    checked.status === 'ok'
      ? answering < members.length
      : leader === undefined && answering <= members.length / 2;
  return isOutdated ? unknownHealth : checked;
}
