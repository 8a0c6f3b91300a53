/** Spans for the calls of durable actors and for the attempts of tasks. The app supplies OpenTelemetry. */
import { type CodedError, messageOf } from '@quorate/core';
import { formatTrace, parseTrace } from './format/carried-trace.ts';
import type { Outcome } from './format/job-messages.ts';
import { invalid } from './format/limits.ts';
import { workflowTask } from './format/queue-messages.ts';

interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
  readonly isRemote?: boolean;
}

interface Span {
  spanContext(): SpanContext;
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { code: number; message: string }): unknown;
  end(): void;
}

interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
}

/** The part of `@opentelemetry/api` 1.x that is used. */
interface Api {
  readonly ROOT_CONTEXT: Context;
  readonly context: { active(): Context; with<Result>(context: Context, run: () => Result): Result };
  readonly trace: {
    getTracer(name: string): { startSpan(name: string, options: object, parent?: Context): Span };
    getSpanContext(context: Context): SpanContext | undefined;
    isSpanContextValid(span: SpanContext): boolean;
    setSpan(context: Context, span: Span): Context;
    setSpanContext(context: Context, span: SpanContext): Context;
  };
}

export interface AttemptSpan {
  /** The W3C header that makes this span a parent. It is undefined if the span has no id, as without an SDK. */
  readonly traceparent: string | undefined;
  /** Makes the span active in `run`. */
  within<Result>(run: () => Result): Result;
  /** An attempt that was given up has no outcome. */
  end(outcome?: Outcome): void;
}

const spanKind = { client: 2, consumer: 4 };
const errorStatus = 2;
const sampledFlag = 1;
/** In the context of a task: the hops of the calls and jobs that it makes. */
const hopsKey = Symbol('quorate.hops');

let enabled: Api | undefined;

/**
 * Makes this thread report an OpenTelemetry span for each call of a durable actor and each attempt of a task. A sampled
 * trace follows messages, jobs and replies, also into other processes.
 *
 * @param api The module `@opentelemetry/api`, or `undefined` to stop.
 * @throws `ERR_OPTION_INVALID` for any other value.
 */
export function enableTracing(
  api: { readonly trace: object; readonly context: object; readonly ROOT_CONTEXT: object } | undefined,
): void {
  const given = api as Api | undefined;
  const isApi = typeof given?.trace?.getTracer === 'function' && given.context && given.ROOT_CONTEXT;
  if (given !== undefined && !isApi)
    throw invalid(
      'api',
      api,
      'all exports of the module @opentelemetry/api (import * as otel), or undefined',
    );
  enabled = given;
}

export function isTracing(): boolean {
  return enabled !== undefined;
}

/** The trace for a job that is created now. It is undefined unless a sampled span is active. */
export function activeTrace(): string | undefined {
  if (enabled === undefined) return undefined;
  const span = enabled.trace.getSpanContext(enabled.context.active());
  return span && traceBelow(enabled, span);
}

/** The span is not made active, because the timers and batches that a call starts also serve other calls. */
export async function traceCall(
  { definition, id, method }: { readonly definition: string; readonly id: string; readonly method: string },
  call: (trace?: string) => Promise<unknown>,
): Promise<unknown> {
  const api = enabled;
  if (api === undefined) return call();
  const span = api.trace.getTracer('quorate').startSpan(`${definition}.${method}`, {
    kind: spanKind.client,
    attributes: { 'quorate.definition': definition, 'quorate.actor': id, 'quorate.method': method },
  });
  try {
    return await call(traceBelow(api, span.spanContext()));
  } catch (error) {
    const { code, details, name } = Object(error) as Partial<CodedError>;
    fail(span, details?.['code'] ?? code ?? name, messageOf(error));
    throw error;
  } finally {
    span.end();
  }
}

/**
 * @param trace what the job carries. Without one, the span begins a trace.
 * @returns undefined while tracing is off
 */
export function beginAttemptSpan(
  module: string,
  jobId: string | undefined,
  trace: unknown,
): AttemptSpan | undefined {
  // A turn of a workflow has a span in the trace of its run instead.
  if (enabled === undefined || module === workflowTask) return undefined;
  return beginSpanBelow(enabled, `task ${module}`, { 'quorate.job': jobId }, trace);
}

/** Runs one job of a workflow's run. @param trace that of the run. Without one, the span begins a trace. */
export function traceTurn<Result>(
  workflow: string,
  id: string,
  trace: string,
  run: () => Promise<Result>,
): Promise<Result> {
  if (enabled === undefined) return run();
  return inSpan(beginSpanBelow(enabled, `workflow ${workflow}`, { 'quorate.actor': id }, trace), run);
}

/** Runs one attempt of a step, inside `traceTurn`. */
export function traceStep<Result>(name: string, key: string, run: () => Promise<Result>): Promise<Result> {
  const trace = activeTrace();
  if (enabled === undefined || trace === undefined) return run();
  return inSpan(beginSpanBelow(enabled, name, { 'quorate.step': key }, trace), run);
}

async function inSpan<Result>(span: AttemptSpan, run: () => Promise<Result>): Promise<Result> {
  try {
    const result = await span.within(run);
    span.end(['complete', null, []]);
    return result;
  } catch (error) {
    const { name = 'Error', code = null } = Object(error) as Partial<CodedError>;
    span.end(['fail', { name, message: messageOf(error), code, stack: null }]);
    throw error;
  }
}

function beginSpanBelow(api: Api, name: string, own: object, trace: unknown): AttemptSpan {
  const origin = parseTrace(trace);
  const root = rootOfTask(api, origin?.hops);
  const remote = origin && { traceId: origin.traceId, spanId: origin.spanId, traceFlags: sampledFlag };
  const parent = remote ? api.trace.setSpanContext(root, { ...remote, isRemote: true }) : root;
  const attributes = { 'quorate.actor': origin?.actor, ...own };
  const span = api.trace
    .getTracer('quorate')
    .startSpan(name, { kind: spanKind.consumer, attributes }, parent);
  return {
    traceparent: api.trace.isSpanContextValid(span.spanContext()) ? headerOf(span.spanContext()) : undefined,
    within: (run) => api.context.with(api.trace.setSpan(parent, span), run),
    end(outcome) {
      if (outcome === undefined) fail(span, 'ERR_ABORTED', 'the attempt was given up');
      else if (outcome[0] !== 'complete') fail(span, outcome[1].code ?? outcome[1].name, outcome[1].message);
      span.end();
    },
  };
}

/** For the thread of a task: the span that its worker has begun, and will end. */
export function joinAttemptSpan(traceparent: string, trace: unknown): AttemptSpan {
  const [, traceId = '', spanId = '', flags] = traceparent.split('-');
  const remote = { traceId, spanId, traceFlags: Number(flags), isRemote: true };
  return {
    traceparent,
    within(run) {
      if (enabled === undefined) return run();
      const root = rootOfTask(enabled, parseTrace(trace)?.hops);
      return enabled.context.with(enabled.trace.setSpanContext(root, remote), run);
    },
    end: () => undefined,
  };
}

/** The W3C header for a task whose worker reports no spans. */
export function traceparentOf(trace: unknown): string | undefined {
  const origin = parseTrace(trace);
  return origin && headerOf({ ...origin, traceFlags: sampledFlag });
}

function rootOfTask(api: Api, hops = 0): Context {
  return api.ROOT_CONTEXT.setValue(hopsKey, hops + 1);
}

function headerOf({ traceId, spanId, traceFlags }: SpanContext): string {
  return `00-${traceId}-${spanId}-0${traceFlags & sampledFlag}`;
}

function traceBelow(api: Api, span: SpanContext): string | undefined {
  if ((span.traceFlags & sampledFlag) === 0) return undefined;
  return formatTrace(span, Number(api.context.active().getValue(hopsKey) ?? 0));
}

function fail(span: Span, type: unknown, message: string): void {
  span.setAttribute('error.type', String(type));
  span.setStatus({ code: errorStatus, message });
}
