/** NATS JetStream as a peer, through the client `nats`. */

import { isInstalled } from './client-packages.ts';
import { createBucket, natsConnection } from './nats-bucket.ts';
import { natsKv } from './nats-kv.ts';
import { natsLocks } from './nats-locks.ts';
import { natsVersion, withNatsMembers } from './nats-members.ts';
import { members, type Peer } from './peer.ts';

export const nats: Peer = {
  name: 'JetStream',
  acknowledgement: {
    isSynced: false,
    syncedCopies: 0,
    copies: members,
    meaning: 'when a quorum has it, without a sync: a power failure can lose it',
  },
  async find() {
    const version = await natsVersion();
    const missing = [
      ...(version === undefined ? ['apt install nats-server, or put nats-server on the PATH'] : []),
      ...(isInstalled('nats') ? [] : ['npm install nats']),
    ];
    return missing.length > 0 ? { install: missing.join('; ') } : { system: `JetStream ${version}` };
  },
  withCluster: (directory, work) =>
    withNatsMembers(directory, async (urls) => {
      const connections = await Promise.all(urls.map(natsConnection));
      try {
        return await work({
          openKv: async () => natsKv(await createBucket(connections, 'keys')),
          openLocks: async () => natsLocks(await createBucket(connections, 'locks')),
        });
      } finally {
        await Promise.all(connections.map((connection) => connection.close()));
      }
    }),
};
