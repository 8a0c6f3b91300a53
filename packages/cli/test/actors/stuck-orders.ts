/** An app whose orders wait for jobs that keep failing. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import { onTestFinished, vi } from 'vitest';
import { type Folder, patient } from '../command.ts';
import { limits, shop } from './shop.ts';

type Methods = Record<'place' | 'remove', (actor: never, input?: string) => void>;

const order = new URL('./order.mjs', import.meta.url);
/** A link has to escape it. */
export const orderId = '<i>17?&id=#%';
/** The input and the error of its job. */
export const failure = '<img src=x class=injected>\u001b[2J is down';

/** It runs in the shared directory `data`. The order `removed` awaits two jobs, and no longer exists. */
export async function startStuckOrders(folder: Folder): Promise<{ cluster: Cluster; jobId: string }> {
  const storage = { directory: join(folder.path, 'data'), shared: true };
  const cluster = await Cluster.start({ log: shop.log, stateMachines: { order }, nodes: 1, storage });
  onTestFinished(() => cluster.stop());
  const jobs = await Jobs.open(cluster, { ...limits, concurrency: 1 });
  const { default: definition } = await import(order.href);
  const orders = await DurableActors.open<unknown, Methods>(cluster, 'order', definition, {
    ...limits,
    jobs,
  });
  for (const input of ['north', 'south']) await orders.at('removed', limits).place(input);
  await orders.at('removed', limits).remove();
  await orders.at(orderId, limits).place(failure);
  const jobId = (await orders.pending(orderId, limits)).jobs[0]?.id ?? '';
  await vi.waitUntil(async () => (await jobs.get(jobId, limits))?.error, patient);
  return { cluster, jobId };
}
