// @module-tag slow
// @module-tag rotating
/** The traces of plain jobs, with the real OpenTelemetry SDK. */
import * as otel from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { Cluster } from '@quorate/cluster';
import { enableTracing, Jobs, Kv } from '@quorate/services';
import { beforeEach, expect, test } from 'vitest';
import { patient } from '../processes/child.ts';

const task = new URL('./traced-task.mjs', import.meta.url);
const tracingTask = new URL('./traced-task.mjs?sdk', import.meta.url);
const exporter = new InMemorySpanExporter();
const start = (nodes = 1) => Cluster.start({ nodes, storage: 'memory' });
const caller = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), traceFlags: 1 };
const headerOf = (spanId: string | undefined) => `00-${caller.traceId}-${spanId}-01`;
const traced = <Result>(run: () => Result) =>
  otel.context.with(otel.trace.setSpanContext(otel.ROOT_CONTEXT, caller), run);
const lastSpanId = () => exporter.getFinishedSpans().at(-1)?.spanContext().spanId;

beforeEach(() => {
  exporter.reset();
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
  enableTracing(otel);
  return () => {
    enableTracing(undefined);
    for (const part of [otel.trace, otel.context, otel.propagation]) part.disable();
  };
});

test.each([false, true])('each attempt continues the trace of its caller, threads: %s', async (threads) => {
  await using cluster = await start();
  await using jobs = await Jobs.open(cluster, { ...patient, threads, work: ['default'], concurrency: 1 });
  await using kv = await Kv.open(cluster, patient);
  for (const call of [
    async () => jobs.wait(await jobs.enqueue(task, 1, { ...patient, id: 'mail' })),
    async () =>
      jobs.wait(await kv.transact((transaction) => jobs.enqueue(task, 1, { transaction }), patient)),
    () => jobs.run(task, 1),
    () => jobs.run(task, 1, { id: 'timed', attemptTimeoutMs: 60_000 }),
  ])
    expect(await traced(call)).toMatchObject({
      traceparent: headerOf(lastSpanId()),
      ...(!threads && { active: lastSpanId() }),
    });
  await expect(traced(() => jobs.run(task, 'throw', { retries: 1 }))).rejects.toThrow('too far');
  await expect(traced(() => jobs.run(task, 'hang', { retries: 0, attemptTimeoutMs: 50 }))).rejects.toThrow(
    'timed out',
  );
  const results = new Set<string>();
  for await (const result of traced(() => jobs.map(task, Array(100).fill(1))))
    results.add(JSON.stringify(result));

  const spans = exporter.getFinishedSpans();
  expect([spans.length, results.size]).toEqual([107, 100]);
  expect(new Set(spans.map((span) => span.parentSpanContext?.spanId))).toEqual(new Set([caller.spanId]));
  expect(spans[0]).toMatchObject({
    name: expect.stringMatching(/^task .*traced-task.mjs$/),
    attributes: { 'quorate.job': 'mail' },
  });
  expect(spans.flatMap(({ attributes }) => attributes['error.type'] ?? [])).toEqual([
    'RangeError',
    'RangeError',
    'TimeoutError',
  ]);
  // The trace is no part of a job's identity, and does not pass to the next job.
  await jobs.enqueue(task, 1, { ...patient, id: 'mail' });
  expect(JSON.stringify(await jobs.run(task, 1))).not.toContain(caller.traceId);
});

test("a thread that traces too makes its worker's span active", async () => {
  await using cluster = await start();
  await using jobs = await Jobs.open(cluster, { ...patient, work: ['default'] });
  expect(await traced(() => jobs.run(tracingTask, 1))).toEqual({
    traceparent: headerOf(lastSpanId()),
    active: lastSpanId(),
  });
});

test("on the nodes, a task gets its caller's trace, and has a span if its thread traces", async () => {
  await using cluster = await start(3);
  await using jobs = await Jobs.open(cluster, patient);
  expect(await traced(() => jobs.run(task, 1))).toEqual({ traceparent: headerOf(caller.spanId) });
  expect(await jobs.run(task, 1)).toEqual({});
  const seen = await traced(() => jobs.run<{ active: string }>(tracingTask, 1));
  expect(seen).toMatchObject({ traceparent: headerOf(seen.active), parent: caller.spanId });
});
