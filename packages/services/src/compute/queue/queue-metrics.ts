/** The metrics of job queues, for `cluster.prometheus()`. */
import { family, type Sample, setMetricsSource } from '@quorate/consensus/internal';
import type { ServiceGroup } from '../../client/service-group.ts';
import { jobStates, type QueueView } from '../../queue-messages.ts';

export function reportQueueMetrics(root: ServiceGroup): void {
  setMetricsSource(root.stopped, 'jobs', async (options) => {
    const queues = await root.query<QueueView[]>(['queues'], options);
    const nowMs = root.clock.wallMs();
    const byQueue = (pick: (queue: QueueView) => number): Sample[] =>
      queues.map((queue) => [{ queue: queue.name }, pick(queue)]);
    const counts = queues.flatMap(({ name, counts }) =>
      jobStates.map((state): Sample => [{ queue: name, state }, counts[state]]),
    );
    const ages = byQueue((queue) => oldestWaitingMsOf(queue, nowMs) / 1_000);
    return [
      family('jobs', 'gauge', 'Enqueued jobs. Finished ones count while they are kept.', counts),
      family('jobs_oldest_waiting_seconds', 'gauge', 'How long the oldest job has been waiting.', ages),
      family(
        'jobs_failed_attempts_total',
        'counter',
        'Attempts that have failed.',
        byQueue((queue) => queue.failedAttempts),
      ),
    ].join('');
  });
}

export function oldestWaitingMsOf({ oldestSinceMs }: QueueView, nowMs: number): number {
  return Math.max(0, Math.round(nowMs - (oldestSinceMs ?? nowMs)));
}
