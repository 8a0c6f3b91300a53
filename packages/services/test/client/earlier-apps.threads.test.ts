/** Code that was written for earlier releases. The type check of the tests verifies that it still compiles. */
import { type ActorSource, Cluster, type ServiceActors } from '@quorate/consensus';
import { AvailableKv, type Entry, Files, Kv, type Transaction } from '@quorate/services';
import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import type { AnyDefinition } from '../../../consensus/src/replication/state-machine.ts';

const patient = { timeoutMs: 30_000 };

/** Has only the members that `ActorSource` required when it was first released. */
function wrapperOf(cluster: Cluster): ActorSource {
  return {
    clock: cluster.clock,
    stopped: cluster.stopped,
    members: (options) => cluster.members(options),
    async openGroup<D extends AnyDefinition>(...given: Parameters<Cluster['openGroup']>) {
      const group = await cluster.openGroup<D>(...given);
      return {
        propose: group.propose.bind(group),
        query: group.query.bind(group),
        session: group.session.bind(group),
        status: group.status.bind(group),
        reconfigure: group.reconfigure.bind(group),
      };
    },
    async spawn<M, R>(...given: Parameters<Cluster['spawn']>): Promise<ServiceActors<M, R>> {
      const { at, nodes } = await cluster.spawn<M, R>(...given);
      return { at, nodes };
    },
  };
}

test('the services work through a wrapper of the first release, and newer calls name what it lacks', async () => {
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const wrapper = wrapperOf(cluster);

  const files = await Files.open(wrapper, patient);
  await files.writeFile('/a', 'text', patient);
  expect(await files.readFile('/a', 'utf8')).toBe('text');

  const available = await AvailableKv.open(wrapper, patient);
  await available.put('a', 1, patient);
  expect(await available.get('a', patient)).toMatchObject({ values: [1] });

  const kv = await Kv.open(wrapper, patient);
  await kv.transact(async (transaction) => transaction.put('a', 1), patient);
  const list = (...given: Parameters<Kv['list']>) => kv.list(...given);
  const values = [];
  for await (const { value } of list('a')) values.push(value);
  expect(values).toEqual([1]);
  expectTypeOf<ReturnType<Transaction['list']>>().toEqualTypeOf<AsyncIterable<Entry>>();

  await expect(kv.put('b', 1, { ttlMs: 1_000 })).rejects.toThrow('has no followVersion');
});
