/** Finds the queues whose jobs wait although no worker serves them, as after a typing error in the name of a queue. */
import { pause } from '@quorate/core/internal';
import { Call } from '../../client/call.ts';
import { repeat } from '../../client/repeat.ts';
import type { ServiceGroup } from '../../client/service-group.ts';
import { onePer } from '../../collections/one-per.ts';
import type { UnservedQueue } from '../../format/queue-messages.ts';

const lookEveryMs = 30_000;
const waitedMsMin = 60_000;
const namedQueuesMax = 10;

/** It finds none before version 7 is in force. */
export async function unservedQueuesOf(root: ServiceGroup, call: Call): Promise<UnservedQueue[]> {
  return (await root.supports(['unservedQueues'], call)) ? root.queryIn(call, ['unservedQueues']) : [];
}

/**
 * Runs once in a process, until the cluster stops. It never rejects. A queue has to be found twice in a row, because
 * one that was just resumed has old jobs, and its worker has no lease yet.
 */
export const keepWarningOfUnservedQueues = onePer((root: ServiceGroup): Promise<void> => {
  const { clock, stopped } = root;
  const { warn } = root.environment;
  /** Those of the last look, and whether each has had its warning. */
  let found = new Map<string, boolean>();
  return repeat({ clock, signal: stopped, warn, retryAfterMs: 0, retriesNotFound: true }, async () => {
    await pause(clock, lookEveryMs, stopped);
    using call = new Call(clock, { timeoutMs: lookEveryMs }, root).endsWith(stopped);
    const queues = await unservedQueuesOf(root, call);
    const due = queues.filter(
      ([name, , sinceMs]) => found.get(name) === false && clock.wallMs() - sinceMs >= waitedMsMin,
    );
    for (const [name] of due) found.set(name, true);
    found = new Map(queues.map(([name]) => [name, found.get(name) ?? false]));
    if (due.length > 0) warn(warningOf(due));
  });
});

function warningOf(queues: readonly UnservedQueue[]): string {
  const names = queues
    .slice(0, namedQueuesMax)
    .map(([name, waiting]) => `${JSON.stringify(name)} (${waiting} waiting)`);
  const rest = queues.length > names.length ? ` and ${queues.length - names.length} more` : '';
  return (
    `jobs have waited for over a minute, and no worker serves their queue: ${names.join(', ')}${rest}. ` +
    'Start a process that has the queue in the option work of Jobs.open, or pause the queue'
  );
}
