/** All tests of the contract of `Kv`, `Locks` and `Names`. */
import * as exactWatches from './exact-watches.ts';
import * as keys from './keys.ts';
import * as leases from './leases.ts';
import * as lockSets from './lock-sets.ts';
import * as locks from './locks.ts';
import * as names from './names.ts';
import * as shards from './shards.ts';
import * as starvation from './starvation.ts';
import type { ContractTest } from './test-cluster.ts';
import * as transactions from './transactions.ts';
import * as twoPhase from './two-phase-commit.ts';

export const contract: readonly ContractTest[] = [
  keys,
  leases,
  transactions,
  locks,
  names,
  shards,
  twoPhase,
  exactWatches,
  lockSets,
  starvation,
].flatMap((tests) => Object.values(tests));
