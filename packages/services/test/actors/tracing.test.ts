// @module-tag slow
// @module-tag rotating
/** Traces through calls, messages, jobs and replies, with the real SDK on a simulated cluster. */
import * as otel from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import {
  DurableActors,
  defineDurableActor,
  defineTask,
  defineWorkflow,
  enableTracing,
  Jobs,
  type Reply,
  serviceStateMachines,
} from '@quorate/services';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Traces, tracesMax } from '../../src/actors/replicated/traces.ts';
import { simulateShop } from '../workflows/shop.ts';
import { patient } from './auction-house.ts';

const exporter = new InMemorySpanExporter();
beforeAll(() => new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register());
afterAll(() => {
  enableTracing(undefined);
  for (const api of [otel.trace, otel.context, otel.propagation]) api.disable();
});

const taskUrl = new URL('./job-id.mjs', import.meta.url);
const walker = defineDurableActor({
  state: {},
  tasks: { work: taskUrl },
  timers: { work: ({ enqueue }) => enqueue('work', null) },
  methods: {
    /** Passes through these definitions, and then enqueues a job. */
    walk({ id, send, enqueue }, [next, ...rest]: string[]) {
      if (next === undefined) enqueue('work', null);
      else send(next, id)['walk']?.(rest);
    },
    /** The reply is an error, which begins a chain of two jobs. */
    ask: ({ id, send }, name: string) => void send(name, id, { reply: 'again', context: 2 })['refuse']?.(),
    refuse() {
      throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
    },
    workAtOnce: ({ setTimer, nowMs }) => setTimer('work', nowMs),
    echo: (_, ...args: unknown[]) => args,
  },
  replies: {
    again({ enqueue }, { context }: Reply<unknown, number>) {
      if (context) enqueue('work', null, { reply: 'again', context: context - 1 });
    },
  },
});

const open = (cluster: WorkloadCluster, name: string, jobs?: Jobs) =>
  DurableActors.open(cluster, name, walker, { ...patient, jobs });

/** The jobs wait in their outboxes until the story has ended. @returns for each attempt, its actor and its parent */
async function parentsAfter(
  story: (left: Awaited<ReturnType<typeof open>>, cluster: WorkloadCluster) => Promise<unknown>,
): Promise<string[]> {
  exporter.reset();
  enableTracing(otel);
  const stateMachines = { ...serviceStateMachines, left: walker, right: walker };
  await simulateCluster({ seed: 1, faults: false, stateMachines }, async (cluster) => {
    const jobs = await Jobs.open(cluster, {
      ...patient,
      threads: false,
      modules: { [taskUrl.href]: defineTask(() => null) },
    });
    // The services have to reach the version that stores traces. The actors reach theirs during the story.
    await cluster.sleep(3_000);
    await story(await open(cluster, 'left'), cluster);
    for (const name of ['left', 'right']) await open(cluster, name, jobs);
    await cluster.sleep(5_000);
  });
  const spans = exporter.getFinishedSpans();
  return spans
    .filter(({ name }) => name.startsWith('task '))
    .map(({ attributes, parentSpanContext: parent }) => {
      if (parent === undefined) return 'a new trace';
      const call = spans.find((span) => span.spanContext().spanId === parent.spanId);
      expect(call?.spanContext().traceId).toBe(parent.traceId);
      return `${attributes['quorate.actor']} in ${call?.name} of ${call?.attributes['quorate.actor']}`;
    })
    .sort();
}

test('calls that share an entry keep their own traces through messages, replies and jobs', async () => {
  const parents = await parentsAfter((left) =>
    Promise.all([
      left.at('a').walk([]),
      left.at('b', { idempotencyKey: 'once' }).walk(['left', 'right', 'left']),
      left.at('c').walk(['right']),
      left.at('c').ask('right'),
    ]),
  );
  expect(parents).toEqual([
    'a in left.walk of a',
    'b in left.walk of b',
    'c in left.ask of c',
    'c in left.ask of c',
    'c in left.walk of c',
  ]);
});

test('a trace survives a failover', async () => {
  const parents = await parentsAfter(async (left, cluster) => {
    await left.at('a').walk([]);
    const group = await cluster.openGroup('left', { stateMachine: 'left' });
    await cluster.faults.kill(group.status().leader ?? expect.unreachable());
  });
  expect(parents).toEqual(['a in left.walk of a']);
});

test('a trace ends after 64 handlers and at a timer, and is carried only if it is sampled', async () => {
  const unsampled = { traceId: '1'.repeat(32), spanId: '2'.repeat(16), traceFlags: otel.TraceFlags.NONE };
  const parents = await parentsAfter((left) =>
    Promise.all([
      left.at('64').walk(Array(63).fill('left')),
      left.at('65').walk(Array(64).fill('left')),
      left.at('timer').workAtOnce(),
      left.at('timer').echo(),
      otel.context.with(otel.trace.setSpanContext(otel.ROOT_CONTEXT, unsampled), () => left.at('a').walk([])),
    ]),
  );
  expect(parents).toEqual(['64 in left.walk of 64', ...Array(3).fill('a new trace')]);
});

test('a failure marks its span, and neither a handler nor an idempotency key sees the trace', async () => {
  await parentsAfter(async (left) => {
    await expect(left.at('a').refuse()).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
    for (const api of [otel, otel, undefined]) {
      enableTracing(api);
      expect(await left.at('a', { idempotencyKey: 'once' }).echo(1)).toEqual([1]);
    }
  });
  const attributes = { 'quorate.definition': 'left', 'quorate.method': 'refuse', 'error.type': 'SOLD_OUT' };
  expect(exporter.getFinishedSpans()).toMatchObject([
    {
      name: 'left.refuse',
      kind: otel.SpanKind.CLIENT,
      status: { code: otel.SpanStatusCode.ERROR },
      attributes,
    },
    ...Array(2).fill({ name: 'left.echo', status: { code: otel.SpanStatusCode.UNSET } }),
  ]);
});

test('anything but the whole API is rejected', () => {
  for (const api of [null, true, {}, otel.trace, { trace: otel.trace }])
    expect(() => enableTracing(api as never)).toThrow('@opentelemetry/api');
});

test('a replica ignores what is no trace, and forgets the oldest at its limit', () => {
  const [traces, trace] = [new Traces(), `${'a'.repeat(48)}1`];
  for (const field of [null, 1, [trace], trace.repeat(2)]) traces.set(0, field);
  expect(traces.fieldFor([[0, null]])).toEqual([]);
  for (let number = 0; number <= tracesMax; number++) traces.set(number, trace);
  expect([0, 1, tracesMax].map((number) => traces.get(number))).toEqual([undefined, trace, trace]);
});

test('a run of a workflow is one trace, through more turns than a trace has hops, another worker and a child', async () => {
  exporter.reset();
  enableTracing(otel);
  const order = defineWorkflow({
    steps: { look: () => otel.trace.getActiveSpan()?.spanContext().traceId },
    async run({ steps, sleep, waitFor, child }, sleeps: number | 'child'): Promise<unknown[]> {
      const first = await steps.look();
      if (sleeps === 'child') return [first];
      for (let count = 0; count < sleeps; count++) await sleep(50);
      await waitFor('go');
      return [first, await child('order', 'child', { version: 1 }), await steps.look()].flat();
    },
  });
  await simulateShop(async ({ cluster, open }) => {
    const first = await open(order);
    const request = await otel.trace.getTracer('app').startActiveSpan('request', async (span) => {
      await first.at('in a request').start(70);
      return span.spanContext().traceId;
    });
    await otel.context.with(otel.ROOT_CONTEXT, () => first.at('alone').start(1));
    await cluster.sleep(1_000);
    await first.close();
    const second = await open(order);
    for (const id of ['in a request', 'alone']) await second.at(id).notify('go');
    expect(await second.at('in a request').result()).toEqual([request, request, request]);
    const [own, ...later] = await second.at('alone').result();
    expect([own, ...later]).toEqual([expect.not.stringMatching(request), `${own}`, own]);
  });
  expect(exporter.getFinishedSpans().filter(({ name }) => name === 'step look')).toHaveLength(6);
});
