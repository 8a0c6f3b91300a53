/**
 * Lets the jobs expire whose outcome the actors of a removed group were awaiting. It works from what is stored, so it
 * does not matter who removed the group, or whether a relay was late. Any number of processes may do this.
 */
import { pause } from '@quorate/core/internal';
import { repeat } from '../../client/repeat.ts';
import type { ServiceGroup } from '../../client/service-group.ts';
import { commandKind } from '../../format/message.ts';
import { type OverduePage, outboxNameOf } from '../../format/queue-messages.ts';

const lookEveryMs = 30_000;
const served = new WeakSet<ServiceGroup>();

/** Runs once in a process, until the cluster stops. It never rejects. */
export async function keepReleasingAbandonedJobs(root: ServiceGroup): Promise<void> {
  if (served.has(root)) return;
  served.add(root);
  const { clock, stopped } = root;
  const { warn } = root.environment;
  // The health reports an outage, and the next round tries again.
  await repeat({ clock, signal: stopped, warn, retryAfterMs: 0, retriesNotFound: true }, async () => {
    await pause(clock, lookEveryMs, stopped);
    await releaseAbandonedJobs(root);
  });
}

async function releaseAbandonedJobs(root: ServiceGroup): Promise<void> {
  const options = { signal: root.stopped };
  for (let after = ''; !root.stopped.aborted; ) {
    const { overdue } = await root.query<OverduePage>(
      ['queues', [after, Math.floor(root.clock.wallMs())]],
      options,
    );
    if (overdue === undefined) return;
    const [outbox, ids] = overdue;
    // A group that does not answer must not hold up the others.
    if (await isAbandoned(root, outbox).catch(() => false))
      await Promise.all(ids.map((id) => root.propose([commandKind.releaseJob, id], options)));
    else after = outbox;
  }
}

/** The jobs were read first, so their group has existed in this cluster. A group of that name with another outbox is a later one. */
export async function isAbandoned(
  { environment, stopped }: Pick<ServiceGroup, 'environment' | 'stopped'>,
  outbox: string,
): Promise<boolean> {
  const { queryActors, rowCatalog } = environment;
  if (queryActors === undefined) return false;
  const name = outbox.slice(0, outbox.lastIndexOf('-'));
  const [inRows] = (await rowCatalog?.list({ signal: stopped }, name)) ?? [];
  const createdAtMs = inRows?.isOpened
    ? inRows.outboxCreatedAtMs
    : await queryActors(name, ['outboxCreatedAt'], { signal: stopped });
  return createdAtMs === undefined || outboxNameOf(name, createdAtMs as number) !== outbox;
}
