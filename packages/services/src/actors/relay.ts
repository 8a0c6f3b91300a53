/**
 * Moves jobs from the outbox of the actors to their queues, exactly once.
 *
 * The jobs of an outbox are numbered. The queues record the highest number in the command that creates the jobs, and
 * skip all numbers up to it from then on. So a relay may crash between any two steps, and any number of relays may run.
 */
import type { Group, GroupSource } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';
import { hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { QueueClient } from '../compute/queue/queue-client.ts';
import type { JobOrder } from '../queue-messages.ts';
import { lookUp } from './handlers.ts';
import { actorCommandKind, type OutboxPage } from './message.ts';

export interface RelayParts {
  readonly cluster: GroupSource;
  readonly name: string;
  readonly group: Pick<Group, 'propose' | 'query'>;
  readonly queues: QueueClient;
  /** The path of each task's module, by the name of the task. */
  readonly modules: ReadonlyMap<string, string>;
}

const retryAfterMs = 500;
/** A failover can cause a failure or two, which needs no attention. */
const failuresBeforeWarning = 4;

/** Runs until the signal aborts or the group is removed. It never rejects. */
export async function keepRelaying(parts: RelayParts, signal: AbortSignal): Promise<void> {
  const { cluster, name } = parts;
  for (let failures = 0; !signal.aborted; ) {
    try {
      await relayPage(parts, signal);
      failures = 0;
    } catch (error) {
      if (signal.aborted || hasCode(error, 'ERR_NOT_FOUND')) return;
      if (++failures === failuresBeforeWarning)
        environmentOf(cluster).warn(
          `the jobs of the durable actors "${name}" are waiting, because this process cannot move them to their queues: ${messageOf(error)}`,
        );
      await pause(cluster.clock, retryAfterMs, signal);
    }
  }
}

async function relayPage({ name, group, queues, modules }: RelayParts, signal: AbortSignal): Promise<void> {
  const [createdAtMs, jobs] = (await group.query(['outbox'], { wait: true, signal })) as OutboxPage;
  const outbox = `${name}-${createdAtMs.toString(36)}`;
  const numbers = jobs.map(([number]) => number);
  const orders = jobs.map(([number, [input, runAtMs, [queue, task, ...terms]]]): JobOrder => {
    return [`${outbox}-${number}`, '', input, 0, runAtMs, [queue, lookUp('task', task, modules), ...terms]];
  });
  await queues.enqueueFrom(outbox, numbers, orders, { signal });
  await group.propose([actorCommandKind.dropRelayed, numbers.at(-1)], { signal });
}
