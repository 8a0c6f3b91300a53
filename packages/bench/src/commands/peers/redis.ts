/** Keys in one Redis server as a peer, through `ioredis` with automatic pipelining. */

import { CodedError, messageOf } from '@quorate/core';
import type { KvStore } from '../../workloads/kv.ts';
import { loadClient } from './client-packages.ts';
import type { Peer } from './peer.ts';
import { findRedis, syncedByRedis, withRedis } from './redis-server.ts';

/** The parts of the package that are used. It is optional, so the build does not depend on its declarations. */
interface Connection {
  on(event: 'error', listener: () => void): unknown;
  get(key: string): Promise<string | null>;
  set(key: string, value: string): Promise<unknown>;
  eval(script: string, keyCount: number, ...given: string[]): Promise<unknown>;
  disconnect(): void;
}

const compareAndSet = `if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2]) return 1`;

export const redis: Peer = {
  name: 'Redis',
  acknowledgement: syncedByRedis,
  workloads: ['kv'],
  async find() {
    const found = await findRedis('ioredis');
    return 'install' in found ? found : { system: `Redis ${found.version}` };
  },
  withCluster: (directory, work) =>
    withRedis(directory, async (address) => {
      const { Redis } = loadClient<{ Redis: new (options: object) => Connection }>('ioredis');
      // Without reconnecting, the calls fail when the server has ended. They report the error too.
      const connection: Connection = new Redis({
        ...address,
        enableAutoPipelining: true,
        retryStrategy: null,
      });
      connection.on('error', () => undefined);
      try {
        return await work({
          openKv: async () => redisKv(connection),
          openLocks: () => Promise.reject(new CodedError('ERR_OPTION_INVALID', 'Redis has no locks')),
        });
      } finally {
        connection.disconnect();
      }
    }),
};

/**
 * Redis has no revisions, and a script that counted them would make every write slower than a plain `SET`. The client counts
 * them instead, which is exact because its one connection answers in the order of execution.
 */
function redisKv(connection: Connection): KvStore {
  const latest = new Map<string, { readonly value: string; readonly revision: number }>();
  let revision = 0;
  return {
    get: (key) =>
      connection
        .get(key)
        .then(
          (value) => (value === null ? undefined : { value, revision: latest.get(key)?.revision ?? 0 }),
          throwCoded,
        ),
    put(key, value, { ifRevision }) {
      const written = (answer: unknown): number => {
        if (answer === 0) throw new CodedError('ERR_CONFLICT', `${key} has another revision`);
        latest.set(key, { value, revision: ++revision });
        return revision;
      };
      if (ifRevision === undefined) return connection.set(key, value).then(written, throwCoded);
      // No value is written twice, so the value stands for its revision.
      const known = latest.get(key) ?? { value: '', revision: 0 };
      if (known.revision !== ifRevision) return Promise.resolve(0).then(written);
      return connection.eval(compareAndSet, 1, key, known.value, value).then(written, throwCoded);
    },
  };
}

function throwCoded(error: unknown): never {
  throw new CodedError('ERR_OUTCOME_UNKNOWN', `Redis has failed: ${messageOf(error)}`);
}
