/** An app with every service, on the real `Cluster` in a simulated process. */
import { type Cluster, type ClusterOptions, defineServiceActor } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { defineActor } from '@quorate/core';
import type { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import {
  AvailableKv,
  collection,
  DurableActors,
  defineDurableActor,
  defineTask,
  defineWorkflow,
  Files,
  Jobs,
  Kv,
  Locks,
  Names,
  Workflows,
} from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';
import runActor from '../../src/workflows/actor.ts';
// The time of a World would not wait for the first `Workflows.open` to load this.
import '../../src/workflows/run-client.ts';

export const patient = { timeoutMs: 60_000 };
export const ttlMs = 5_000;
export const etcd = { endpoints: ['http://etcd:2379'], prefix: '/app' };

export const urls = {
  journal: new URL('simulated:journal'),
  box: new URL('simulated:box'),
  flow: new URL('simulated:flow'),
  echo: new URL('simulated:echo'),
  serviceEcho: new URL('simulated:service-echo'),
  /** Stores its input under the input's id, and returns it. */
  keep: new URL('keep.js', import.meta.url),
  fail: new URL('fail.js', import.meta.url),
};

export const machines = {
  stateMachine: urls.journal,
  stateMachines: { journal: urls.journal, box: urls.box, flow: urls.flow },
};

export interface Value {
  readonly id: string;
  readonly items: number[];
}

const journal = defineStateMachine({ version: 1 }, () => {
  let values = new Map<string, Value>();
  return {
    apply: (value: Value) => void values.set(value.id, value),
    query: ({ id }: Pick<Value, 'id'>) => values.get(id) ?? false,
    snapshot: () => [...values],
    restore(saved) {
      values = new Map(saved as [string, Value][]);
    },
  };
});

export const box = defineDurableActor({
  state: { value: false as Value | false, name: '' },
  indexes: { byName: ['name'] },
  collections: { values: collection<string, Value>() },
  timers: { open: () => undefined },
  methods: {
    openLater: ({ setTimer }) => setTimer('open', Date.UTC(2100, 0)),
    keep({ state, collections }, value: Value) {
      state.value = value;
      state.name = value.id;
      collections.values.set(value.id, value);
    },
    refuse() {
      throw new Error('not allowed');
    },
  },
  transactions: {
    keepInAll(boxes, value: Value) {
      for (const one of boxes) this.keep(one, value);
    },
  },
});

export const flow = defineWorkflow({
  version: 1,
  run: ({ waitFor }, value: Value) => waitFor('go').then(() => value),
});

const echo = ({ argument }: { readonly argument: unknown }) => ({
  receive: (message: unknown) => message ?? argument,
});

export const modules = {
  [urls.journal.href]: journal,
  [urls.box.href]: box,
  [urls.flow.href]: runActor,
  [urls.echo.href]: defineActor(echo),
  [urls.serviceEcho.href]: defineServiceActor(echo),
  ...simulatedWorkerModules([
    [
      urls.keep,
      defineTask((value: Value, { put }) => {
        put(value.id, value);
        return value;
      }),
    ],
    [urls.fail, defineTask(() => Promise.reject(new Error('it always fails')))],
  ]),
};

export interface Setting {
  readonly storage: NonNullable<ClusterOptions['storage']>;
  readonly shards?: number;
}

export type App = Awaited<ReturnType<typeof startApp>>;

export async function startApp(world: World, { storage, shards }: Setting) {
  const spawn = () =>
    world.machine('host').spawn({
      modules,
      services: [...builtInServices, databaseService],
    });
  const process = spawn();
  const cluster = await process.start({ storage, ...machines });
  const services = await openServices(cluster, shards);
  await services.db.run('create table if not exists t (id, bytes)', [], patient);
  return { world, spawn, process, ...services };
}

export async function openServices(cluster: Cluster, shards?: number) {
  const withPeers = <T>(open: () => Promise<T>) => (cluster.isOnStore ? (undefined as never) : open());
  const kv = await Kv.open(cluster, { ...patient, ...(shards && { shards }) });
  const [locks, names, jobs, boxes, flows, db, group, files, available] = await Promise.all([
    Locks.open(cluster, { ...patient, ttlMs }),
    Names.open(cluster, { ...patient, ttlMs }),
    Jobs.open(cluster, { ...patient, ttlMs, concurrency: 4 }),
    DurableActors.open(cluster, 'box', box, patient),
    Workflows.open(cluster, 'flow', flow, { ...patient, work: false }),
    Database.open(cluster, 'db', patient),
    cluster.openGroup('journal', { ...patient, stateMachine: urls.journal }),
    withPeers(() => Files.open(cluster, { ...patient, ttlMs, blockBytes: 1_024, smallFileBytes: 0 })),
    withPeers(() => AvailableKv.open(cluster, patient)),
  ]);
  return { cluster, kv, locks, names, jobs, boxes, flows, db, group, files, available };
}
