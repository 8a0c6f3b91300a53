// @module-tag slow
/** Runs the recipe for OpenTelemetry with its SDK, in virtual time. */
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { Jobs, serviceStateMachines } from 'quorate/services';
import { simulateCluster } from 'quorate/simulation';
import { expect, test } from 'vitest';
import { orderRoute } from './traced-call.ts';
import order, { shipUrl } from './traced-order.ts';
import ship from './traced-ship.ts';

test('the span of each task is a child of the span of its own call', async () => {
  const exporter = new InMemorySpanExporter();
  const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  provider.register();
  const stateMachines = { ...serviceStateMachines, order };
  await simulateCluster({ seed: 1, faults: false, stateMachines }, async (cluster) => {
    const jobs = await Jobs.open(cluster, { threads: false, modules: { [shipUrl.href]: ship } });
    const place = await orderRoute(cluster, jobs);
    await Promise.all([place('17', '12 Mill Lane'), place('18', '3 High Street')]);
    await cluster.sleep(5_000);
  });
  await provider.forceFlush();

  const named = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);
  const calls = named('place order').map((span) => [span.spanContext().traceId, span.spanContext().spanId]);
  const tasks = named('ship order').map((span) => [
    span.spanContext().traceId,
    span.parentSpanContext?.spanId,
  ]);
  expect(new Set(calls.map(([traceId]) => traceId)).size).toBe(2);
  expect(tasks.sort()).toEqual(calls.sort());
});
