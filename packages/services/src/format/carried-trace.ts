/**
 * A sampled trace as calls, messages and jobs carry it: one string in a trailing field, which earlier releases ignore.
 * Logs and jobs store it, so its form never changes.
 */

export interface TraceOrigin {
  readonly traceId: string;
  /** The parent of the spans that continue the trace. */
  readonly spanId: string;
  /** How many handlers and tasks have passed the trace on. */
  readonly hops: number;
  /** For the job of a durable actor: the beginning of the actor's id. */
  readonly actor?: string | undefined;
}

/** A loop of messages or jobs must not extend one trace forever. */
const hopsMax = 64;
const form = /^([0-9a-f]{32})([0-9a-f]{16})(\d{1,2})(?: (.{1,100}))?$/su;

/** The most that a trace without an actor adds to an entry. */
export const traceBytes = 56;

/** Any other value in the field has to be ignored, because an earlier release would not fail the command either. */
export function isTrace(field: unknown): field is string {
  return typeof field === 'string' && form.test(field);
}

export function parseTrace(field: unknown): TraceOrigin | undefined {
  const match = typeof field === 'string' ? form.exec(field) : null;
  if (match === null) return undefined;
  const [, traceId = '', spanId = '', hops, actor] = match;
  return { traceId, spanId, hops: Number(hops), actor };
}

/** @returns undefined if the trace ends here */
export function formatTrace(
  { traceId, spanId }: Omit<TraceOrigin, 'hops'>,
  hops: number,
): string | undefined {
  return hops > hopsMax ? undefined : `${traceId}${spanId}${hops}`;
}

/** The trace of the messages and jobs of a handler that has run for this one. */
export function nextHop(field: unknown): string | undefined {
  const origin = parseTrace(field);
  return origin && formatTrace(origin, origin.hops + 1);
}

export function withActor(trace: string, id: string): string {
  return `${trace} ${/^.{0,100}/su.exec(id)?.[0]}`;
}
