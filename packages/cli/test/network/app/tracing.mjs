/** Traces every call of this process with OpenTelemetry's SDK. */
import * as otel from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { enableTracing } from 'quorate/services';

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
enableTracing(otel);

export const spanNames = () => [...new Set(exporter.getFinishedSpans().map(({ name }) => name))];
