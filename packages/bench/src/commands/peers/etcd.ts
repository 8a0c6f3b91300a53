/** etcd as a peer, with one gRPC request for each call. */
import { CodedError } from '@quorate/core';
import { unhurried } from '../../workloads/kind.ts';
import { isInstalled } from './client-packages.ts';
import { etcdClient } from './etcd-client.ts';
import { etcdKv } from './etcd-kv.ts';
import { etcdLocks } from './etcd-locks.ts';
import { etcdVersion, withEtcdMembers } from './etcd-members.ts';
import { type Peer, syncedByQuorum } from './peer.ts';

const clientPackages = ['@grpc/grpc-js', 'protobufjs'];

export const etcd: Peer = {
  name: 'etcd',
  acknowledgement: syncedByQuorum('after fdatasync on a quorum'),
  async find() {
    const version = await etcdVersion();
    const missing = [
      ...(version === undefined ? ['apt install etcd-server, or put etcd on the PATH'] : []),
      ...(clientPackages.every(isInstalled) ? [] : [`npm install ${clientPackages.join(' ')}`]),
    ];
    return missing.length > 0 ? { install: missing.join('; ') } : { system: `etcd ${version}` };
  },
  withCluster: (directory, work) =>
    withEtcd(directory, async (leaderUrl) => {
      const client = await etcdClient(leaderUrl);
      const ended = new AbortController();
      try {
        return await work({
          openKv: async () => etcdKv(client),
          openLocks: () => etcdLocks(client, ended.signal),
        });
      } finally {
        ended.abort();
        client.close();
      }
    }),
};

/** Quorate's client talks to the leader, so the clients of etcd are spared the way over a follower too. */
export function withEtcd<T>(directory: string, work: (leaderUrl: string) => Promise<T>): Promise<T> {
  return withEtcdMembers(directory, async (urls) => {
    for (const url of urls) {
      const { call, close } = await etcdClient(url);
      const { header, leader } = await call('Maintenance/Status', {}, unhurried.timeoutMs).finally(close);
      if (String(header.memberId) === String(leader)) return work(url);
    }
    throw new CodedError('ERR_NO_QUORUM', 'etcd has started, but no member leads');
  });
}
