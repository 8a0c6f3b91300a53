/** Quorate among its peers. */

import { Cluster } from '@quorate/cluster';
import { Kv, Locks } from '@quorate/services';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { withStarted } from '../../platform/cleanup.ts';
import { unhurried } from '../../workloads/kind.ts';
import { leaseTtlMs } from '../../workloads/lock.ts';
import { members, type Peer, type PeerServices, syncedByQuorum } from './peer.ts';

export function quorateWith(algorithm: string): Peer {
  return {
    name: algorithmName(algorithm),
    acknowledgement: syncedByQuorum('after fdatasync on a quorum'),
    find: async () => ({ system: `Quorate ${algorithmName(algorithm)}` }),
    withCluster: (directory, work) =>
      withStarted(
        Cluster.start({ algorithm, nodes: members, storage: { directory } }),
        (cluster) => cluster.stop(),
        (cluster) => work(servicesOf(cluster)),
      ),
  };
}

export function servicesOf(cluster: Cluster): PeerServices {
  return {
    openKv: () => Kv.open(cluster, unhurried),
    openLocks: () => Locks.open(cluster, { ttlMs: leaseTtlMs, ...unhurried }),
  };
}
