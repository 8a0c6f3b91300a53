/** A task that continues the trace of the call that has caused it. */
import { propagation, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { defineTask } from 'quorate/services';

export default defineTask(({ address, carrier }: { address: string; carrier: Record<string, string> }) => {
  const parent = propagation.extract(ROOT_CONTEXT, carrier);
  return trace.getTracer('shop').startActiveSpan('ship order', {}, parent, async (span) => {
    try {
      return `shipped to ${address}`; // A real task would call a parcel service here.
    } finally {
      span.end();
    }
  });
});
