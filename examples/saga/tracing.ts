/** Reports the calls of actors and the attempts of their tasks to OpenTelemetry. */
import * as otel from '@opentelemetry/api';
import { BatchSpanProcessor, NodeTracerProvider, type SpanExporter } from '@opentelemetry/sdk-trace-node';
import { enableTracing } from 'quorate/services';

export function startTracing(exporter: SpanExporter): NodeTracerProvider {
  const provider = new NodeTracerProvider({ spanProcessors: [new BatchSpanProcessor(exporter)] });
  provider.register();
  enableTracing(otel);
  return provider;
}
