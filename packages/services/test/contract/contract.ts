/** All tests of the contract of `Kv`, `Locks` and `Names`. */
import * as keys from './keys.ts';
import * as leases from './leases.ts';
import * as locks from './locks.ts';
import * as names from './names.ts';
import type { ContractTest } from './test-cluster.ts';
import * as transactions from './transactions.ts';

export const contract: readonly ContractTest[] = [keys, leases, transactions, locks, names].flatMap((tests) =>
  Object.values(tests),
);
