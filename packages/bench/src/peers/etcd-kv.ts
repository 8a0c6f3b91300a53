/** Keys in etcd, one request for each call. Reads are linearizable, as by default. */
import { CodedError } from '@quorate/core';
import type { Etcd3 } from 'etcd3';
import type { KvStore } from '../workloads/kv.ts';
import { deadlineOf } from './etcd-client.ts';

export function etcdKv({ kv }: Etcd3): KvStore {
  return {
    async get(key, options) {
      const [found] = (await kv.range({ key: Buffer.from(key) }, deadlineOf(options))).kvs;
      return found && { value: found.value.toString(), revision: Number(found.mod_revision) };
    },
    async put(key, value, options) {
      const { ifRevision } = options;
      const put = { key: Buffer.from(key), value: Buffer.from(value) };
      if (ifRevision === undefined) return Number((await kv.put(put, deadlineOf(options))).header.revision);
      const { succeeded, header } = await kv.txn(
        {
          compare: [{ key: put.key, target: 'Mod', result: 'Equal', mod_revision: ifRevision }],
          success: [{ request_put: put }],
        },
        deadlineOf(options),
      );
      if (!succeeded) throw new CodedError('ERR_CONFLICT', `${key} is not at revision ${ifRevision}`);
      return Number(header.revision);
    },
  };
}
