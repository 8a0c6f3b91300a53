/** What a planted bug is, and the replacements that several of them share. */
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import type { ReadSet, Write } from '../../src/format/message.ts';
import type { ShardAccess } from '../../src/transactions/coordinator.ts';
import type { ContractTest, TestCluster } from './test-cluster.ts';

export interface PlantedBug {
  readonly test: ContractTest;
  readonly bug: string;
  /** Called anew for each run. `cluster` gives the cluster once the test has begun. */
  readonly plant: (cluster: () => TestCluster) => readonly Removal[];
  /** How the test fails. */
  readonly red: RegExp;
}

export const doesNothing = (path: string): Removal => method(path, () => () => undefined);

export const validatesOnly = (some: (reads: ReadSet, writes: readonly Write[]) => ReadSet): Removal =>
  method(
    'services/src/transactions/transaction.ts#Attempt#end',
    (end) =>
      (self, ...given) =>
        end
          .call(self, ...given)
          .map((access: ShardAccess) => ({ ...access, reads: some(access.reads, access.writes) })),
  );

export const onlyWrittenKeys = validatesOnly((reads, writes) => ({
  ...reads,
  keys: reads.keys.filter(([key]) => writes.some(([written]) => written === key)),
}));
