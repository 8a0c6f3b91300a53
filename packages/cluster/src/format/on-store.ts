/** What differs for the callers of a cluster that keeps its log in a store: etcd or PostgreSQL. */
import { CodedError, type NodeId } from '@quorate/core';

/** The name of an instance's only node. */
export const localNodeName = 'local' as NodeId;

/** The largest command on etcd, encoded. It leaves room in a request of 1.5 MiB for keys and framing. */
export const storeCommandBytesMax = 1.25 * 2 ** 20;

/** How far lease time on etcd can run ahead of the clocks: see `store/node/shared-lease-clock.ts`. */
export const storeLeaseSlackMs = 250;

/** Why an instance cannot change members, leaders or the algorithm. */
export const operatedByStore = 'the store orders and keeps the log, so its servers are up to its operator';

/** The error for a feature that a store cannot offer. */
export function notOnStore(feature: string, reason: string): CodedError {
  const line = `${feature} is not available with storage.etcd or storage.postgres: ${reason}`;
  return new CodedError('ERR_OPTION_INVALID', line, { option: feature });
}
