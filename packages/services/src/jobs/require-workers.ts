/** With addresses, only the members whose processes have opened `Jobs` take tasks. Without one a job would wait forever. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { workersName } from './worker-actor.ts';

/** The members may have started together with the caller, and be about to open `Jobs`. */
const startingMs = 5_000;
const askEveryMs = 250;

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
  for (const untilMs = clock.nowMs() + startingMs; ; ) {
    const members = await call.unlessAborted(() => membersRunning(workersName));
    if ([...members.values()].includes(true)) break;
    if (members.size > 0) {
      call.lateError = () => noWorkers([...members.keys()].sort());
      if (clock.nowMs() >= untilMs) throw call.lateError();
    }
    await pause(clock, askEveryMs, call.signal);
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
