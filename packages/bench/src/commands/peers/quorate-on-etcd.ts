/** Quorate with `storage.etcd`: one instance in this process, on the same kind of cluster as the peer etcd. */
import { Cluster } from '@quorate/cluster';
import { withStarted } from '../../platform/cleanup.ts';
import { etcd, withEtcd } from './etcd.ts';
import { type Peer, syncedByQuorum } from './peer.ts';
import { servicesOf } from './quorate.ts';

export const quorateOnEtcd: Peer = {
  name: 'Quorate on etcd',
  acknowledgement: syncedByQuorum("after fdatasync on a quorum of etcd's members"),
  async find() {
    const found = await etcd.find();
    return 'install' in found ? found : { system: 'Quorate on etcd' };
  },
  withCluster: (directory, work) =>
    withEtcd(directory, (leaderUrl) =>
      withStarted(
        Cluster.start({ storage: { etcd: { endpoints: [leaderUrl], prefix: '/bench' } } }),
        (cluster) => cluster.stop(),
        (cluster) => work(servicesOf(cluster)),
      ),
    ),
};
