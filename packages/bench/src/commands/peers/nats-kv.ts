/** Keys in JetStream, one request for each call. The leader answers a read without asking a quorum. */
import type { KvStore } from '../../workloads/kv.ts';
import { type Bucket, throwCoded } from './nats-bucket.ts';

export function natsKv(bucket: Bucket): KvStore {
  return {
    async get(key, options) {
      const found = await (await bucket(options)).get(key).catch(throwCoded);
      return found === null ? undefined : { value: found.string(), revision: found.revision };
    },
    async put(key, value, options) {
      const { ifRevision } = options;
      const condition = ifRevision === undefined ? {} : { previousSeq: ifRevision };
      return (await bucket(options)).put(key, value, condition).catch(throwCoded);
    },
  };
}
