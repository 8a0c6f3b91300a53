/** Makes a test of the contract run on a store with and without shards. */
import { Kv } from '@quorate/services';
import { type ContractTest, patient } from './test-cluster.ts';

export function onShards(test: ContractTest, shards = 3): ContractTest {
  return {
    ...test,
    name: `over shards, ${test.name}`,
    async run(cluster) {
      await Kv.open(cluster.addClient(), { shards, ...patient });
      await test.run(cluster);
    },
  };
}
