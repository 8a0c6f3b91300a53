/** A connection to one member of etcd, whose errors are coded as ours are. */
import { CodedError } from '@quorate/core';
import type { Etcd3, IOptions } from 'etcd3';

type Policy = NonNullable<NonNullable<IOptions['faultHandling']>['global']>;

/** By default the client repeats a call that failed, and a write that it doubled so would be blamed on etcd. */
const tryOnce = { execute: (call: () => Promise<unknown>) => call().catch(throwCoded) } as Policy;

function throwCoded(cause: Error): never {
  throw new CodedError('ERR_OUTCOME_UNKNOWN', `etcd: ${cause.message}`, {}, { cause });
}

export async function etcdClient(url: string): Promise<Etcd3> {
  // Loading gRPC takes time that the other subcommands should not pay.
  const { Etcd3 } = await import('etcd3');
  return new Etcd3({
    hosts: url,
    faultHandling: { global: tryOnce },
    grpcOptions: { 'grpc.enable_http_proxy': 0 },
  });
}

export function deadlineOf({ timeoutMs }: { readonly timeoutMs: number }): { readonly deadline: number } {
  return { deadline: Date.now() + timeoutMs };
}
