/** Calls to one member of etcd, through the client that Quorate's storage on etcd uses. */

import { CodedError, messageOf } from '@quorate/core';
import { EtcdClient } from '@quorate/storage/stores/etcd/etcd-client';

export type MemberClient = Pick<EtcdClient, 'call' | 'watch' | 'close'>;

export async function etcdClient(url: string): Promise<MemberClient> {
  const client = await EtcdClient.open({ endpoints: [url] });
  return {
    call: (method, request, timeoutMs) => client.call(method, request, timeoutMs).catch(throwUnknownOutcome),
    watch: (create, heard, ended) => client.watch(create, heard, ended),
    close: () => client.close(),
  };
}

/** A write that etcd did not acknowledge may still take effect, and the check of the history has to allow for that. */
function throwUnknownOutcome(cause: unknown): never {
  throw new CodedError('ERR_OUTCOME_UNKNOWN', messageOf(cause), {}, { cause });
}
