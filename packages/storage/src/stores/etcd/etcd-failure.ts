/** What a failed request means. etcd uses few gRPC status codes, so its own client also goes by the messages. */
import { CodedError, type ErrorCode } from '@quorate/core';

const patterns = {
  /** etcd checks the token before it executes the request, so the request had no effect. */
  token: /invalid auth token|revision of auth store is old|revision in header is old|user name is empty/,
  authDisabled: /authentication is not enabled/,
  denied: /authentication failed|permission denied|^cannot read /,
  quota: /database space exceeded/,
  limit: /request is too large|too many operations|duplicate key|message larger than max/,
  compacted: /required revision has been compacted/,
  tls: /certificate|SSL routines|^cannot use the TLS files/i,
  scheme: /^the member (requires|does not use) TLS/,
} as const;

/** `member` stands for everything else: the member is down, slow, or has no leader. */
export type EtcdFailure = keyof typeof patterns | 'member';

export function failureOf(message: string): EtcdFailure {
  const kinds = Object.keys(patterns) as (keyof typeof patterns)[];
  return kinds.find((kind) => patterns[kind].test(message)) ?? 'member';
}

/** Whether something listens at the endpoint, but has ended the connection before it could be used. */
export function saysConnectionEnded(message: string): boolean {
  return (
    /^No connection established|^Connection dropped|ECONNRESET|EPIPE/.test(message) &&
    !/ECONNREFUSED/.test(message)
  );
}

const quotaAdvice = 'compact and defragment etcd, or raise its quota, and then run `etcdctl alarm disarm`';
const loginAdvice =
  'check `user` and `password` of storage.etcd, and that the role may read and write the prefix';

const meanings: Readonly<Record<EtcdFailure, readonly [code: ErrorCode, advice?: string]>> = {
  token: ['ERR_NO_QUORUM'],
  authDisabled: ['ERR_NO_QUORUM'],
  denied: ['ERR_NOT_ALLOWED', loginAdvice],
  quota: ['ERR_DISK_FULL', quotaAdvice],
  limit: [
    'ERR_OPTION_INVALID',
    "Quorate needs at least etcd's default --max-request-bytes and --max-txn-ops",
  ],
  compacted: ['ERR_COMPACTED'],
  tls: ['ERR_NOT_ALLOWED', 'check storage.etcd.tls'],
  scheme: ['ERR_NOT_ALLOWED', 'storage.etcd.endpoints needs https for a member with TLS, and http otherwise'],
  member: ['ERR_NO_QUORUM'],
};

export function etcdError(endpoint: string, failure: EtcdFailure, message: string): CodedError {
  const [code, advice] = meanings[failure];
  const line = `etcd at ${endpoint}: ${message}${advice === undefined ? '' : `; ${advice}`}`;
  return new CodedError(code, line, { endpoint });
}
