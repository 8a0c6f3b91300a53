/** A simulated cluster with two workflows' groups and an actor to call. */
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import {
  defineDurableActor,
  serviceStateMachines,
  type WorkflowDefinition,
  Workflows,
  type WorkflowsOptions,
} from '../../src/index.ts';
import runActor from '../../src/workflows/actor.ts';

export const patient = { timeoutMs: 120_000 };

export const stock = defineDurableActor({
  state: { count: 0 },
  methods: {
    add: ({ state }, count: number) => (state.count += count),
    refuse() {
      throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
    },
  },
});

export interface Shop {
  readonly cluster: WorkloadCluster;
  open<Input, Result>(
    definition: WorkflowDefinition<Input, Result>,
    options?: WorkflowsOptions & { readonly name?: 'order' | 'parcel' },
  ): Promise<Workflows<Input, Result>>;
}

export async function simulateShop(
  play: (shop: Shop) => Promise<void>,
  { seed = 1, faults = false } = {},
): Promise<void> {
  const stateMachines = { ...serviceStateMachines, stock, order: runActor, parcel: runActor };
  await simulateCluster({ algorithm: 'raft', seed, faults, stateMachines }, (cluster) =>
    play({
      cluster,
      open: (definition, { name = 'order', ...options } = {}) =>
        Workflows.open(cluster, name, definition, { ...patient, ...options }),
    }),
  );
}

export async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}
