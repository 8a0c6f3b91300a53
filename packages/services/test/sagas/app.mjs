/** One process of the shop. It takes the options of its cluster and a folder with the modules of the saga example. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs, Kv } from '@quorate/services';

process.on('disconnect', () => process.exit(1));
const patient = { timeoutMs: 120_000 };
const folder = process.argv[3];
const stateMachines = Object.fromEntries(
  ['order', 'stock', 'payment'].map((name) => [name, pathToFileURL(join(folder, `${name}.js`))]),
);
const cluster = await Cluster.start({
  ...JSON.parse(process.argv[2]),
  stateMachines,
  startTimeoutMs: patient.timeoutMs,
});
cluster.on('warning', ({ message }) => process.send({ warning: message }));
await cluster.ready(patient);

const jobOptions = { ttlMs: 2_000, ...patient };
const jobs = await Jobs.open(cluster, { work: [], ...jobOptions });
const kv = await Kv.open(cluster, patient);
const actors = {};
for (const [name, url] of Object.entries(stateMachines))
  actors[name] = await DurableActors.open(cluster, name, (await import(url)).default, { jobs, ...patient });
const orders = await cluster.openGroup('order', { stateMachine: 'order', ...patient });

let exporter;
let provider;

const calls = {
  actor: (name, id, method, ...args) => actors[name].at(id, patient)[method](...args),
  async states(name) {
    const states = {};
    for await (const { id, state } of actors[name].list('', patient)) states[id] = state;
    return states;
  },
  async trace() {
    const sdk = await import('@opentelemetry/sdk-trace-node');
    exporter = new sdk.InMemorySpanExporter();
    provider = (await import(pathToFileURL(join(folder, 'tracing.js')))).startTracing(exporter);
  },
  placeInSpan: async (id, purchase, options) =>
    (await import('@opentelemetry/api')).trace.getTracer('shop').startActiveSpan(`request ${id}`, (span) =>
      actors.order
        .at(id, { ...patient, ...options })
        .place(purchase)
        .finally(() => span.end()),
    ),
  async spans() {
    await provider.forceFlush();
    return exporter.getFinishedSpans().map((span) => ({
      ...span.spanContext(),
      name: span.name,
      parentId: span.parentSpanContext?.spanId,
      actor: span.attributes['quorate.actor'],
    }));
  },
  hasParcel: async (id) => (await kv.get(`parcels/${id}`, patient)) !== undefined,
  work: async (options = { concurrency: 1 }) =>
    void (await Jobs.open(cluster, { work: ['default'], ...options, ...jobOptions })),
  leads: () => cluster.here.includes(orders.status().leader),
  backup: (folder) => cluster.backup(folder, patient),
};

process.on('message', async ({ id, name, args }) => {
  try {
    process.send({ id, result: await calls[name](...args) });
  } catch (error) {
    process.send({ id, error: error.stack });
  }
});
process.send({ isReady: true });
