/** Answers the roll calls of a lease that has waited for a lock, so that the cluster can tell it from a dead waiter. */
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { repeat } from '../client/repeat.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { commandKind } from '../format/message.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';

const retryAfterMs = 250;
const upgradeCheckEveryMs = 1_000;

/** Runs until the lease ends, and never rejects. */
export async function answerRollCalls(group: ServiceGroup, { id, ended }: LeaseKeeper): Promise<void> {
  using call = new Call(group.clock, {}).endsWith(ended);
  const attend = [commandKind.attend, id] as const;
  const { warn } = group.environment;
  // A lease that stopped answering would never be granted a lock again.
  await repeat({ clock: group.clock, signal: ended, warn, retryAfterMs, retriesNotFound: true }, async () => {
    if (await group.supports(attend, call)) {
      await call.step((options) => group.proposeAhead(attend, options));
      await group.waitFor(['rollCall', id], call);
    } else await pause(group.clock, upgradeCheckEveryMs, ended);
  });
}
