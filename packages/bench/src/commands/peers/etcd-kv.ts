/** Keys in etcd, one request for each call. Reads are linearizable, as by default. */

import { CodedError } from '@quorate/core';
import { etcdEnums } from '@quorate/storage/stores/etcd/etcd-api';
import type { KvStore } from '../../workloads/kv.ts';
import type { MemberClient } from './etcd-client.ts';

export function etcdKv({ call }: MemberClient): KvStore {
  return {
    async get(key, { timeoutMs }) {
      const [found] = (await call('KV/Range', { key }, timeoutMs)).kvs;
      return found && { value: Buffer.from(found.value).toString(), revision: Number(found.modRevision) };
    },
    async put(key, value, { ifRevision, timeoutMs }) {
      const put = { key, value: Buffer.from(value) };
      if (ifRevision === undefined) return Number((await call('KV/Put', put, timeoutMs)).header.revision);
      const compare = [{ key, target: etcdEnums.compareModRevision, modRevision: ifRevision }];
      const { succeeded, header } = await call('KV/Txn', { compare, success: [{ put }] }, timeoutMs);
      if (!succeeded) throw new CodedError('ERR_CONFLICT', `${key} is not at revision ${ifRevision}`);
      return Number(header.revision);
    },
  };
}
