/** etcd as a peer, with one gRPC request for each call. */
import { CodedError } from '@quorate/core';
import { unhurried } from '../workloads/kind.ts';
import { etcdClient, type MemberClient } from './etcd-client.ts';
import { etcdKv } from './etcd-kv.ts';
import { etcdLocks } from './etcd-locks.ts';
import { etcdVersion, withEtcdMembers } from './etcd-members.ts';
import { isInstalled, type Peer } from './peer.ts';

const clientPackages = ['@grpc/grpc-js', 'protobufjs'];

export const etcd: Peer = {
  name: 'etcd',
  acknowledgement: { isSynced: true, meaning: 'after fdatasync on a quorum' },
  async find() {
    const version = await etcdVersion();
    const missing = [
      ...(version === undefined ? ['apt install etcd-server, or put etcd on the PATH'] : []),
      ...(clientPackages.every(isInstalled) ? [] : [`npm install ${clientPackages.join(' ')}`]),
    ];
    return missing.length > 0 ? { install: missing.join('; ') } : { system: `etcd ${version}` };
  },
  withCluster: (directory, work) =>
    withEtcdMembers(directory, async (urls) => {
      const clients = await Promise.all(urls.map(etcdClient));
      const ended = new AbortController();
      try {
        const client = await clientOfLeader(clients);
        return await work({
          openKv: async () => etcdKv(client),
          openLocks: () => etcdLocks(client, ended.signal),
        });
      } finally {
        ended.abort();
        for (const client of clients) client.close();
      }
    }),
};

/** Quorate's client talks to the leader, so etcd's is spared the way over a follower too. */
async function clientOfLeader(clients: readonly MemberClient[]): Promise<MemberClient> {
  for (const client of clients) {
    const { header, leader } = await client.call('Maintenance/Status', {}, unhurried.timeoutMs);
    if (String(header.memberId) === String(leader)) return client;
  }
  throw new CodedError('ERR_NO_QUORUM', 'etcd has started, but no member leads');
}
