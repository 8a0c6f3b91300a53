/** With addresses, only the members whose processes have opened `Jobs` take tasks. Without one a job would wait forever. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { SharedPolls } from '../client/shared-polls.ts';
import { workersName } from './worker-actor.ts';

/** The members may have started together with the caller, and be about to open `Jobs`. */
const startingMs = 5_000;
const askEveryMs = 250;

/** By the name of each member, whether it takes tasks. */
type Members = ReadonlyMap<string, boolean>;

/** For each cluster, the next question to its members, which all waiting jobs share. */
const nextLooks = new WeakMap<object, SharedPolls<Members>>();

/**
 * A member that took tasks when it was last reached still counts, so that jobs wait while it restarts.
 * @throws CodedError ERR_NOT_FOUND
 */
export async function requireWorkers(
  cluster: Pick<GroupSource, 'clock' | 'stopped'>,
  call: Call,
): Promise<void> {
  const { clock } = cluster;
  const { membersRunning } = environmentOf(cluster);
  if (membersRunning === undefined) return;
  const { lateError } = call;
  const untilMs = clock.nowMs() + startingMs;
  const lookAgain = async (signal: AbortSignal): Promise<Members> => {
    await pause(clock, askEveryMs, signal);
    signal.throwIfAborted();
    return membersRunning(workersName);
  };
  let members = await call.unlessAborted(() => membersRunning(workersName));
  while (![...members.values()].includes(true)) {
    if (members.size > 0) {
      call.lateError = () => noWorkers([...members.keys()].sort());
      if (clock.nowMs() >= untilMs) throw call.lateError();
    }
    const looks = nextLooks.get(cluster) ?? new SharedPolls();
    nextLooks.set(cluster, looks);
    members = await call.unlessAborted(() => looks.wait('', call.signal, lookAgain));
  }
  call.lateError = lateError;
}

function noWorkers(nodes: readonly string[]): CodedError {
  const line =
    `the job was not submitted, because no member takes tasks (asked ${nodes.join(', ')}). ` +
    'Call Jobs.open() in the process of a member, or add "jobs" to the file of quorate serve. ' +
    'If the workers were opened with work or threads: false, pass work: [] here';
  return new CodedError('ERR_NOT_FOUND', line, { nodes });
}
