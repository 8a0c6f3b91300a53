/** A key-value bucket of JetStream with a replica on each member, reached at its leader. */
import { CodedError, messageOf, systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { KV, NatsConnection, NatsError } from 'nats';
import { loadClient } from './client-packages.ts';
import { startMsMax } from './member-processes.ts';
import { members } from './peer.ts';

/** The client takes a timeout for a handle of a bucket, and none for a call. */
export type Bucket = (options: { readonly timeoutMs: number }) => Promise<KV>;

/** JetStream's code for a write that expected another revision. */
const wrongLastSequence = 10_071;

/** A request that comes before JetStream has a leader is never answered. */
const attemptMs = 1_000;
const betweenAttemptsMs = 100;

export async function natsConnection(url: string): Promise<NatsConnection> {
  const { connect } = loadClient<typeof import('nats')>('nats');
  return connect({ servers: url, reconnect: false, noAsyncTraces: true }).catch(throwCoded);
}

/** @throws CodedError `ERR_NO_QUORUM` if JetStream does not serve in time */
export async function createBucket(connections: readonly NatsConnection[], name: string): Promise<Bucket> {
  const deadlineMs = systemClock.nowMs() + startMsMax;
  for (;;) {
    try {
      return bucketAt(await connectionToLeader(connections, name), name);
    } catch (cause) {
      if (systemClock.nowMs() > deadlineMs || connections.some((one) => one.isClosed())) {
        throw new CodedError(
          'ERR_NO_QUORUM',
          `JetStream could not create the bucket: ${messageOf(cause)}`,
          {},
          { cause },
        );
      }
      await pause(systemClock, betweenAttemptsMs);
    }
  }
}

/** Creates the bucket if it is missing. Quorate's client talks to the leader, so this one does too. */
async function connectionToLeader(
  connections: readonly NatsConnection[],
  name: string,
): Promise<NatsConnection> {
  const { views } = (connections[0] as NatsConnection).jetstream({ timeout: attemptMs });
  // Direct reads, the client's default, are answered by any replica and may be stale.
  const bucket = await views.kv(name, { replicas: members, allow_direct: false });
  const { leader, replicas = [] } = (await bucket.status()).streamInfo.cluster ?? {};
  const connection = connections.find(({ info }) => info?.server_name === leader);
  if (connection === undefined || replicas.filter(({ current }) => current).length < members - 1) {
    throw new CodedError('ERR_NO_QUORUM', 'not every replica follows a leader');
  }
  return connection;
}

function bucketAt(connection: NatsConnection, name: string): Bucket {
  const byTimeout = new Map<number, Promise<KV>>();
  return ({ timeoutMs }) => {
    let handle = byTimeout.get(timeoutMs);
    if (handle === undefined) {
      const { views } = connection.jetstream({ timeout: timeoutMs });
      handle = views.kv(name, { bindOnly: true, allow_direct: false }).catch(throwCoded);
      byTimeout.set(timeoutMs, handle);
    }
    return handle;
  };
}

export function throwCoded(cause: NatsError): never {
  const code = cause.api_error?.err_code === wrongLastSequence ? 'ERR_CONFLICT' : 'ERR_OUTCOME_UNKNOWN';
  throw new CodedError(code, `NATS: ${cause.message}`, {}, { cause });
}
