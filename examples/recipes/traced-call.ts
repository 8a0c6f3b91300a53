/** Calls an actor in a span of OpenTelemetry, and hands that span's context to the actor. */
import { context, propagation, trace } from '@opentelemetry/api';
import type { GroupSource } from 'quorate';
import { DurableActors, type Jobs } from 'quorate/services';
import order from './traced-order.ts';

export async function orderRoute(cluster: GroupSource, jobs: Jobs) {
  const orders = await DurableActors.open(cluster, 'order', order, { jobs });

  return (id: string, address: string) =>
    trace.getTracer('shop').startActiveSpan('place order', (span) => {
      const carrier: Record<string, string> = {};
      propagation.inject(context.active(), carrier);
      const placing = orders.at(id).place(address, carrier);
      return placing.finally(() => span.end());
    });
}
