/** The metrics of the services, for `Cluster.prometheus`. They are read from the groups, so every process reports the same. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { MetricFamily } from '@quorate/cluster/groups/metric-family';
import type { CallOptions } from '@quorate/consensus';
import { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { commandKind } from '../format/message.ts';
import { jobStates, type QueueView } from '../format/queue-messages.ts';
import { queueInfoOf } from '../jobs/queue/queue-client.ts';
import type { QueueInfo } from '../jobs/queue/queue-options.ts';
import { unservedQueuesOf } from '../jobs/queue/unserved-queues.ts';
import { hasLayout, openRoot } from '../shard/layout.ts';
import { Shards } from '../shard/shards.ts';

export async function measureServices(cluster: GroupSource, options: CallOptions): Promise<MetricFamily[]> {
  if (environmentOf(cluster).lacksOnServices?.('read') === true) return [];
  using call = new Call(cluster.clock, options);
  const root = await openRoot(cluster, call);
  const parts = await Promise.allSettled([ofKeys(cluster, root, call), ofQueues(root, call)]);
  return parts.flatMap((part) => (part.status === 'fulfilled' ? part.value : []));
}

async function ofKeys(cluster: GroupSource, root: ServiceGroup, call: Call): Promise<MetricFamily[]> {
  if (!(await hasLayout(root, call))) return [];
  const shards = await Shards.open(cluster, root, {}, call);
  const sizes = shards.under('').map((shard) => shards.at(shard).queryIn<number>(call, ['size']));
  const samples = (await Promise.allSettled(sizes)).flatMap((size, shard) =>
    size.status === 'fulfilled' ? [[{ shard: `${shard}` }, size.value] as const] : [],
  );
  return [{ name: 'kv_keys', type: 'gauge', help: 'Keys in a shard.', samples }];
}

async function ofQueues(root: ServiceGroup, call: Call): Promise<MetricFamily[]> {
  if (!(await root.supports([commandKind.unschedule, ''], call))) return [];
  const views = await root.queryIn<QueueView[]>(call, ['queues']);
  const queues = views.map((view) => queueInfoOf(view, root.clock.wallMs()));
  const unserved = new Map((await unservedQueuesOf(root, call)).map(([name, waiting]) => [name, waiting]));
  const byQueue = (pick: (queue: QueueInfo) => number): MetricFamily['samples'] =>
    queues.map((queue) => [{ queue: queue.name }, pick(queue)]);
  const byState = queues.flatMap((queue) =>
    jobStates.map((state) => [{ queue: queue.name, state }, queue[state]] as const),
  );
  return [
    { name: 'jobs', type: 'gauge', help: 'Jobs of a queue, by state.', samples: byState },
    {
      name: 'jobs_oldest_waiting_seconds',
      type: 'gauge',
      help: 'How long the oldest waiting job of a queue has waited.',
      samples: byQueue((queue) => queue.oldestWaitingMs / 1_000),
    },
    {
      name: 'jobs_without_worker',
      type: 'gauge',
      help: 'Jobs that could start, in a queue that no worker serves.',
      samples: byQueue(({ name }) => unserved.get(name) ?? 0),
    },
    {
      name: 'jobs_failed_attempts_total',
      type: 'counter',
      help: 'Attempts of the jobs of a queue that have failed.',
      samples: byQueue((queue) => queue.failedAttempts),
    },
  ];
}
