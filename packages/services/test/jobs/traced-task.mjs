/** Returns what it sees of its trace. With `?sdk` in its URL, it traces in its own thread. */
import * as otel from '@opentelemetry/api';
import { defineTask, enableTracing } from '@quorate/services';

if (import.meta.url.endsWith('?sdk')) {
  const { NodeTracerProvider } = await import('@opentelemetry/sdk-trace-node');
  new NodeTracerProvider().register();
  enableTracing(otel);
}

export default defineTask(async (input, { traceparent }) => {
  if (input === 'throw') throw new RangeError('too far');
  if (input === 'hang') await new Promise(() => undefined);
  const active = otel.trace.getActiveSpan();
  return { traceparent, active: active?.spanContext().spanId, parent: active?.parentSpanContext?.spanId };
});
